package events

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"hearth/relay/console"
	"hearth/relay/console/render"
	"hearth/ui/internal/format"
)

// maxFacets limits the number of types, and of actors, in the filter.
const maxFacets = 256

// facets collects the event types and actors seen in a stream. It is safe for concurrent
// use.
type facets struct {
	mu     sync.Mutex
	types  map[string]bool
	actors map[string]string // displayed name to participant
}

func (f *facets) add(types []string, actors []console.Actor) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.types == nil {
		f.types, f.actors = make(map[string]bool), make(map[string]string)
	}
	for _, t := range types {
		if len(f.types) < maxFacets {
			f.types[t] = true
		}
	}
	for _, a := range actors {
		if len(f.actors) < maxFacets {
			f.actors[actorName(a)] = a.Participant()
		}
	}
}

// all returns the sorted types and actor names.
func (f *facets) all() (types, actors []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Sorted(maps.Keys(f.types)), slices.Sorted(maps.Keys(f.actors))
}

// participant returns the participant with a displayed name.
func (f *facets) participant(name string) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.actors[name]
}

// actorName formats an actor's kind, name and ID.
func actorName(a console.Actor) string {
	name := a.Name
	switch {
	case name == "":
		name = a.ID
	case a.ID != name:
		name += " (" + a.ID + ")"
	}
	return render.Line(strings.ReplaceAll(a.Kind, "_", " ")+" "+name, format.MaxLineLen)
}
