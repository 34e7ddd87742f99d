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
	actors map[console.Actor]bool
}

func (f *facets) add(types []string, actors []console.Actor) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.types == nil {
		f.types, f.actors = make(map[string]bool), make(map[console.Actor]bool)
	}
	for _, t := range types {
		if len(f.types) < maxFacets {
			f.types[t] = true
		}
	}
	for _, a := range actors {
		if len(f.actors) < maxFacets {
			f.actors[a] = true
		}
	}
}

// all returns the sorted types and the actors.
func (f *facets) all() ([]string, []console.Actor) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Sorted(maps.Keys(f.types)), slices.Collect(maps.Keys(f.actors))
}

// actorName formats an actor's kind, name and ID. A device publishes under the ID of its key,
// and is shown with the key's name.
func actorName(a console.Actor, keys []console.Key) string {
	if i := slices.IndexFunc(keys, func(k console.Key) bool { return k.ID == a.ID }); i >= 0 && a.Kind == "source" {
		return format.ShortenMiddle(keys[i].Name, format.MaxTitleLen) + " (" + a.ID + ")"
	}
	name := a.Name
	switch {
	case name == "":
		name = a.ID
	case a.ID != name:
		name += " (" + a.ID + ")"
	}
	return render.Line(strings.ReplaceAll(a.Kind, "_", " ")+" "+name, format.MaxLineLen)
}
