package problem

import (
	"hearth/relay/admin"
	"hearth/relay/admin/render"
)

func (l *List) addBackups(f Facts) {
	if f.Overview.BackupFailed != "" {
		l.add(BackupFailed, "", sentence(f.Overview.BackupFailed)).Cause = f.Overview.BackupFailedCause
	}
	explained := l.Has(BackupFailed, OffsiteFailed, BackupOverdue, Takeover, DatabaseFailing)

	p := f.Protection
	if p == nil {
		return
	}

	switch {
	case !p.NeedsAttention(), p.OnlyAbsent(), p.State == admin.ProtectionKeyOnRelay:
	case p.State == admin.ProtectionNoBackup:
		l.add(NoBackup, "Your data has no backup.", "")
	case p.State == admin.ProtectionInsideData, p.State == admin.ProtectionInMemory, p.State == admin.ProtectionUnscheduled:
		l.add(Unscheduled, p.Summary, p.Advice).IsProtection = true
	case p.State == admin.ProtectionSameDisk:
		l.add(SameDisk, p.Summary, "").IsProtection = true
	case p.Loss, p.State == admin.ProtectionKeyPending, !explained:
		unprotected := l.add(Unprotected, p.Summary, p.Advice)
		unprotected.IsProtection = true
		unprotected.Cause = p.Cause
	}
	if p.AbsentDisk != nil {
		l.addAbsentDisk(*p.AbsentDisk)
	}
	if p.Gap != "" {
		l.add(Unprotected, p.Gap, p.GapAdvice)
	}
	if p.OnlyCopy != nil {
		only := l.add(RecoveryOnRelay, admin.OnlyCopySummary, render.Line(p.OnlyCopy.Risk(), maxTextLen))
		only.Hint = "Then run hearth recovery confirm."
	}
	if len(p.Uncovered) > 0 && (p.HasRecoveryKey || !l.Has(NoBackup)) { // setting up backups comes first
		uncovered := l.add(Uncovered, p.UncoveredSummary(), "")
		uncovered.Hint = "Run hearth recovery add FILE on a computer that has the folder."
		if !p.HasRecoveryKey {
			uncovered.Hint = "Run hearth recovery create FILE, then hearth recovery add FILE on each other computer that has folders."
		}
		uncovered.Hint += " To rely on the passphrase, run hearth recovery decline."
	}
}

func (l *List) addAbsentDisk(d admin.AbsentDisk) {
	if d.Due {
		l.add(BackupDiskDue, "A backup is due, but the disk or share with "+d.Folder+" is not connected.", "")
		return
	}

	next := d.NextBackup.Local().Format("Monday, 2006-01-02, at 15:04")
	l.add(BackupDiskAway, "The disk or share with "+d.Folder+" is not connected.", "Its last backup was complete. Connect it for the next backup on "+next+".")
}
