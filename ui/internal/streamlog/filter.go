package streamlog

import (
	"strings"
	"unicode/utf8"

	"hearth/internal/browse"
	"hearth/internal/input"
	"hearth/relay/console"
	"hearth/relay/console/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// filter holds the controls that select entries by terms and period, and events also by type and writer.
type filter struct {
	env            *shell.Env
	facets         *facets
	setting        bool // suppresses the callback of text
	text           *widgets.Entry
	types, writers *checkSelect
	period         *periodSelect
}

func newFilter(env *shell.Env, onChange func()) *filter {
	f := &filter{env: env, facets: new(facets), text: widgets.NewEntry()}
	f.text.SetPlaceHolder("Search, as in room=attic")
	f.text.OnChanged = widgets.GuardArg(func(string) {
		if !f.setting {
			onChange()
		}
	})

	onOpen := func() { f.facets.update() }
	f.types = newCheckSelect("types", onOpen, onChange)
	f.writers = newCheckSelect("writers", onOpen, onChange)
	f.writers.single = true
	f.period = newPeriodSelect(env, onChange)
	return f
}

func (f *filter) query() browse.Query {
	p := f.period.value
	q := browse.Query{Search: strings.TrimSpace(f.text.Text), Types: f.types.selection(), Since: p.since, Until: input.EndOfSecond(p.until)}
	if p.last != 0 {
		q.After, q.Before = p.first-1, p.last+1
	}
	if writers := f.writers.selection(); len(writers) > 0 {
		q.Actor = writers[0]
	}
	return q
}

// clear removes all conditions without calling onChange.
func (f *filter) clear() { f.set(keptSearch{}) }

// restore returns a reset filter to an earlier search, without calling onChange.
func (f *filter) restore(kept keptSearch) {
	f.facets = kept.facets
	f.showFacets()
	f.set(kept)
}

func (f *filter) set(kept keptSearch) {
	f.setText(kept.text)
	f.types.set(kept.types)
	f.writers.set(kept.writers)
	f.period.set(kept.period)
}

// setText replaces the terms without calling onChange. Typing then continues at their end.
func (f *filter) setText(text string) {
	f.setting = true
	f.text.CursorColumn = utf8.RuneCountInString(text)
	f.text.SetText(text)
	f.setting = false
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
	f.period.close()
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
