package problem

import (
	"strings"

	"hearth/internal/admin"
	"hearth/internal/cause"
	"hearth/relay/console"
	"hearth/relay/console/render"
)

func (l *List) addBackups(f Facts) {
	const noBackup = "Your data has no backup."
	if f.Overview.BackupFailed != "" {
		l.add(BackupFailed, "", sentence(strings.TrimPrefix(f.Overview.BackupFailed, cause.BackupFailed)))
	}
	explained := l.Has(BackupFailed, console.WarningOffsiteFailed, console.WarningBackupOverdue, console.WarningTakeover, DatabaseFailing)

	p := f.Protection
	if p == nil {
		if f.HasData && f.Overview.BackedUp.IsZero() && !explained { // a bucket may hold unlisted backups
			l.add(NoBackup, noBackup, "")
		}
		return
	}

	switch {
	case !p.NeedsAttention(), p.State == admin.ProtectionKeyOnRelay:
	case p.State == admin.ProtectionNoBackup:
		l.add(NoBackup, noBackup, "")
	case p.State == admin.ProtectionInsideData, p.State == admin.ProtectionUnscheduled:
		l.add(Unscheduled, p.Summary, p.Advice)
	case p.Loss, p.State == admin.ProtectionKeyPending, !explained:
		l.add(Unprotected, p.Summary, p.Advice)
	}
	if p.Gap != "" {
		l.add(Unprotected, p.Gap, p.GapAdvice)
	}
	if p.OnlyCopy != nil {
		only := l.add(RecoveryOnRelay, admin.OnlyCopySummary, render.Line(p.OnlyCopy.Risk(), maxTextLen))
		only.Hint = "Then run hearth recovery confirm."
	}
	if len(p.Uncovered) > 0 {
		uncovered := l.add(Uncovered, p.UncoveredSummary(), "")
		uncovered.Hint = "Run hearth recovery add FILE on a computer that has the folder."
		if !p.HasRecoveryKey {
			uncovered.Hint = "Run hearth recovery create FILE, then hearth recovery add FILE on each other computer that has folders."
		}
		uncovered.Hint += " To rely on the passphrase, run hearth recovery decline."
	}
}
