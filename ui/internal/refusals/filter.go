package refusals

import (
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/data/foldername"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// refusalFilter filters refusals by text, code, stream and address.
type refusalFilter struct {
	text    *widgets.Entry
	selects []*fieldSelect
	clear   *widgets.Button
}

func newRefusalFilter(onChange func()) *refusalFilter {
	f := &refusalFilter{text: widgets.NewEntry()}
	f.text.SetPlaceHolder("Filter refusals")
	f.clear = widgets.NewButton("Clear filters", f.reset)
	f.clear.Importance = widget.LowImportance
	f.clear.Hide()
	update := func() {
		f.clear.Hidden = !f.active()
		onChange()
	}
	f.text.OnChanged = widgets.GuardArg(func(string) { update() })
	f.selects = []*fieldSelect{
		newFieldSelect("All codes", func(r admin.Refusal) string { return string(r.Code) }, update),
		newFieldSelect("All streams", streamName, update),
		newFieldSelect("All addresses", func(r admin.Refusal) string { return r.Client }, update),
	}
	return f
}

func (f *refusalFilter) controls() []fyne.CanvasObject {
	list := []fyne.CanvasObject{widgets.FixedWidth(150, f.text)}
	height := float32(0)
	for _, p := range f.selects {
		height = p.choice.MinSize().Height
		list = append(list, widgets.FixedWidth(style.SelectWidth, p.choice))
	}
	list[0] = widgets.NewContainer(widgets.FixedHeight(height), list[0])
	return append(list, f.clear)
}

func (f *refusalFilter) setOptions(all []admin.Refusal) {
	for _, p := range f.selects {
		p.setOptions(all)
	}
}

// active reports whether any condition is set.
func (f *refusalFilter) active() bool {
	return f.query() != "" || slices.ContainsFunc(f.selects, (*fieldSelect).active)
}

func (f *refusalFilter) matches(r admin.Refusal, device string) bool {
	for _, p := range f.selects {
		if p.active() && p.field(r) != p.choice.Selected {
			return false
		}
	}
	query := f.query()
	return query == "" || strings.Contains(strings.ToLower(searchText(r, device)), query)
}

func (f *refusalFilter) query() string { return strings.ToLower(strings.TrimSpace(f.text.Text)) }

func (f *refusalFilter) reset() {
	f.text.SetText("")
	for _, p := range f.selects {
		p.choice.SetSelected(p.allLabel)
	}
}

func streamName(r admin.Refusal) string { return foldername.Readable(r.Stream) }

// searchText returns the text that the query is matched against.
func searchText(r admin.Refusal, device string) string {
	e := refusal.ExplainToOwner(r)
	return strings.Join([]string{string(r.Code), r.Client, r.Method + " " + r.Path, r.Stream, streamName(r), r.Key, device, e.Title, e.What, e.Advice}, "\n")
}

// fieldSelect is a drop-down list that filters by one field.
type fieldSelect struct {
	allLabel string
	field    func(admin.Refusal) string
	choice   *widgets.DropDown
}

func newFieldSelect(allLabel string, field func(admin.Refusal) string, onChange func()) *fieldSelect {
	s := &fieldSelect{
		allLabel: allLabel,
		field:    field,
		choice:   widgets.NewDropDown([]string{allLabel}, func(string) {}),
	}
	s.choice.SetSelected(allLabel)
	s.choice.OnChanged = widgets.GuardArg(func(string) { onChange() })
	return s
}

func (s *fieldSelect) active() bool { return s.choice.Selected != s.allLabel }

// setOptions lists the field's values. The selected one is kept, so that the filter does
// not change.
func (s *fieldSelect) setOptions(all []admin.Refusal) {
	var values []string
	if s.active() {
		values = append(values, s.choice.Selected)
	}
	for _, r := range all {
		if v := s.field(r); v != "" {
			values = append(values, v)
		}
	}
	slices.Sort(values)
	options := append([]string{s.allLabel}, slices.Compact(values)...)
	if !slices.Equal(s.choice.Options, options) {
		s.choice.SetOptions(options)
	}
}
