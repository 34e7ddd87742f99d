package ui

import (
	"context"
	"time"

	"hearth/internal/admin"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/overview"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// recheckInterval is how often a visible Overview has the backups listed again. It lets their
// disk sleep in between.
const recheckInterval = time.Hour

// loadProtection reads whether the data is protected, and returns a function that displays it.
// Each visit to Overview starts a recheck.
func (v *mainWindow) loadProtection(ctx context.Context) (show func(), err error) {
	p, err := overview.LoadProtection(ctx, v.env.Console, admin.ProtectionQuery{})
	if err != nil {
		return func() { v.protection = nil }, nil //nolint:nilerr // an earlier result may no longer be true
	}

	interval := recheckInterval
	if p != nil && p.State == admin.ProtectionUnavailable {
		interval = time.Minute
	}

	return func() {
		v.protection = p
		switch {
		case p == nil || !v.shows(v.overview):
			v.rechecked = time.Time{}
		case time.Since(v.rechecked) >= interval:
			v.rechecked = time.Now()
			v.env.RunAsync(v.recheckBackups, func(error) {}) // the next load reports an unreachable relay
		}
	}, nil
}

// recheckBackups waits for the disk. The relay signals the result as a change.
func (v *mainWindow) recheckBackups(ctx context.Context) (func(), error) {
	_, err := v.env.Console.Protection(ctx, admin.ProtectionQuery{Recheck: true})
	return func() {}, err
}

// declineRecovery asks whether the uncovered folders that Overview names may stay uncovered.
func (v *mainWindow) declineRecovery() {
	if v.protection == nil {
		return
	}

	p := *v.protection
	text := p.UncoveredSummary() + " If you forget the passphrase of such a folder and lose its computers, no backup can bring it back. " +
		"Hearth will stop reminding you, except of new folders."
	shell.Confirm(v.window, "Rely on passphrases?", text, "Don't cover", func() {
		v.env.RunAsync(func(ctx context.Context) (func(), error) {
			return v.reload, v.env.Console.DeclineRecovery(ctx, p.Uncovered)
		},
			func(err error) { widgets.ShowError(v.window, "Cannot save your choice", err) })
	})
}

// copyRecoveryFile asks for a copy of the recovery file that Overview names.
func (v *mainWindow) copyRecoveryFile() {
	if v.protection != nil && v.protection.OnlyCopy != nil {
		backups.OpenCopyDialog(v.env, v.window, *v.protection.OnlyCopy)
	}
}
