package ui

import (
	"context"
	"fmt"
	"slices"
	"time"

	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/folders"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/tray"
	"hearth/ui/internal/widgets"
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
		phones := phoneProblems(m.options.Phones, m.options.Folders)
		m.runner.Do(func() {
			if !slices.Equal(phones, m.main.phones) {
				m.main.reload()
			}
		})
		if !m.desktop.hidden.Load() {
			update()
		}
	})
}

// phoneProblems reads the problems of this computer's phones, which signal no change.
func phoneProblems(phones computer.Phones, source computer.Folders) problem.List {
	if phones == nil {
		return nil
	}

	_, away := source.Traffic()
	return problem.OfPhones(phones, away)
}

// onFolders updates the tray, and sends one notification for each mass change.
func (di *desktopIntegration) onFolders(source computer.Folders) {
	if di.tray != nil {
		di.tray.UpdateFolders(trayFolders(source))
	}

	state := di.env.State
	for _, issue := range folders.MassChanges(source.List()...) {
		key := fmt.Sprint(issue.Link.Change, " ", issue.Link.Folder)
		if !slices.Contains(state.Announced, key) {
			state.Announced = append(state.Announced, key)
			di.env.SaveState(shell.LogSaveError)
			di.notify("Many files were deleted or overwritten", issue.Title+" Open Hearth to undo it.")
		}
	}
}

// trayFolders describes the folders for the tray. It does not block.
func trayFolders(source computer.Folders) tray.Folders {
	state := tray.Folders{Summary: folders.Summary(source)}
	list := source.List()
	state.CanPause = folders.Active(list)
	state.CanResume = slices.ContainsFunc(list, func(f computer.Folder) bool { return f.PausedByAll })
	return state
}

// pauseFolders pauses all folders in the background, or resumes the folders that it has paused.
func (di *desktopIntegration) pauseFolders(pause bool) {
	change := di.env.Folders.ResumeAll
	title := "Cannot resume the folders"
	if pause {
		change = di.env.Folders.PauseAll
		title = "Cannot pause the folders"
	}
	di.env.RunAsync(func(context.Context) (func(), error) { return func() {}, change() }, func(err error) {
		di.show()
		widgets.ShowError(di.window, title, err)
	})
}

// updateFolders updates the Folders screen, its badge and the issues.
func (v *mainWindow) updateFolders() {
	if v.folders == nil {
		return
	}
	v.chooseFirstScreen()
	if v.shows(v.folders) {
		v.folders.Update()
	}

	n := len(folders.Problems(v.env.Folders))
	if n < v.folderProblems {
		v.reload() // the relay on this computer has their summaries
	}
	v.folderProblems = n
	v.sidebar.setBadge(foldersTitle, n)
	v.updateIssues()
}
