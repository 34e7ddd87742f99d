package ui

import (
	"context"

	"hearth/relay/admin"
	"hearth/ui/internal/folders"
	"hearth/ui/internal/widgets"
)

// onCloseRequest hides the window, quits, or asks which to do. It never hides a window that the
// user could not reopen.
func (di *desktopIntegration) onCloseRequest() {
	di.window.Canvas().Unfocus() // saves a setting that is being typed
	keep := di.values.Tray
	switch {
	case !di.canReopen() || di.failure != nil:
		di.requestQuit()
	case keep.Value:
		di.hide()
	case di.isViewer() || keep.Origin != admin.OriginDefault:
		di.requestQuit()
	case di.hidesByDefault():
		di.hide()
	default:
		di.askKeepRunning()
	}
}

// hidesByDefault reports whether closing hides the window although the user has not chosen that.
// A linked computer with a tray does, because apps depend on the link.
func (di *desktopIntegration) hidesByDefault() bool { return di.env.Link != nil && di.hasTray }

// canReopen reports whether the user can show a hidden window again.
func (di *desktopIntegration) canReopen() bool { return di.hasTray || di.canRaise }

// reopenHint says how to show a hidden window again. It is empty if there is no way. With a
// tray, it names only the tray, because reopening an app on macOS starts no second process.
func (di *desktopIntegration) reopenHint() string {
	switch {
	case di.hasTray:
		return "To reopen the window, use Hearth's icon in the tray."
	case di.canRaise:
		return "To reopen the window, start Hearth again."
	default:
		return ""
	}
}

func (di *desktopIntegration) syncsFolders() bool {
	return folders.Active(folders.List(di.env.Folders))
}

// isViewer reports whether the window only shows a service, so that quitting stops nothing.
func (di *desktopIntegration) isViewer() bool {
	return di.isService && !di.syncsFolders() && !di.env.Uploading
}

// requestQuit serves the sidebar's Quit and its shortcut, which never hide the window.
func (v *mainWindow) requestQuit() {
	v.window.Canvas().Unfocus() // saves a setting that is being typed
	v.desktop.requestQuit()
}

// requestQuit quits, after a confirmation if that stops syncing and the window can ask.
func (di *desktopIntegration) requestQuit() {
	if di.isViewer() || di.failure != nil || di.viewport.probe() != nil {
		di.quit()
		return
	}
	text := "Syncing, rules and backups will stop until you start Hearth again."
	switch {
	case di.isService && !di.syncsFolders():
		text = "The relay keeps running."
	case di.isService:
		text = "This computer's folders will stop syncing until you open Hearth again. The relay keeps running."
	case di.env.Link != nil:
		text = "This computer's folders and apps will stop syncing until you start Hearth again."
	case di.syncsFolders():
		text = "Your folders and devices will stop syncing, and rules and backups will stop, until you start Hearth again."
	}
	if di.env.Uploading {
		text += " The off-site backup that you started will stop. The next one continues its upload."
	}
	di.show()
	di.ask("Quit Hearth?", text, answer{"Cancel", func() {}}, answer{"Quit", di.quit})
}

// askKeepRunning asks whether closing should hide the window, and saves the answer.
func (di *desktopIntegration) askKeepRunning() {
	save := func(keep bool, then func()) func() {
		return func() { di.saveKeepRunning(keep, then) }
	}
	subject := "Your devices"
	if di.syncsFolders() {
		subject = "Your folders"
	} else if di.env.Link != nil {
		subject = "This computer's apps"
	}
	text := subject + " can sync only while Hearth is running. It can keep running when you close this window. " +
		di.reopenHint() + " You can change this choice in Settings."
	di.ask("Keep Hearth running?", text, answer{"Quit", save(false, di.quit)}, answer{"Keep running", save(true, di.onCloseRequest)})
}

// saveKeepRunning saves the choice in this computer's settings, never in those of a linked relay.
func (di *desktopIntegration) saveKeepRunning(keep bool, done func()) {
	change := admin.DesktopChange{Tray: &keep}
	link := di.env.Link
	if link == nil {
		di.change(admin.Change{DesktopChange: change}, done)
		return
	}

	di.env.RunAsync(func(context.Context) (func(), error) {
		err := link.ChangeDesktop(change)
		return func() {
			di.values.Tray = admin.Value[bool]{Value: keep, Origin: admin.OriginFile}
			done()
		}, err
	}, di.showChangeError)
}

// answer is a button of a question.
type answer struct {
	label string
	run   func()
}

// ask replaces any open question about closing. Esc chooses neither answer.
func (di *desktopIntegration) ask(title, text string, other, primary answer) {
	if di.question != nil {
		di.question.Hide()
	}
	button := widgets.PrimaryButton(primary.label, primary.run)
	di.question = widgets.ShowMessage(di.window, title, text, widgets.NewButton(other.label, other.run), button)
	di.window.Canvas().Focus(button)
}
