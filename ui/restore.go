package ui

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/backups"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// continueRestore leads from a restored relay to the takeover and the joined folders. It does
// nothing if restored is nil or the relay has not started.
func (m *modeSwitcher) continueRestore(restored *backups.Restored) {
	v := m.main
	if restored == nil || m.mode.linked || m.desktop.failure != nil {
		return
	}

	v.showScreen(v.overview) // it reports the restore
	if v.folders != nil && restored.NewRelay && restored.RecoveryFile != "" {
		v.folders.UseRecoveryFile(restored.RecoveryFile)
	}

	// The takeover is first, because the folders' content may be in a bucket.
	backups.OfferTakeover(v.env, v.window, restored, func() {
		if v.folders != nil {
			v.folders.JoinRestored(restored.RecoveryFile, restored.Folders)
		}
	})
}

// newOfflinePage stands in for a screen while a linked relay is out of reach.
func newOfflinePage(env *shell.Env) fyne.CanvasObject {
	return widgets.EmptyState("This screen needs the relay",
		widgets.NewParagraph("It returns as soon as the relay can be reached.", style.ColorMuted), shell.NewRelayLostButton(env).Content)
}

// repair opens the dialog that repairs the identity key or the database.
func (v *mainWindow) repair(identity bool) {
	if v.env.Repair == nil {
		widgets.ShowMessage(v.window, "This program cannot repair", "Stop the relay, and use hearth verify --repair.", widgets.CloseButton())
		return
	}
	v.env.Repair(identity)
}
