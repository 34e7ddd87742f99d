package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/assets"
	"hearth/relay/console"
)

// sidebarWidth fits the totals in the footer.
const sidebarWidth = 176

var appIcon = fyne.NewStaticResource("hearth.svg", assets.Icon)

// sidebar lists the screens and shows the relay's totals.
type sidebar struct {
	items                           []*sidebarItem
	version, streams, entries, disk *label
	content                         fyne.CanvasObject
}

func newSidebar(version string, titles []string, onSelect func(int), help func()) *sidebar {
	r := &sidebar{version: caption("Hearth " + version), streams: caption(""), entries: caption(""), disk: caption("")}
	for _, w := range []*label{r.version, r.streams, r.entries, r.disk} {
		w.truncate = true
	}
	logo := canvas.NewImageFromResource(theme.NewPrimaryThemedResource(appIcon))
	logo.FillMode = canvas.ImageFillContain
	logo.SetMinSize(fyne.NewSquareSize(24))
	name := bold("Hearth")
	name.sizeName = theme.SizeNameSubHeadingText
	top := vBox(4, padded(hBox(10, logo, name), 10, 10))
	for i, title := range titles {
		item := newSidebarItem(title, func() { onSelect(i) })
		r.items = append(r.items, item)
		top.Add(item.clickable)
	}
	keys := newClickable(padded(hBoxGrow(smallGap, 0, caption("Shortcuts"), caption("F1")), 10, 5), help)
	footer := vBox(4, keys, widget.NewSeparator(), padded(vBox(2, r.version, r.streams, r.entries, r.disk), 10, 6))
	r.content = newPanel(colorSurface, colorNone, 0, fixedWidth(sidebarWidth, padded(container.NewBorder(top, footer, nil, nil), smallGap, smallGap)))
	return r
}

func (r *sidebar) selectItem(i int) {
	for j, item := range r.items {
		item.setSelected(i == j)
	}
}

func (r *sidebar) show(o console.Overview) {
	r.streams.set(plural(o.Streams, "stream", "streams"))
	r.entries.set(plural(o.Entries, "entry", "entries"))
	disk := byteSize(o.DiskUsed) + " used"
	if o.DiskFree > 0 {
		disk += " · " + byteSize(o.DiskFree) + " free"
	}
	r.disk.set(disk)
}

type sidebarItem struct {
	*clickable
	title *label
	badge *badge
}

func newSidebarItem(title string, tapped func()) *sidebarItem {
	i := &sidebarItem{title: newLabel(title, theme.ColorNameForeground), badge: newBadge()}
	i.clickable = newClickable(newContainer(fixedHeight(34), padded(hBoxGrow(smallGap, 0, i.title, i.badge.panel), 10, 0)), tapped)
	return i
}

func (i *sidebarItem) setBadge(n int) {
	i.badge.set(n)
	i.Refresh()
}

func (i *sidebarItem) setSelected(selected bool) {
	i.clickable.setSelected(selected)
	i.title.style.Bold, i.title.color = selected, theme.ColorNameForeground
	if selected {
		i.title.color = theme.ColorNamePrimary
	}
	i.title.Refresh()
}
