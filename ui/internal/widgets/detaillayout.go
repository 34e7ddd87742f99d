package widgets

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
)

// MinListHeight fits a few rows of a list in a DetailLayout.
const MinListHeight = 150

// DetailLayout stacks five objects: a title, an info block, a list header, a list and a
// pane for the open item. It hides the info block if the list and the pane would be too
// short.
type DetailLayout struct {
	// MinListHeight is the smallest useful height of the list and of the pane.
	MinListHeight float32
}

// MinSize implements fyne.Layout.
func (*DetailLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	var size fyne.Size
	for i, o := range objects {
		m := o.MinSize()
		size.Width = max(size.Width, m.Width)
		if i != 1 { // the info block can be hidden
			size.Height += m.Height
		}
	}
	return size
}

// Layout implements fyne.Layout.
func (l *DetailLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	name, info, heading, entries, open := objects[0], objects[1].(*fyne.Container), objects[2], objects[3], objects[4]
	// Wrapped text knows its height only after it has a width.
	info.Resize(fyne.NewSize(size.Width, info.MinSize().Height))
	rest := size.Height - name.MinSize().Height - heading.MinSize().Height
	info.Hidden = open.Visible() && rest-info.MinSize().Height < 2*l.MinListHeight
	lower := float32(0)
	if !info.Hidden {
		rest -= info.MinSize().Height
	}
	if open.Visible() {
		lower = rest * 3 / 5
	}
	y := float32(0)
	for _, part := range []struct {
		object fyne.CanvasObject
		height float32
	}{{name, name.MinSize().Height}, {info, info.MinSize().Height}, {heading, heading.MinSize().Height}, {entries, rest - lower}, {open, lower}} {
		if !part.object.Visible() {
			continue
		}
		part.object.Move(fyne.NewPos(0, y))
		part.object.Resize(fyne.NewSize(size.Width, part.height))
		y += part.height
	}
}

// InfoLabelWidth is the width of an InfoRow's label.
const InfoLabelWidth = 68

// InfoRow returns a labelled row in which values[grow] takes the remaining width.
func InfoRow(name string, grow int, values ...fyne.CanvasObject) *fyne.Container {
	line := append([]fyne.CanvasObject{FixedWidth(InfoLabelWidth, NewLabel(name, style.ColorMuted))}, values...)
	return NewContainer(FixedHeight(26), HBoxGrow(style.SmallGap, 1+grow, line...))
}
