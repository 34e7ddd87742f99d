package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// sidebarWidth fits the totals in the footer.
const sidebarWidth = 176

// sidebar lists the screens and shows the relay's totals.
type sidebar struct {
	items                           []*sidebarItem
	version, streams, entries, disk *widgets.Label
	content                         fyne.CanvasObject
}

func newSidebar(version string, titles []string, onSelect func(int), help func()) *sidebar {
	s := &sidebar{
		version: widgets.Caption("Hearth " + version),
		streams: widgets.Caption(""),
		entries: widgets.Caption(""),
		disk:    widgets.Caption(""),
	}
	for _, w := range []*widgets.Label{s.version, s.streams, s.entries, s.disk} {
		w.Truncate = true
	}
	logo := canvas.NewImageFromResource(theme.NewPrimaryThemedResource(style.AppIcon))
	logo.FillMode = canvas.ImageFillContain
	logo.SetMinSize(fyne.NewSquareSize(24))
	name := widgets.Bold("Hearth")
	name.SizeName = theme.SizeNameSubHeadingText
	top := widgets.VBox(4, widgets.Padded(widgets.HBox(10, logo, name), 10, 10))
	for i, title := range titles {
		item := newSidebarItem(title, func() { onSelect(i) })
		s.items = append(s.items, item)
		top.Add(item.Clickable)
	}
	keys := widgets.NewClickable(widgets.Padded(widgets.HBoxGrow(style.SmallGap, 0,
		widgets.Caption("Shortcuts"),
		widgets.Caption("F1"),
	), 10, 5), help)
	footer := widgets.VBox(4,
		keys, widget.NewSeparator(),
		widgets.Padded(widgets.VBox(2, s.version, s.streams, s.entries, s.disk), 10, 6),
	)
	s.content = widgets.NewPanel(
		style.ColorSurface, style.ColorNone, 0,
		widgets.FixedWidth(sidebarWidth, widgets.Padded(container.NewBorder(top, footer, nil, nil), style.SmallGap, style.SmallGap)),
	)
	return s
}

func (s *sidebar) selectItem(i int) {
	for j, item := range s.items {
		item.setSelected(i == j)
	}
}

func (s *sidebar) show(o console.Overview) {
	s.streams.Set(format.Plural(o.Streams, "stream", "streams"))
	s.entries.Set(format.Plural(o.Entries, "entry", "entries"))
	disk := format.ByteSize(o.DiskUsed+o.BlobBytes) + " used"
	if o.DiskFree > 0 {
		disk += " · " + format.ByteSize(o.DiskFree) + " free"
	}
	s.disk.Set(disk)
}

type sidebarItem struct {
	*widgets.Clickable
	title *widgets.Label
	badge *widgets.Badge
}

func newSidebarItem(title string, tapped func()) *sidebarItem {
	i := &sidebarItem{title: widgets.NewLabel(title, theme.ColorNameForeground), badge: widgets.NewBadge()}
	i.Clickable = widgets.NewClickable(widgets.NewContainer(
		widgets.FixedHeight(34),
		widgets.Padded(widgets.HBoxGrow(style.SmallGap, 0, i.title, i.badge.Panel), 10, 0),
	), tapped)
	return i
}

func (i *sidebarItem) setBadge(n int) {
	i.badge.Set(n)
	i.Refresh()
}

func (i *sidebarItem) setSelected(selected bool) {
	i.Clickable.SetSelected(selected)
	i.title.Style.Bold, i.title.Color = selected, theme.ColorNameForeground
	if selected {
		i.title.Color = theme.ColorNamePrimary
	}
	i.title.Refresh()
}

// sidebarLayout arranges the sidebar, a separator and the content without gaps.
type sidebarLayout struct{}

func (sidebarLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	a, b, c := objects[0].MinSize(), objects[1].MinSize(), objects[2].MinSize()
	return fyne.NewSize(a.Width+b.Width+c.Width, max(a.Height, c.Height))
}

func (sidebarLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	x := float32(0)
	for i, o := range objects {
		width := o.MinSize().Width
		if i == len(objects)-1 {
			width = size.Width - x
		}
		o.Move(fyne.NewPos(x, 0))
		o.Resize(fyne.NewSize(width, size.Height))
		x += width
	}
}
