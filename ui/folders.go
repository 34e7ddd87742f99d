package ui

import (
	"context"
	"fmt"
	"slices"
	"time"

	"hearth/relay/console"
	"hearth/ui/internal/folders"
	"hearth/ui/internal/shell"
)

// watchFolders keeps the tray and the current mode up to date until ctx is done. Folders
// change even while the relay is unreachable, so they have their own loop.
func (m *modeSwitcher) watchFolders(ctx context.Context) {
	update := func() time.Duration {
		m.runner.Do(func() {
			m.desktop.onFolders(m.options.Folders)
			m.main.updateFolders()
		})
		return minReloadInterval
	}
	refreshLoop(ctx, m.options.Folders.Changed(), nil, update, func() {
		if !m.desktop.hidden.Load() {
			update()
		}
	})
}

// onFolders updates the tray, and sends one notification for each mass change.
func (di *desktopIntegration) onFolders(source console.Folders) {
	if di.tray != nil {
		di.tray.UpdateFolders(folders.Summary(source), len(folders.Issues(source)) > 0)
	}

	state := di.env.State
	for _, issue := range folders.MassChanges(source, source.List()...) {
		key := fmt.Sprint(issue.Link.Change, " ", issue.Link.Folder)
		if !slices.Contains(state.Announced, key) {
			state.Announced = append(state.Announced, key)
			di.env.SaveState(shell.LogSaveError)
			di.notify("Many files were deleted or overwritten", issue.Title+" Open Hearth to undo it.")
		}
	}
}

func listFolders(env *shell.Env) []console.Folder {
	if env.Folders == nil {
		return nil
	}
	return env.Folders.List()
}

// updateFolders updates the Folders screen, its badge and the issues.
func (v *mainWindow) updateFolders() {
	if v.folders == nil {
		return
	}
	if v.shows(v.folders) {
		v.folders.Update()
	}
	v.sidebar.setBadge(foldersTitle, len(folders.Issues(v.env.Folders)))
	v.updateIssues()
}
