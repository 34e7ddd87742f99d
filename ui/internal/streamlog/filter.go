package streamlog

import (
	"unicode/utf8"

	"hearth/relay/admin"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// filter holds the controls that select entries by terms, period and writer, and events also by type.
type filter struct {
	env    *shell.Env
	state  *state
	facets *shell.Facets // empty for a stream of entries
	events bool          // the stream holds events

	text                 *widgets.Entry
	typeMenu, writerMenu *pickerButton
	period               *periodSelect
}

func newFilter(env *shell.Env, s *state) *filter {
	f := &filter{env: env, state: s, facets: new(shell.Facets), text: widgets.NewEntry()}
	f.text.OnChanged = widgets.GuardArg(func(text string) {
		if text != s.Search {
			s.Search = text
			s.changed()
		}
	})

	onOpen := func() {
		if f.events {
			f.facets.Update()
		}
	}
	f.typeMenu = newPickerButton(widgets.Picker{Choices: f.typeItems, Multiple: true}, onOpen)
	f.writerMenu = newPickerButton(widgets.Picker{Choices: f.writerItems}, onOpen)
	f.period = newPeriodSelect(s)
	return f
}

// render shows the state. If that replaces the terms, typing continues at their end.
func (f *filter) render() {
	if search := f.state.Search; search != f.text.Text {
		f.text.SetText(search)
		f.text.CursorColumn = utf8.RuneCountInString(search)
		f.text.Refresh()
	}
	f.showFacets()
}

// reset empties the menus for another stream.
func (f *filter) reset(s admin.Stream) {
	f.facets.Cancel()
	f.facets = shell.NewFacets(f.env, s, f.showFacets)
	f.events = s.Kind == admin.KindEvents
	f.typeMenu.Hidden = !f.events
	f.closeMenus()
	f.render()
}

func (f *filter) closeMenus() {
	f.typeMenu.Close()
	f.writerMenu.Close()
	f.period.close()
}
