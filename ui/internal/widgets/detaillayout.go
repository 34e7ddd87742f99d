package widgets

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
)

// minListHeight fits a few rows of a list in a DetailLayout.
const minListHeight = 150

// DetailLayout stacks five objects: a title, an info block, a list header, a list and a
// pane for the open item. It hides the info block if the list and the pane would be too
// short.
type DetailLayout struct{}

// MinSize implements fyne.Layout.
func (DetailLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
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
func (DetailLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	name, info, heading, entries, open := objects[0], objects[1].(*fyne.Container), objects[2], objects[3], objects[4]
	// Wrapped text knows its height only after it has a width.
	info.Resize(fyne.NewSize(size.Width, info.MinSize().Height))
	rest := size.Height - name.MinSize().Height - heading.MinSize().Height
	info.Hidden = open.Visible() && rest-info.MinSize().Height < 2*minListHeight
	lower := float32(0)
	if !info.Hidden {
		rest -= info.MinSize().Height
	}
	if open.Visible() {
		lower = rest * 3 / 5
	}
	y := PlaceRow(name, 0, size.Width, name.MinSize().Height)
	y = PlaceRow(info, y, size.Width, info.MinSize().Height)
	y = PlaceRow(heading, y, size.Width, heading.MinSize().Height)
	y = PlaceRow(entries, y, size.Width, rest-lower)
	PlaceRow(open, y, size.Width, lower)
}

// InfoLabelWidth is the width of an InfoRow's label.
const InfoLabelWidth = 68

// InfoRow returns a labelled row in which values[grow] takes the remaining width.
func InfoRow(name string, grow int, values ...fyne.CanvasObject) *fyne.Container {
	line := append([]fyne.CanvasObject{FixedWidth(InfoLabelWidth, NewLabel(name, style.ColorMuted))}, values...)
	return NewContainer(FixedHeight(26), HBoxGrow(style.SmallGap, 1+grow, line...))
}
