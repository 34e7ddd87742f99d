package ui

import (
	"context"
	"time"

	"hearth/relay/admin"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// recheckInterval is how often a visible Overview has the backups listed again. It lets their
// disk sleep in between.
const recheckInterval = time.Hour

// recheckIfDue has the backups listed again. Each visit to Overview makes that due.
func (v *mainWindow) recheckIfDue() {
	p := v.facts.Protection
	interval := recheckInterval
	if p != nil && p.State == admin.ProtectionUnavailable {
		interval = time.Minute
	}

	switch {
	case p == nil || !v.shows(v.overview):
		v.backupsListedAt = time.Time{}
	case time.Since(v.backupsListedAt) >= interval:
		v.backupsListedAt = time.Now()
		v.env.RunAsync(v.recheckBackups, func(error) {}) // the next load reports an unreachable relay
	}
}

// recheckBackups waits for the disk. The relay signals the result as a change.
func (v *mainWindow) recheckBackups(ctx context.Context) (func(), error) {
	_, err := v.env.Owner.Protection(ctx, admin.ProtectionQuery{Recheck: true})
	return func() {}, err
}

// setUpBackups opens the dialog, or shows why this computer cannot.
func (v *mainWindow) setUpBackups() {
	if v.env.Owner == nil || !v.env.Connected() {
		v.showOwnerScreen(backupsTitle)
		return
	}
	backups.OpenSetUpDialog(v.env, v.window)
}

// acceptSameDisk dismisses the problem of backups on the data's disk.
func (v *mainWindow) acceptSameDisk() {
	v.env.ChangeSettings(admin.Change{BackupAcceptSameDisk: new(true)}, func(admin.Values, string) {},
		func(err error) { widgets.ShowError(v.window, "Cannot save your choice", err) })
}

// declineRecovery asks whether the uncovered folders that Overview names may stay uncovered.
func (v *mainWindow) declineRecovery() {
	if v.facts.Protection == nil {
		return
	}

	p := *v.facts.Protection
	text := p.UncoveredSummary() + " If you forget the passphrase of such a folder and lose its computers, no backup can bring it back. " +
		"Hearth will stop reminding you, except of new folders."
	shell.Confirm(v.window, "Rely on passphrases?", text, "Don't cover", func() {
		v.env.RunAsync(func(ctx context.Context) (func(), error) {
			return v.reload, v.env.Owner.DeclineRecovery(ctx, p.Uncovered)
		},
			func(err error) { widgets.ShowError(v.window, "Cannot save your choice", err) })
	})
}

// copyRecoveryFile asks for a copy of the recovery file that Overview names.
func (v *mainWindow) copyRecoveryFile() {
	if v.facts.Protection != nil && v.facts.Protection.OnlyCopy != nil {
		backups.OpenCopyDialog(v.env, v.window, *v.facts.Protection.OnlyCopy)
	}
}

// acceptIdentity asks whether the relay keeps its changed identity key.
func (v *mainWindow) acceptIdentity() {
	const text = "You must pair every device again. The backups with the earlier key will expire, and then that key cannot be brought back."
	shell.Confirm(v.window, "Accept the new identity key?", text, "Accept new key", func() {
		v.env.RunAsync(func(ctx context.Context) (func(), error) {
			return v.reload, v.env.Owner.AcceptIdentity(ctx)
		},
			func(err error) { widgets.ShowError(v.window, "Cannot accept the key", err) })
	})
}
