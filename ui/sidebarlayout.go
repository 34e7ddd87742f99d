package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/style"
)

const (
	// minWindowWidth is about half of a small laptop's display. Every screen fits it, so the
	// window does not grow when the user opens another screen.
	minWindowWidth = 680

	// minWindowHeight fits every screen, and an open entry below three rows of the log.
	// A monitor must have room for it at the window's scale.
	minWindowHeight = 600

	sidebarWidth = 176
	railWidth    = 80 // of the sidebar in a narrow window; fits the longest title as a caption
)

// isRail reports whether a part of the sidebar with the given width belongs to the rail.
func isRail(width float32) bool { return width <= railWidth }

// sidebarLayout arranges the sidebar, a separator and the content without gaps. The sidebar
// becomes a rail if it would leave the content less room than the smallest window does.
// The content is the first object, so that Tab starts there when nothing has the focus.
// The sidebar can come last, because it has the number keys.
type sidebarLayout struct{}

func (sidebarLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	content, separator, sidebar := objects[0].MinSize(), objects[1].MinSize(), objects[2].MinSize()
	return fyne.NewSize(max(minWindowWidth, railWidth+separator.Width+content.Width), max(minWindowHeight, sidebar.Height, content.Height))
}

func (l sidebarLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	sidebar := float32(sidebarWidth)
	if size.Width-l.MinSize(objects).Width < sidebarWidth-railWidth {
		sidebar = railWidth
	}
	separator := objects[1].MinSize().Width

	x := float32(0)
	for i, width := range []float32{sidebar, separator, size.Width - sidebar - separator} {
		o := objects[len(objects)-1-i]
		o.Move(fyne.NewPos(x, 0))
		o.Resize(fyne.NewSize(width, size.Height))
		x += width
	}
}

// sidebarMargins pads the list of screens. The rail needs most of its width for the titles.
type sidebarMargins struct{}

func (sidebarMargins) MinSize(objects []fyne.CanvasObject) fyne.Size {
	return objects[0].MinSize().AddWidthHeight(0, 2*style.SmallGap)
}

func (sidebarMargins) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	side := float32(style.SmallGap)
	if isRail(size.Width) {
		side = 2
	}
	objects[0].Move(fyne.NewPos(side, style.SmallGap))
	objects[0].Resize(size.SubtractWidthHeight(2*side, 2*style.SmallGap))
}

// brandLayout arranges the logo and the program's name. The rail shows only the logo.
type brandLayout struct{}

func (brandLayout) MinSize([]fyne.CanvasObject) fyne.Size { return fyne.NewSize(0, 44) }

func (brandLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	const gap = 10

	logo, name := objects[0], objects[1]
	if isRail(size.Width) {
		name.Hide()
		placeAt(logo, (size.Width-logo.MinSize().Width)/2, size.Height/2)
		return
	}

	name.Show()
	placeAt(logo, gap, size.Height/2)
	placeAt(name, 2*gap+logo.MinSize().Width, size.Height/2)
}

// itemLayout puts an item's icon, title and badge in a row. In the rail, the title is a caption
// below the others, because Fyne has no tooltips.
type itemLayout struct {
	item *sidebarItem
	rail bool // as of the latest layout
}

func (l *itemLayout) MinSize([]fyne.CanvasObject) fyne.Size {
	if l.rail {
		return fyne.NewSize(0, 44)
	}
	return fyne.NewSize(0, 34)
}

func (l *itemLayout) Layout(_ []fyne.CanvasObject, size fyne.Size) {
	icon, title, badge := l.item.icon, l.item.title, l.item.badge.Panel
	l.rail = isRail(size.Width)

	font := theme.SizeNameText
	if l.rail {
		font = theme.SizeNameCaptionText
	}
	if title.SizeName != font {
		title.SizeName = font
		title.Refresh()
	}

	iconWidth := icon.MinSize().Width
	badgeWidth := badge.MinSize().Width
	if l.rail {
		placeAt(icon, (size.Width-iconWidth)/2, 14)
		placeAt(title, (size.Width-title.MinSize().Width)/2, 33)
		placeAt(badge, min((size.Width+iconWidth)/2, size.Width-badgeWidth), 12)
		return
	}

	placeAt(icon, style.SmallGap, size.Height/2)
	placeAt(title, 2*style.SmallGap+iconWidth, size.Height/2)
	placeAt(badge, size.Width-style.SmallGap-badgeWidth, size.Height/2)
}

// placeAt gives o its minimum size, with its left edge at x and its middle at y.
func placeAt(o fyne.CanvasObject, x, y float32) {
	size := o.MinSize()
	o.Move(fyne.NewPos(x, y-size.Height/2))
	o.Resize(size)
}
