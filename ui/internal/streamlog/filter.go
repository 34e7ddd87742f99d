package streamlog

import (
	"strings"

	"hearth/internal/browse"
	"hearth/relay/console"
	"hearth/relay/console/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// filter holds the controls that select entries by words, and events also by type and writer.
type filter struct {
	env            *shell.Env
	facets         *facets
	clearing       bool // suppresses the callback of text
	text           *widgets.Entry
	types, writers *checkSelect
}

func newFilter(env *shell.Env, onChange func()) *filter {
	f := &filter{env: env, facets: new(facets), text: widgets.NewEntry()}
	f.text.SetPlaceHolder("Search")
	f.text.OnChanged = widgets.GuardArg(func(string) {
		if !f.clearing {
			onChange()
		}
	})

	onOpen := func() { f.facets.update() }
	f.types = newCheckSelect("types", onOpen, onChange)
	f.writers = newCheckSelect("writers", onOpen, onChange)
	f.writers.single = true
	return f
}

func (f *filter) query() browse.Query {
	q := browse.Query{Text: strings.TrimSpace(f.text.Text), Types: f.types.selection()}
	if writers := f.writers.selection(); len(writers) > 0 {
		q.Actor = writers[0]
	}
	return q
}

// clear removes all conditions without calling onChange.
func (f *filter) clear() {
	f.clearing = true
	f.text.SetText("")
	f.clearing = false

	f.types.clear()
	f.writers.clear()
}

// reset is like clear, but also empties the menus for another stream.
func (f *filter) reset(s console.Stream) {
	f.facets.job.Cancel()
	f.facets = newFacets(f.env, s, f.showFacets)
	f.closeMenus()
	f.clear()
	f.showFacets()

	f.types.Hidden = s.Kind != console.KindEvents
	f.writers.Hidden = s.Kind != console.KindEvents
}

func (f *filter) closeMenus() {
	f.types.closeMenu()
	f.writers.closeMenu()
}

func (f *filter) showFacets() {
	types := map[string]string{}
	for name := range f.facets.types {
		types[name] = render.Line(name, format.MaxLineLen)
	}
	f.types.setOptions(types, f.facets.note(len(types)))

	writers := map[string]string{}
	for actor := range f.facets.actors {
		writers[actor.Participant()] = actorLabel(f.env, actor)
	}
	f.writers.setOptions(writers, f.facets.note(len(f.facets.actors)))
}
