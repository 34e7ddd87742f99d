package overview

import (
	"context"
	"errors"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/relay/console/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
)

// LoadProtection returns nil for a relay that does not report its protection.
func LoadProtection(ctx context.Context, c admin.Protector, q admin.ProtectionQuery) (*admin.Protection, error) {
	p, err := c.Protection(ctx, q)
	switch {
	case errors.Is(err, admin.ErrUnsupported) || errors.Is(err, console.ErrNotFound):
		return nil, nil //nolint:nilnil // an older relay is no failure
	case err != nil:
		return nil, err
	}
	return &p, nil
}

// backupIssues returns the issues about backups that no warning of the relay covers.
func (h Health) backupIssues() (list issues) {
	o := h.Overview
	toBackups := shell.Link{To: shell.ToBackups}
	if o.BackupFailed != "" {
		list.add(shell.Warning, "The last backup failed.", format.Sentence(o.BackupFailed), "Backups", toBackups)
	}

	p := h.Protection
	if p == nil {
		if h.HasData && o.BackedUp.IsZero() && !admin.WarnsOfBackups(o) { // a bucket may hold unlisted backups
			list.add(shell.Warning, "Your data has no backup.", "Make one now and choose a schedule, preferably with a folder on another disk.",
				"Set up backups", toBackups)
		}
		return list
	}

	switch {
	case !p.NeedsAttention(), p.State == admin.ProtectionKeyOnRelay:
	case p.State == admin.ProtectionNoBackup:
		list.add(shell.Warning, "Your data has no backup.", p.Advice, "Set up backups", toBackups)
	case p.State == admin.ProtectionInsideData, p.State == admin.ProtectionUnscheduled:
		list.add(shell.Warning, p.Summary, p.Advice, "Set up backups", toBackups)
	case p.Loss, p.State == admin.ProtectionKeyPending, !admin.WarnsOfBackups(o):
		list.add(shell.Warning, p.Summary, p.Advice, "Open Backups", toBackups)
	}

	if p.OnlyCopy != nil {
		list.add(shell.Warning, admin.OnlyCopySummary, render.Line(p.OnlyCopy.Risk(), format.MaxNoticeLen), "Keep a copy…", shell.Link{To: shell.CopyRecoveryFile})
	}
	if p.Gap != "" {
		list.add(shell.Warning, p.Gap, p.GapAdvice, "Open Backups", toBackups)
	}
	if len(p.Uncovered) > 0 {
		list = append(list, uncoveredIssue(*p))
	}
	return list
}

func uncoveredIssue(p admin.Protection) shell.Issue {
	const effect = "A backup brings such a folder back only with its passphrase. "
	issue := shell.Issue{
		Severity: shell.Warning, Title: p.UncoveredSummary(),
		Advice: effect + "To cover it, choose “Use the recovery file” in Folders, on a computer that has the folder.",
		Button: "Open Folders", Link: shell.Link{To: shell.ToSyncedFolders},
		OtherButton: "No, thanks…", OtherLink: shell.Link{To: shell.DeclineRecovery},
	}
	if !p.HasRecoveryKey {
		issue.Advice = effect + "Create a recovery file in Backups, then choose it on each other computer that has folders."
		issue.Button = "Open Backups"
		issue.Link.To = shell.ToBackups
	}
	return issue
}

// protectionColor is green only for data that survives its disk.
func protectionColor(p admin.Protection) fyne.ThemeColorName {
	switch p.State {
	case admin.ProtectionOK:
		return theme.ColorNameSuccess
	case admin.ProtectionEmpty, admin.ProtectionPending:
		return style.ColorMuted
	}
	return theme.ColorNameWarning
}
