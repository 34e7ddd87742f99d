package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const quitTitle = "Quit"

// sidebar lists the screens.
type sidebar struct {
	items   map[string]*sidebarItem // by title
	content fyne.CanvasObject
}

// newSidebar lists the screens in their order, with Settings and Quit at the foot.
func newSidebar(screens []shell.Screen, onSelect func(shell.Screen), onQuit func()) *sidebar {
	s := &sidebar{items: make(map[string]*sidebarItem)}
	name := widgets.Title("Hearth")
	top := widgets.VBox(4, widgets.NewContainer(brandLayout{}, newLogo(24), name))
	foot := widgets.VBox(0)

	for _, screen := range screens {
		title := screen.Title()
		item := newSidebarItem(title, func() { onSelect(screen) })
		s.items[title] = item
		if title == settingsTitle {
			foot.Add(item.Clickable)
		} else {
			top.Add(item.Clickable)
		}
	}

	quit := newSidebarItem(quitTitle, onQuit)
	quit.setSelected(false) // sets the icon
	foot.Add(quit.Clickable)

	list := widgets.NewContainer(sidebarMargins{}, container.NewBorder(top, foot, nil, nil))
	s.content = widgets.NewPanel(style.ColorSurface, style.ColorNone, 0, list)
	return s
}

func newLogo(size float32) fyne.CanvasObject {
	logo := canvas.NewImageFromResource(theme.NewPrimaryThemedResource(style.AppIcon))
	logo.FillMode = canvas.ImageFillContain
	logo.SetMinSize(fyne.NewSquareSize(size))
	return logo
}

func (s *sidebar) selectItem(title string) {
	for name, item := range s.items {
		item.setSelected(name == title)
	}
}

func (s *sidebar) setBadge(title string, n int) {
	item := s.items[title]
	if item.count == n {
		return
	}
	item.count = n
	item.badge.Set(n)
	item.Refresh()
}

type sidebarItem struct {
	*widgets.Clickable
	icon  *widget.Icon
	title *widgets.Label
	badge *widgets.Badge
	count int
}

var sidebarIcons = map[string]fyne.ThemeIconName{
	overviewTitle: theme.IconNameGrid, foldersTitle: theme.IconNameFolder, devicesTitle: theme.IconNameComputer,
	automationsTitle: theme.IconNameMediaPlay, backupsTitle: theme.IconNameHistory, streamsTitle: theme.IconNameList,
	refusalsTitle: theme.IconNameWarning, settingsTitle: theme.IconNameSettings, quitTitle: theme.IconNameLogout,
}

func newSidebarItem(title string, tapped func()) *sidebarItem {
	i := &sidebarItem{icon: widget.NewIcon(nil), title: widgets.NewLabel(title, theme.ColorNameForeground), badge: widgets.NewBadge()}
	i.Clickable = widgets.NewClickable(widgets.NewContainer(&itemLayout{item: i}, i.icon, i.title, i.badge.Panel), tapped)
	return i
}

func (i *sidebarItem) setSelected(selected bool) {
	text, icon := theme.ColorNameForeground, style.ColorMuted
	if selected {
		text, icon = theme.ColorNamePrimary, theme.ColorNamePrimary
	}
	i.Clickable.SetSelected(selected)
	i.icon.SetResource(theme.NewColoredResource(theme.Icon(sidebarIcons[i.title.Text]), icon))
	i.title.Style.Bold, i.title.Color = selected, text
	i.title.Refresh()
}
