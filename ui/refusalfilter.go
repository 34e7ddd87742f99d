package ui

import (
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// refusalFilter filters refusals by text, code, stream and address.
type refusalFilter struct {
	text    *entry
	selects []*fieldSelect
	clear   *widget.Button
}

func newRefusalFilter(onChange func()) *refusalFilter {
	f := &refusalFilter{text: newEntry()}
	f.text.SetPlaceHolder("Filter refusals")
	f.clear = newButton("Clear filters", f.reset)
	f.clear.Importance = widget.LowImportance
	f.clear.Hide()
	update := func() {
		f.clear.Hidden = !f.active()
		onChange()
	}
	f.text.OnChanged = guardArg(func(string) { update() })
	f.selects = []*fieldSelect{
		newFieldSelect("All codes", func(r console.Refusal) string { return r.Code }, update),
		newFieldSelect("All streams", func(r console.Refusal) string { return r.Stream }, update),
		newFieldSelect("All addresses", func(r console.Refusal) string { return r.Client }, update),
	}
	return f
}

// selectWidth fits every refusal code and most names and addresses.
const selectWidth = 158

func (f *refusalFilter) controls() []fyne.CanvasObject {
	list := []fyne.CanvasObject{fixedWidth(190, f.text)}
	height := float32(0)
	for _, p := range f.selects {
		window := outlined(p.choice)
		height = window.MinSize().Height
		list = append(list, fixedWidth(selectWidth, window))
	}
	list[0] = newContainer(fixedHeight(height), list[0])
	return append(list, f.clear)
}

func (f *refusalFilter) setOptions(all []console.Refusal) {
	for _, p := range f.selects {
		p.setOptions(all)
	}
}

// active reports whether any condition is set.
func (f *refusalFilter) active() bool {
	return f.query() != "" || slices.ContainsFunc(f.selects, (*fieldSelect).active)
}

func (f *refusalFilter) matches(r console.Refusal) bool {
	for _, p := range f.selects {
		if p.active() && p.field(r) != p.choice.Selected {
			return false
		}
	}
	query := f.query()
	return query == "" || strings.Contains(strings.ToLower(searchText(r)), query)
}

func (f *refusalFilter) query() string { return strings.ToLower(strings.TrimSpace(f.text.Text)) }

func (f *refusalFilter) reset() {
	f.text.SetText("")
	for _, p := range f.selects {
		p.choice.SetSelected(p.allLabel)
	}
}

// searchText returns the text that the query is matched against.
func searchText(r console.Refusal) string {
	e := console.Explain(r)
	return strings.Join([]string{r.Code, r.Client, r.Stream, r.Key, e.Title, e.What, e.Todo}, "\n")
}

// fieldSelect is a drop-down list that filters by one field.
type fieldSelect struct {
	allLabel string
	field    func(console.Refusal) string
	choice   *widget.Select
}

func newFieldSelect(allLabel string, field func(console.Refusal) string, onChange func()) *fieldSelect {
	p := &fieldSelect{allLabel: allLabel, field: field, choice: newSelect([]string{allLabel}, func(string) {})}
	p.choice.SetSelected(allLabel)
	p.choice.OnChanged = guardArg(func(string) { onChange() })
	return p
}

func (p *fieldSelect) active() bool { return p.choice.Selected != p.allLabel }

// setOptions lists the field's values. The selected one is kept, so that the filter does not
// change.
func (p *fieldSelect) setOptions(all []console.Refusal) {
	var values []string
	if p.active() {
		values = append(values, p.choice.Selected)
	}
	for _, r := range all {
		if v := p.field(r); v != "" {
			values = append(values, v)
		}
	}
	slices.Sort(values)
	options := append([]string{p.allLabel}, slices.Compact(values)...)
	if !slices.Equal(p.choice.Options, options) {
		p.choice.SetOptions(options)
	}
}
