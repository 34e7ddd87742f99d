package ui

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"hearth/relay/console"
	"hearth/relay/console/render"
)

// maxFacets limits the number of types, and of actors, in the filter.
const maxFacets = 256

// facets collects the event types and actors seen in a stream. It is safe for concurrent use.
type facets struct {
	mu     sync.Mutex
	types  map[string]bool
	actors map[string]string // displayed name to participant
}

func (o *facets) add(types []string, actors []console.Actor) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.types == nil {
		o.types, o.actors = make(map[string]bool), make(map[string]string)
	}
	for _, t := range types {
		if len(o.types) < maxFacets {
			o.types[t] = true
		}
	}
	for _, a := range actors {
		if len(o.actors) < maxFacets {
			o.actors[actorName(a)] = a.Participant()
		}
	}
}

// all returns the sorted types and actor names.
func (o *facets) all() (types, actors []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Sorted(maps.Keys(o.types)), slices.Sorted(maps.Keys(o.actors))
}

// participant returns the participant with a displayed name.
func (o *facets) participant(name string) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.actors[name]
}

// maxLineLen is the number of characters shown of a type or name.
const maxLineLen = 60

// actorName formats an actor's kind, name and ID.
func actorName(a console.Actor) string {
	name := a.Name
	switch {
	case name == "":
		name = a.ID
	case a.ID != name:
		name += " (" + a.ID + ")"
	}
	return render.Line(strings.ReplaceAll(a.Kind, "_", " ")+" "+name, maxLineLen)
}
