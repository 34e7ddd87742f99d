package ui

import (
	"context"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/folders"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// watchFolders keeps the tray and the current mode up to date until ctx is done. Folders
// change even while the relay is unreachable, so they have their own loop.
func (m *modeSwitcher) watchFolders(ctx context.Context) {
	update := func() {
		m.runner.Do(func() {
			if tray, list := m.desktop.tray, m.options.Folders.List(); tray != nil {
				tray.UpdateFolders(folders.Summary(list), len(folders.Issues(list)) > 0)
			}
			m.updateFolders()
		})
	}
	refreshLoop(ctx, m.options.Folders.Changed(), nil, update, func() {
		if len(m.options.Folders.List()) > 0 && !m.desktop.hidden.Load() {
			update()
		}
	})
}

func listFolders(env *shell.Env) []console.Folder {
	if env.Folders == nil {
		return nil
	}
	return env.Folders.List()
}

// updateFolders updates the Folders screen, its badge and the issues.
func (v *mainWindow) updateFolders() {
	if v.folders != nil {
		v.folders.Update()
		v.sidebar.items[v.screenIndex(v.folders)].setBadge(len(folders.Issues(listFolders(v.env))))
		v.updateIssues()
	}
}

// withFoldersTab puts the link view and the Folders screen in tabs. It starts on Folders if
// there are any. The returned function updates them.
func withFoldersTab(env *shell.Env, w fyne.Window, linkView fyne.CanvasObject) (content fyne.CanvasObject, update func()) {
	screen, badge := folders.New(env, w), widgets.NewBadge()
	linkPage, foldersPage := container.NewStack(linkView), widgets.Padded(screen.Content(), style.Gap, style.Gap)
	pages := container.NewStack(linkPage, foldersPage)
	var linkTab, foldersTab *widgets.Tab
	showFolders := func(on bool) {
		linkPage.Hidden, foldersPage.Hidden = on, !on
		linkTab.SetSelected(!on)
		foldersTab.SetSelected(on)
		pages.Refresh()
	}
	linkTab = widgets.NewTab("Connection", func() { showFolders(false) })
	foldersTab = widgets.NewTab(screen.Title(), func() { showFolders(true) }, badge.Panel)
	showFolders(len(listFolders(env)) > 0)
	bar := widgets.Padded(widgets.HBoxLeft(linkTab.Clickable, foldersTab.Clickable), style.Gap, style.SmallGap)
	return widgets.HeaderBody(widgets.VBox(0, bar, widget.NewSeparator()), pages), func() {
		screen.Update()
		badge.Set(len(folders.Issues(listFolders(env))))
		bar.Refresh()
	}
}
