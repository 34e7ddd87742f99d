package ui

import (
	"hearth/relay/console"
	"hearth/ui/internal/folders"
	"hearth/ui/internal/widgets"
)

// onCloseRequest hides the window, quits, or asks which to do. Without a tray it quits,
// because a hidden window could not be restored. A linked computer hides the window by default,
// because apps depend on the link.
func (di *desktopIntegration) onCloseRequest() {
	di.window.Canvas().Unfocus() // saves a setting that is being typed
	keep := di.values.Tray
	switch {
	case !di.hasTray || di.failure != nil:
		di.requestQuit()
	case keep.Value:
		di.hide()
	case di.isViewer() || keep.Origin != console.OriginDefault:
		di.requestQuit()
	case di.env.Link != nil:
		di.hide()
	default:
		di.askKeepRunning()
	}
}

func (di *desktopIntegration) syncsFolders() bool { return folders.Active(listFolders(di.env)) }

// isViewer reports whether the window only shows a service, so that quitting stops nothing.
func (di *desktopIntegration) isViewer() bool {
	return di.isService && !di.syncsFolders() && !di.env.Uploading
}

// requestQuit serves the sidebar's Quit and its shortcut, which never hide the window.
func (v *mainWindow) requestQuit() {
	v.window.Canvas().Unfocus() // saves a setting that is being typed
	v.desktop.requestQuit()
}

// requestQuit quits, after a confirmation if that stops syncing.
func (di *desktopIntegration) requestQuit() {
	if di.isViewer() || di.failure != nil {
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
		return func() { di.change(console.Change{DesktopChange: console.DesktopChange{Tray: &keep}}, then) }
	}
	subject := "Your devices"
	if di.syncsFolders() {
		subject = "Your folders"
	}
	di.ask("Keep Hearth running in the tray?",
		subject+" can sync only while Hearth is running. It can keep running in the tray when you close this window. You can change this in Settings.",
		answer{"Quit", save(false, di.quit)}, answer{"Keep running", save(true, di.onCloseRequest)})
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
