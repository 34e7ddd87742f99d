package streamlog

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// maxChoiceLen is in characters. A name and its value share them.
const maxChoiceLen = 2 * maxShortLabel

// contextMenu offers the actions for a row of a view. To filter, it writes a term into the search
// field, which teaches the grammar and needs no second kind of filter.
type contextMenu struct {
	v      *View
	job    *shell.Job     // loads the entry for the menu, or to copy it
	popup  *widget.PopUp  // may be nil
	picker widgets.Picker // lists the fields of an action
}

// menuEntry is what the context menu needs of an entry.
type menuEntry struct {
	text                              string // for the clipboard; only load sets it
	only, not, columns, chart, groups []menuChoice
}

// menuChoice is a term or a field, with its label.
type menuChoice struct {
	label, argument string
	field           string // that the choice concerns
}

// menuAction is something that the menu does with a field.
type menuAction struct {
	title   string
	choices []menuChoice
	choose  func(argument string)
}

// newMenuEntry parses a match of q, so call it in the background.
func newMenuEntry(r browse.Record, q browse.Query) menuEntry {
	var e menuEntry
	add := func(choices *[]menuChoice, field, label, argument string) {
		choice := menuChoice{label: label, argument: argument, field: field}
		if argument != "" && !slices.Contains(*choices, choice) {
			*choices = append(*choices, choice)
		}
	}

	stored := r.Fields()
	r = r.WithJournalText()
	fields := r.Fields()
	paths := new(format.NameSet)
	for _, f := range fields {
		paths.Add(f.Name)
	}
	addField := func(choices *[]menuChoice, name string) { add(choices, name, paths.Shorten(name, maxChoiceLen), name) }

	for _, f := range fields {
		label := paths.Shorten(f.Name, max(maxShortLabel, maxChoiceLen-utf8.RuneCountInString(f.Value)))
		label += ": " + format.ShortenMiddle(f.Value, maxChoiceLen-utf8.RuneCountInString(label))
		if slices.Contains(stored, f) { // a search sees only the stored content
			add(&e.only, f.Name, label, f.Term("="))
			add(&e.not, f.Name, label, f.Term("!="))
		}
		addField(&e.columns, f.Name)
	}

	names := newFieldNames(r, q)
	for _, name := range names.numbers {
		addField(&e.chart, name)
	}
	for _, name := range names.groups {
		addField(&e.groups, name)
	}
	return e
}

// load reads the entry in row i, and passes it to use. A row holds too little of it.
func (m *contextMenu) load(i int, use func(menuEntry)) {
	m.close()
	v := m.v
	rows := (*logRows)(v)
	if i >= rows.Count() {
		return
	}

	position := rows.position(i)
	reader := v.reader
	query := v.listing.query
	m.job = v.env.StartJob(func(ctx context.Context) (func(), error) {
		record, err := reader.Record(ctx, position)
		if err != nil {
			return nil, fmt.Errorf("cannot load the entry: %w", err)
		}

		e := newMenuEntry(record, query)
		e.text = entryView{View: formats(record.Content)[0], data: record.Content}.copiedText()
		return func() { use(e) }, nil
	}, v.banner.showError)
}

func (e menuEntry) copy() { fyne.CurrentApp().Clipboard().SetContent(e.text) }

func (m *contextMenu) copyRow(i int) { m.load(i, menuEntry.copy) }

func (m *contextMenu) actions(e menuEntry) []menuAction {
	v := m.v
	hasColumn := func(c menuChoice) bool { return slices.Contains(v.listing.fields, c.argument) }
	return []menuAction{
		{"Only this value", e.only, m.narrow},
		{"Not this value", e.not, m.narrow},
		{"Show as column", slices.DeleteFunc(e.columns, hasColumn), v.columnMenu.toggleColumn},
		{"Chart", e.chart, v.state.chooseChart},
		{"Group by", e.groups, v.state.chooseGroup},
	}
}

// open shows the actions for row i. Each action then lists its fields in the same place, so
// that the menu fits a small window whatever the number of fields.
func (m *contextMenu) open(i int, at fyne.Position) {
	m.load(i, func(e menuEntry) {
		items := []*fyne.MenuItem{widgets.NewMenuItem("Copy", e.copy)}
		for _, a := range m.actions(e) {
			if len(a.choices) > 0 {
				items = append(items, m.submenu(a, at))
			}
		}
		m.popup = widgets.ShowMenuAt(m.v.Content, at, items...)
	})
}

// openForField shows the items of the open entry's text, and then the actions for one field, if any.
func (m *contextMenu) openForField(field string, at fyne.Position, items []*fyne.MenuItem) {
	m.close()
	v := m.v
	record := v.pane.entry.Record
	query := v.listing.query
	if v.pane.view.title == envelopeTab {
		member, inEvent := strings.CutPrefix(field, "event.")
		field = member
		if !inEvent {
			field = ""
		}
	}

	m.job = v.env.StartJob(func(context.Context) (func(), error) {
		e := newMenuEntry(record, query)
		return func() {
			for _, a := range m.actions(e) {
				a.choices = slices.DeleteFunc(a.choices, func(c menuChoice) bool { return c.field != field })
				switch {
				case len(a.choices) == 1:
					items = append(items, widgets.NewMenuItem(a.title, func() { a.choose(a.choices[0].argument) }))
				case len(a.choices) > 1: // the entry repeats the name
					items = append(items, m.submenu(a, at))
				}
			}
			m.popup = widgets.ShowMenuAt(v.Content, at, items...)
		}, nil
	}, v.banner.showError)
}

// submenu returns an item that lists the choices of an action.
func (m *contextMenu) submenu(a menuAction, at fyne.Position) *fyne.MenuItem {
	return widgets.NewMenuItem(a.title+" ›", func() { m.showChoices(at, a.choices, a.choose) })
}

func (m *contextMenu) showChoices(at fyne.Position, choices []menuChoice, choose func(string)) {
	var items []widgets.Choice
	for _, choice := range choices {
		items = append(items, widgets.Choice{Label: choice.label, Name: choice.argument, Choose: func() { choose(choice.argument) }})
	}
	m.picker.Choices = func() ([]widgets.Choice, string) { return items, "" }
	m.picker.ShowAt(m.v.Content, at)
}

// close drops the context menu, which can hold decrypted names and values.
func (m *contextMenu) close() {
	m.job.Cancel()
	if m.popup != nil && m.popup.Visible() {
		m.popup.Hide()
	}
	m.popup = nil
	m.picker.Close()
	m.picker.Choices = nil
}

// narrow adds a term, and searches again.
func (m *contextMenu) narrow(term string) {
	if err := m.v.state.addTerm(term); err != nil {
		m.v.banner.showError(err)
		return
	}
	m.v.state.changed()
}
