package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/widgets"
)

// shrinkingRow is the layout of a row whose labels are truncated if space is short, but do not
// grow beyond their text.
type shrinkingRow struct {
	widgets.HBoxLayout
	labels []*widgets.Label
}

// newShrinkingRow arranges objects in a row. labels lists the objects that may shrink, most
// important first.
func newShrinkingRow(space float32, labels []*widgets.Label, objects ...fyne.CanvasObject) *fyne.Container {
	for _, label := range labels {
		label.Truncate = true
	}
	return widgets.NewContainer(shrinkingRow{widgets.HBoxLayout{Space: space}, labels}, objects...)
}

// missingWidth returns how much more than its minimum width a label needs for its whole text.
func missingWidth(label *widgets.Label) float32 {
	text := fyne.MeasureText(label.Text, theme.Size(label.SizeName), label.Style)
	return text.Width + 1 - label.MinSize().Width // one more against rounding
}

func (r shrinkingRow) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	spare := max(0, size.Width-r.MinSize(objects).Width)
	extra := make(map[fyne.CanvasObject]float32)
	for _, label := range r.labels {
		extra[label] = min(spare, missingWidth(label))
		spare -= extra[label]
	}

	x := float32(0)
	for _, o := range objects {
		if !o.Visible() {
			continue
		}
		own := o.MinSize().AddWidthHeight(extra[o], 0)
		o.Move(fyne.NewPos(x, (size.Height-own.Height)/2))
		o.Resize(own)
		x += own.Width + r.Space
	}
}
