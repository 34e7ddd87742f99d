package streamlog

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"unicode/utf8"

	"fyne.io/fyne/v2"

	"hearth/internal/browse"
	"hearth/relay/console/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

// maxChoiceLen is in characters. A name and its value share them.
const maxChoiceLen = 2 * maxShortLabel

// menuEntry is what the context menu needs of an entry.
type menuEntry struct {
	text                              string // for the clipboard
	only, not, columns, chart, groups []menuChoice
}

// menuChoice is a term or a field, with its label.
type menuChoice struct{ label, argument string }

// newMenuEntry parses a match of q, so call it in the background.
func newMenuEntry(r browse.Record, q browse.Query) menuEntry {
	e := menuEntry{text: copiedText(r.Content)}
	add := func(choices *[]menuChoice, label, argument string) {
		choice := menuChoice{label, argument}
		if argument != "" && !slices.Contains(*choices, choice) {
			*choices = append(*choices, choice)
		}
	}

	fields := r.Fields()
	paths := new(format.NameSet)
	for _, f := range fields {
		paths.Add(f.Name)
	}
	addField := func(choices *[]menuChoice, name string) { add(choices, paths.Shorten(name, maxChoiceLen), name) }

	for _, f := range fields {
		label := paths.Shorten(f.Name, max(maxShortLabel, maxChoiceLen-utf8.RuneCountInString(f.Value)))
		label += ": " + format.ShortenMiddle(f.Value, maxChoiceLen-utf8.RuneCountInString(label))
		add(&e.only, label, f.Term("="))
		add(&e.not, label, f.Term("!="))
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

// copiedText returns all of the content: text as it is, CBOR in diagnostic notation, or else hexadecimal.
func copiedText(content []byte) string {
	switch view := formats(content)[0]; {
	case view.Kind == render.KindJSON || view.Kind == render.KindText:
		return string(content)
	case view.Kind == render.KindCBOR && !view.Cut:
		return view.Text
	default:
		return hex.EncodeToString(content)
	}
}

// loadMenuEntry reads the entry in row i, and passes it to use. A row holds too little of it.
func (v *View) loadMenuEntry(i int, use func(menuEntry)) {
	v.closeMenu()
	rows := (*logRows)(v)
	if i >= rows.Count() {
		return
	}

	position := rows.position(i)
	reader := v.reader
	query := v.listing.query
	v.menuJob = v.env.StartJob(func(ctx context.Context) (func(), error) {
		record, err := reader.Record(ctx, position)
		if err != nil {
			return nil, fmt.Errorf("cannot load the entry: %w", err)
		}

		e := newMenuEntry(record, query)
		return func() { use(e) }, nil
	}, v.showError)
}

func (e menuEntry) copy() { fyne.CurrentApp().Clipboard().SetContent(e.text) }

func (v *View) copyRow(i int) { v.loadMenuEntry(i, menuEntry.copy) }

// openMenu shows the actions for row i. Each action then lists its fields in the same place, so
// that the menu fits a small window whatever the number of fields.
func (v *View) openMenu(i int, at fyne.Position) {
	v.loadMenuEntry(i, func(e menuEntry) {
		items := []*fyne.MenuItem{widgets.NewMenuItem("Copy", e.copy)}
		add := func(title string, choices []menuChoice, choose func(string)) {
			if len(choices) > 0 {
				items = append(items, widgets.NewMenuItem(title+" ›", func() { v.showChoices(at, choices, choose) }))
			}
		}

		hasColumn := func(c menuChoice) bool { return slices.Contains(v.listing.fields, c.argument) }
		add("Only this value", e.only, v.narrow)
		add("Not this value", e.not, v.narrow)
		add("Show as column", slices.DeleteFunc(e.columns, hasColumn), v.toggleColumn)
		add("Chart", e.chart, v.chart.menu.choose)
		add("Group by", e.groups, v.groupBy.choose)
		v.showMenu(at, items)
	})
}

func (v *View) showChoices(at fyne.Position, choices []menuChoice, choose func(string)) {
	var items []*fyne.MenuItem
	for _, choice := range choices {
		items = append(items, widgets.NewMenuItem(choice.label, func() { choose(choice.argument) }))
	}
	v.showMenu(at, items)
}

func (v *View) showMenu(at fyne.Position, items []*fyne.MenuItem) {
	v.menu = widgets.ShowMenuAt(v.Content, at, items...)
}

// closeMenu drops the context menu, which can hold decrypted names and values.
func (v *View) closeMenu() {
	v.menuJob.Cancel()
	if v.menu != nil && v.menu.Visible() {
		v.menu.Hide()
	}
	v.menu = nil
}

// narrow adds a term, and searches again.
func (v *View) narrow(term string) {
	if v.addTerm(term) {
		v.restart()
	}
}

// addTerm writes a term into the search field, or says why it cannot. It does not search.
func (v *View) addTerm(term string) (ok bool) {
	search := browse.AddTerm(v.filter.text.Text, term)
	if utf8.RuneCountInString(search) > browse.MaxSearch {
		v.showError(fmt.Errorf("cannot add the term, because a search has at most %s characters; remove another term first", format.Number(browse.MaxSearch)))
		return false
	}

	v.filter.setText(search + " ") // ready for the next term
	return true
}
