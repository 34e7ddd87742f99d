package ui

import (
	"context"

	"hearth/relay/admin"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/shell"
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

// endHold asks whether a restored relay calls devices by itself again. It leaves the backups as they are.
func (v *mainWindow) endHold() {
	const text = "Schedules and timers then call your devices, and each state's newest start or end runs at once. " +
		"The other held runs wait under Automations. If this restore is only a test, cancel."
	shell.Confirm(v.window, "End the hold?", text, "End hold", func() {
		v.env.RunAsync(func(ctx context.Context) (func(), error) {
			_, err := v.env.Owner.TakeOver(ctx, admin.Takeover{HoldOnly: true})
			return v.reload, err
		},
			func(err error) { widgets.ShowError(v.window, "Cannot end the hold", err) })
	})
}

// repair opens the dialog that repairs the identity key or the database.
func (v *mainWindow) repair(identity bool) {
	if v.env.Repair == nil {
		widgets.ShowMessage(v.window, "This program cannot repair", "Stop the relay, and use hearth verify --repair.", widgets.CloseButton())
		return
	}
	v.env.Repair(identity)
}
