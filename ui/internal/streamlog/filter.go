package streamlog

import (
	"strings"
	"unicode/utf8"

	"hearth/internal/browse"
	"hearth/internal/input"
	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// filter holds the controls that select entries by terms and period, and events also by type and writer.
type filter struct {
	env      *shell.Env
	onChange func()
	facets   *facets
	setting  bool // suppresses the callback of text

	types            []string // nil for all; replaced instead of changed, because queries share it
	writer           string   // empty for all
	hidesRelayEvents bool     // the relay's own events are hidden

	text                 *widgets.Entry
	typeMenu, writerMenu *checkMenu
	period               *periodSelect
}

func newFilter(env *shell.Env, onChange func()) *filter {
	f := &filter{env: env, onChange: onChange, facets: new(facets), text: widgets.NewEntry()}
	f.text.OnChanged = widgets.GuardArg(func(string) {
		if !f.setting {
			onChange()
		}
	})

	onOpen := func() { f.facets.update() }
	f.typeMenu = newCheckMenu(f.typeItems, onOpen)
	f.writerMenu = newCheckMenu(f.writerItems, onOpen)
	f.writerMenu.single = true
	f.period = newPeriodSelect(env, onChange)
	return f
}

func (f *filter) query() browse.Query {
	p := f.period.value
	q := browse.Query{
		Search: strings.TrimSpace(f.text.Text), Types: f.types, Actor: f.writer, UserData: f.hidesRelayEvents,
		Since: p.since, Until: input.EndOfSecond(p.until),
	}
	if p.last != 0 {
		q.After, q.Before = p.first-1, p.last+1
	}
	return q
}

// view returns a view that has only the filter's conditions.
func (f *filter) view() shell.StreamView {
	return shell.StreamView{
		Search:          format.Shorten(f.text.Text, browse.MaxSearch), // a longer search stays an error
		Types:           f.types,
		Writer:          f.writer,
		HideRelayEvents: f.hidesRelayEvents,
		Period:          f.period.saved(),
	}
}

// set applies the conditions of a view without calling onChange.
func (f *filter) set(view shell.StreamView) {
	f.setText(view.Search)
	f.types = view.Types
	f.writer = view.Writer
	f.hidesRelayEvents = view.HideRelayEvents
	f.period.restore(view.Period)
	f.showFacets()
}

// clear removes all conditions without calling onChange.
func (f *filter) clear() { f.set(shell.StreamView{}) }

// setText replaces the terms without calling onChange. Typing then continues at their end.
func (f *filter) setText(text string) {
	f.setting = true
	f.text.SetText(text)
	f.text.CursorColumn = utf8.RuneCountInString(text)
	f.text.Refresh()
	f.setting = false
}

// reset is like clear, but also empties the menus for another stream.
func (f *filter) reset(s console.Stream) {
	f.facets.job.Cancel()
	f.facets = newFacets(f.env, s, f.showFacets)
	f.closeMenus()
	f.clear()

	f.typeMenu.Hidden = s.Kind != console.KindEvents
	f.writerMenu.Hidden = s.Kind != console.KindEvents
}

func (f *filter) closeMenus() {
	f.typeMenu.closeMenu()
	f.writerMenu.closeMenu()
	f.period.close()
}
