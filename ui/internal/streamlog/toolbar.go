package streamlog

import (
	"cmp"
	"slices"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Widths of the controls in the toolbar.
const (
	minSearchWidth  = 108 // saves a line on a laptop
	fullSearchWidth = 170 // fits the hint
	fullGoToWidth   = 156
	minGoToWidth    = 60

	// dropDownMargin is the width of a drop-down list's arrow and padding.
	dropDownMargin = 43
)

// menuWidth returns the width that shows a menu's whole choice.
func menuWidth(d *widgets.DropDown) float32 {
	return labelWidth(cmp.Or(d.Selected, d.PlaceHolder)) + dropDownMargin
}

// control is a part of the toolbar with the width that it needs.
type control struct {
	fyne.CanvasObject
	width float32
}

// lineWidth returns the width of controls, with a gap after each.
func lineWidth(controls []control) (width float32) {
	for _, c := range controls {
		width += c.width + style.SmallGap
	}
	return width
}

// toolbarLayout arranges the fields and the menus. The search and each menu get room for their whole
// text, so that no kept filter is hidden. The menus fill lines from the bottom, until
// the rest fits beside the fields.
type toolbarLayout struct {
	v          *View
	extraLines int
}

func newToolbar(v *View) *fyne.Container {
	l := &toolbarLayout{v: v}
	var objects []fyne.CanvasObject
	for _, c := range slices.Concat(l.fields(), l.menus()) {
		objects = append(objects, c.CanvasObject)
	}
	return widgets.NewContainer(l, objects...)
}

// fields returns the controls that start the first line. The search and "Go to" are the last two.
func (l *toolbarLayout) fields() []control {
	v := l.v
	searchWidth := labelWidth(format.Shorten(v.filter.text.Text, format.MaxNoticeLen)) + 2*style.Gap
	return []control{{v.backButton, v.backButton.MinSize().Width}, {v.filter.text, max(minSearchWidth, searchWidth)}, {v.goTo.text, minGoToWidth}}
}

func (l *toolbarLayout) menus() []control {
	v := l.v
	checks := func(m *pickerButton) control { return control{m, menuWidth(&m.DropDown)} }
	fields := func(s *fieldSelect) control { return checks(s.pickerButton) }
	return []control{
		{v.filter.period.content, v.filter.period.width()},
		checks(v.filter.typeMenu),
		checks(v.filter.writerMenu),
		fields(v.chart.menu),
		fields(v.groupBy),
		checks(v.columnMenu.pickerButton),
	}
}

func (l *toolbarLayout) MinSize([]fyne.CanvasObject) fyne.Size {
	height := l.v.filter.text.MinSize().Height
	return fyne.NewSize(0, height+float32(l.extraLines)*(style.SmallGap+height))
}

func (l *toolbarLayout) Layout(_ []fyne.CanvasObject, size fyne.Size) {
	isHidden := func(c control) bool { return !c.Visible() }
	fields := slices.DeleteFunc(l.fields(), isHidden)
	menus := slices.DeleteFunc(l.menus(), isHidden)
	room := size.Width - 2*style.Gap + style.SmallGap

	var lines [][]control
	for len(menus) > 0 && lineWidth(fields)+lineWidth(menus) > room {
		start := len(menus) - 1
		for start > 0 && lineWidth(menus[start-1:]) <= room {
			start--
		}
		lines = slices.Insert(lines, 0, justify(menus[start:], room))
		menus = menus[:start]
	}

	l.widenFields(fields, room-lineWidth(menus))
	l.extraLines = len(lines)
	l.place(slices.Insert(lines, 0, slices.Concat(fields, menus)))
}

// justify shares the spare room of a line among its controls.
func justify(line []control, room float32) []control {
	extra := (room - lineWidth(line)) / float32(len(line))
	for i := range line {
		line[i].width += extra
	}
	return line
}

// widenFields gives the spare room to the search, and a part of much room to "Go to".
func (l *toolbarLayout) widenFields(fields []control, room float32) {
	search, goTo := &fields[len(fields)-2], &fields[len(fields)-1]
	if room-lineWidth(fields) >= fullSearchWidth {
		goTo.width = fullGoToWidth
	}
	search.width += room - lineWidth(fields)

	setHint(l.v.filter.text, "Search", ", as in room=attic", search.width >= fullSearchWidth)
	setHint(l.v.goTo.text, "Go to", " position or time", goTo.width >= fullGoToWidth)
}

func setHint(field *widgets.Entry, hint, rest string, isWide bool) {
	if isWide {
		hint += rest
	}
	if field.PlaceHolder != hint {
		field.SetPlaceHolder(hint)
	}
}

func (l *toolbarLayout) place(lines [][]control) {
	height := l.v.filter.text.MinSize().Height
	for i, line := range lines {
		at := fyne.NewPos(style.Gap, float32(i)*(style.SmallGap+height))
		for _, c := range line {
			c.Move(at)
			c.Resize(fyne.NewSize(c.width, height))
			at.X += c.width + style.SmallGap
		}
	}
}
