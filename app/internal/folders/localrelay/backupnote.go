package localrelay

import (
	"context"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

const (
	onlyCopy    = "Unless another computer keeps them, the relay may have the only copy."
	scheduleOne = `No backup to another disk or a bucket is scheduled: set one up under Backups or with "hearth backup" on the relay's computer.`
	askTheOwner = "This computer cannot start a backup: back up on the relay's computer once the folder has synced, or wait for the next backup."
	takeOver    = `If that copy is out of use, choose "Take over" under Backups or run "hearth takeover", and back up.`
	checkTheirs = `See "hearth status" or the window on the relay's computer.`
)

// DescribeBackup says in sentences whether a backup has the files that leaving dirs off would delete.
// It reports whether one has, or [EnsureBackup] would make one. relayData is the data folder of this
// computer's relay or link. It needs no key, and works during a sync.
func DescribeBackup(ctx context.Context, o foldersync.Options, relayData string, dirs []string) (text string, protected bool, err error) {
	e, err := foldersync.FindExtent(ctx, o.Data, o.Dir, dirs)
	if err != nil {
		return "", false, err
	}
	if e.Position == 0 && !e.Unsent {
		return "There are no files to back up.", true, nil
	}

	b := openBackups(ctx, o, relayData, e.Stream)
	defer b.close()

	b.recheck(ctx)
	switch obstacle := b.obstacle(); {
	case b.has(e):
		return b.describeHeld(), true, nil
	case obstacle != "":
		return b.describeRisk(e, obstacle), false, ctx.Err()
	}
	return b.describeLack(e) + " Hearth backs up the relay before it deletes them." + b.recoveryWarning(), true, nil
}

// EnsureBackup backs up the relay unless a backup has e, and says in sentences which
// backup has it. progress receives bytes. The error is an [*computer.NoBackupError] or that of ctx.
func EnsureBackup(ctx context.Context, o foldersync.Options, relayData string, e foldersync.Extent, progress func(done, total uint64)) (string, error) {
	b := openBackups(ctx, o, relayData, e.Stream)
	defer b.close()

	b.recheck(ctx)
	obstacle := b.obstacle()
	if !b.has(e) && obstacle == "" {
		if err := b.backUp(ctx, e, progress); err != nil {
			obstacle = "The backup failed: " + endSentence(err)
		}
	}

	switch {
	case ctx.Err() != nil:
		return "", ctx.Err()
	case b.has(e):
		return b.describeHeld(), nil
	}
	return "", &computer.NoBackupError{Text: b.describeRisk(e, obstacle)}
}

// BackUpMove makes the relay's backups due after folder has moved, and says in sentences whether it could.
func BackUpMove(ctx context.Context, o foldersync.Options, relayData string, folder *foldersync.Folder) string {
	const lack = "Backups from before the move have the folder only under its old passphrase. "
	folder.Wrap(ctx) // or the recovery file would not open the folder in this backup

	b := openBackups(ctx, o, relayData, folder.Stream())
	defer b.close()

	b.read(ctx)
	if obstacle := b.obstacle(); obstacle != "" {
		return lack + obstacle
	}
	if err := b.owner.RequestBackup(ctx); err != nil {
		return lack + "Back up now, because Hearth could not start a backup: " + endSentence(err)
	}
	return lack + "The relay's next backup is due now."
}

// obstacle says in sentences why this computer cannot start a backup, or returns "".
func (b *backups) obstacle() string {
	switch {
	case b.mismatch != nil:
		return "Hearth cannot check the backups: " + endSentence(b.mismatch)
	case !b.reported:
		return "The relay does not tell. " + checkTheirs
	case !b.report.FolderPlan && !b.report.BucketPlan:
		return scheduleOne
	case b.owner == nil:
		return askTheOwner
	case len(b.destinations()) == 0:
		return "Backups are paused, because another copy of this relay owns them. " + takeOver
	}
	return ""
}

func (b *backups) describeHeld() string {
	text := "The backup of " + b.made() + " has these files."
	if b.report.SameDisk {
		text += " It is on the same disk as the relay's data, so you would lose the data and the backup if that disk failed."
	}
	return text + b.recoveryWarning()
}

// recoveryWarning returns sentences to append if the relay's disk has the only key to its backups.
func (b *backups) recoveryWarning() string {
	if b.onlyRecoveryFile == nil {
		return ""
	}
	return " " + admin.OnlyCopySummary + " " + b.onlyRecoveryFile.Risk()
}

func (b *backups) describeLack(e foldersync.Extent) string {
	uncertain := !e.Unsent && (b.report.Uncertain || !b.reported)
	switch {
	case uncertain && b.report.Made == 0:
		return "It is not certain that a backup has these files."
	case uncertain:
		return "It is not certain that the backup of " + b.made() + " has these files."
	case b.report.Made == 0 && b.reported && !b.report.Uncertain:
		return "No backup has these files."
	case b.report.Made == 0:
		return "No backup has the newest of these files."
	}
	return "The backup of " + b.made() + " lacks some or all of these files."
}

func (b *backups) describeRisk(e foldersync.Extent, obstacle string) string {
	return b.describeLack(e) + " " + onlyCopy + " " + obstacle
}

func (b *backups) made() string { return terminal.FormatTime(time.UnixMilli(b.report.Made)) }

func endSentence(err error) string { return wording.WithPeriod(cause.Text(err)) }
