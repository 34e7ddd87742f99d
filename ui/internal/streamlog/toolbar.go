package streamlog

import (
	"slices"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Widths of the toolbar from which it has one line, and two lines. A narrower toolbar has three.
// A stream without fields needs one line less.
const (
	oneLineWidth = 1140
	twoLineWidth = 550
)

// Widths of the controls in the toolbar.
const (
	minSearchWidth  = 108 // unless its line is full
	fullSearchWidth = 170 // fits the hint
	fullGoToWidth   = 156
	minGoToWidth    = 60

	// dropDownMargin is the width of a drop-down list's arrow and padding.
	dropDownMargin = 43
)

// control is a part of the toolbar with the widths that it needs.
type control struct {
	fyne.CanvasObject
	fixed float32
	text  float32 // may be cut
}

// toolbarLayout arranges the fields and the menus. Only its width and the stream decide the lines,
// so that no choice moves a control to another line, or the rows of the log.
type toolbarLayout struct {
	v          *View
	lastHeight float32
}

func newToolbar(v *View) *fyne.Container {
	v.filter.text.Ring.Border = style.ColorOutline
	v.goTo.text.Ring.Border = style.ColorOutline
	v.filter.period.menu.Ring.Border = style.ColorOutline

	l := &toolbarLayout{v: v}
	var objects []fyne.CanvasObject
	for _, c := range slices.Concat(l.lines(oneLineWidth)...) {
		objects = append(objects, c.CanvasObject)
	}
	return widgets.NewContainer(l, objects...)
}

// lines returns the controls of each line, also if they are hidden.
func (l *toolbarLayout) lines(width float32) [][]control {
	v := l.v
	menu := func(b *pickerButton) control { return control{b, dropDownMargin, labelWidth(b.Selected)} }
	searchWidth := labelWidth(format.Shorten(v.filter.text.Text, format.MaxNotificationLen)) + 2*style.Gap
	fields := []control{
		{v.backButton, v.backButton.MinSize().Width, 0},
		{v.filter.text, minGoToWidth, max(minSearchWidth, searchWidth) - minGoToWidth},
		{v.goTo.text, minGoToWidth, 0},
	}
	period := []control{v.filter.period.control()}
	facets := []control{menu(v.filter.typeMenu), menu(v.filter.writerMenu)}
	shape := []control{menu(v.chart.menu.pickerButton), menu(v.groupBy.pickerButton), menu(v.columnMenu.pickerButton)}

	switch {
	case width >= oneLineWidth || width >= twoLineWidth && v.columnMenu.Hidden:
		return [][]control{slices.Concat(fields, period, facets, shape)}
	case width >= twoLineWidth:
		return [][]control{slices.Concat(fields, period), slices.Concat(facets, shape)}
	default: // Chart and Group by need a line for their names and fields
		return [][]control{slices.Concat(fields, shape[2:]), slices.Concat(period, facets), shape[:2]}
	}
}

func (l *toolbarLayout) MinSize([]fyne.CanvasObject) fyne.Size { return fyne.NewSize(0, l.lastHeight) }

func (l *toolbarLayout) Layout(_ []fyne.CanvasObject, size fyne.Size) {
	height := l.v.filter.text.MinSize().Height
	for i, line := range l.lines(size.Width) {
		line = slices.DeleteFunc(line, func(c control) bool { return !c.Visible() })
		if len(line) == 0 {
			continue
		}

		spare := cutTexts(line, size.Width-2*style.Gap)
		at := fyne.NewPos(style.Gap, float32(i)*(style.SmallGap/2+height))
		for _, c := range line {
			extra := spare / float32(len(line))
			if i == 0 {
				extra = l.fieldShare(c, spare)
			}
			c.Move(at)
			c.Resize(fyne.NewSize(c.fixed+c.text+extra, height))
			at.X += c.Size().Width + style.SmallGap
		}
		l.lastHeight = at.Y + height
	}

	setHint(l.v.filter.text, "Search", ", as in room=attic", fullSearchWidth)
	setHint(l.v.goTo.text, "Go to", " position or time", fullGoToWidth)
}

// cutTexts shortens the longest texts until a line fits a width, and returns the spare width.
func cutTexts(line []control, width float32) (spare float32) {
	spare = width + style.SmallGap
	var texts []float32
	for _, c := range line {
		spare -= c.fixed + style.SmallGap
		texts = append(texts, c.text)
	}

	limit := fairShare(texts, spare)
	for i, c := range line {
		line[i].text = min(c.text, limit)
		spare -= line[i].text
	}
	return spare
}

// fieldShare gives the spare room of the first line to the search, and a part of much room to "Go to".
func (l *toolbarLayout) fieldShare(c control, spare float32) float32 {
	var goTo float32
	if spare >= fullSearchWidth {
		goTo = fullGoToWidth - minGoToWidth
	}

	switch c.CanvasObject {
	case l.v.goTo.text:
		return goTo
	case l.v.filter.text:
		return spare - goTo
	default:
		return 0
	}
}

func setHint(field *widgets.Entry, hint, rest string, fullWidth float32) {
	if field.Size().Width >= fullWidth {
		hint += rest
	}
	if field.PlaceHolder != hint {
		field.SetPlaceHolder(hint)
	}
}
