package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"

	"hearth/app/internal/config"
	"hearth/app/internal/restore"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/input"
	"hearth/internal/bucket"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/store/archive"
)

// stoppedRepair repairs the identity key and the database, which needs a stopped relay.
type stoppedRepair struct {
	Verify
	folder               string
	request              admin.RepairRequest
	out                  io.Writer // discards the reports with --json
	bar                  *terminal.ProgressBar
	askedForRecoveryFile bool
}

// run makes both repairs, prints their reports and adds them to result. It returns the first failure.
func (s *stoppedRepair) run(ctx context.Context, result *repairResult) error {
	backups, places := restore.RepairSources(ctx, s.folder, s.request, func() []byte { return s.identities(ctx) })

	if s.RestoreIdentity {
		key, err := relay.RestoreIdentity(ctx, s.folder, backups)
		result.Identity = &key
		printErr := s.print(key.Report())
		if errors.Is(err, admin.ErrNoIdentityKey) {
			return cause.WithHint(err, searchAdvice(key.Unread))
		}
		if err := errors.Join(err, printErr); err != nil {
			return err
		}
	}

	shown := false
	accept := func(r admin.DatabaseRepair) bool {
		if s.missesFrom(r) {
			return false
		}
		if s.AcceptLoss || s.JSON {
			return s.AcceptLoss
		}

		shown = s.print(r.Report(describeStream)) == nil
		if !shown {
			return false
		}
		yes, _ := terminal.Confirm(ctx, "Repair the database with this loss?") // an error is a no
		return yes
	}

	request := admin.DatabaseRepairRequest{AcceptLoss: accept, Only: s.only(), Places: places, Progress: s.bar.ShowPercent}
	report, err := relay.RepairDatabase(ctx, s.folder, backups, request)
	s.bar.Clear()
	if errors.Is(err, admin.ErrNotFound) {
		return err
	}
	if !report.Intact {
		result.Database = &report
	}

	if err == nil || !shown {
		if err := s.print(report.Report(describeStream)); err != nil {
			return err
		}
	}
	return s.explain(report, err)
}

// missesFrom reports whether the repair could not read what --from names. That may be a typing
// error, and the intended backup may prevent the loss.
func (s *stoppedRepair) missesFrom(r admin.DatabaseRepair) bool {
	return s.From != "" && slices.ContainsFunc(r.Unread, func(b admin.UnreadBackup) bool {
		named := b.Name == s.From || b.Name == s.request.Bucket.URL
		return named && !cause.Has[*backup.DecryptError](b.Err)
	})
}

// identities returns the content of the recovery file. At a terminal, its first call asks for the file.
func (s *stoppedRepair) identities(ctx context.Context) []byte {
	for s.request.Identities == nil && !s.askedForRecoveryFile && !s.JSON {
		s.bar.Clear()
		answer, _ := terminal.Ask(ctx, "A backup is encrypted. Path of the recovery file, or Enter to skip: ")
		if answer == "" {
			break
		}

		path, err := input.Path(answer)
		if err == nil {
			s.request.Identities, err = restore.ReadKeys(path)
		}
		if err != nil {
			terminal.PrintError(os.Stderr, err)
		}
	}

	s.askedForRecoveryFile = true
	return s.request.Identities
}

func (s *stoppedRepair) print(report admin.Report) error {
	s.bar.Clear()
	if len(report) == 0 {
		return nil
	}

	t := terminal.NewTable(s.out)
	for _, line := range report {
		fmt.Fprintf(t, "%s\t%s\n", line.Label, terminal.Printable(line.Text))
	}
	fmt.Fprintln(t)
	return t.Flush()
}

// explain adds how to go on to the error of a repair of the database.
func (s *stoppedRepair) explain(r admin.DatabaseRepair, err error) error {
	var steps []string
	switch {
	case errors.Is(err, admin.ErrRepairLoses) && s.missesFrom(r):
		steps = []string{"the backup of --from is unreadable: " + fromAdvice}
	case errors.Is(err, admin.ErrRepairLoses):
		steps = []string{searchAdvice(r.Unread), "to repair with this loss, add --accept-loss"}
	case errors.Is(err, admin.ErrOtherStreams):
		steps = []string{searchAdvice(r.Unread), "to repair all streams, repeat the command without a stream's name"}
	case !errors.Is(err, admin.ErrRestoreOnly):
		return err
	}

	if r.BetterBackup != "" || len(steps) == 0 {
		steps = append(steps, "to restore a backup instead, run: "+s.restoreCommand(r.BetterBackup))
	}
	return cause.WithHint(fmt.Errorf("the database is not repaired: %w", err), strings.Join(steps, "\n        "))
}

// searchAdvice says how a repair can find more.
func searchAdvice(unread []admin.UnreadBackup) string {
	encrypted := slices.ContainsFunc(unread, func(b admin.UnreadBackup) bool { return cause.Has[*backup.DecryptError](b.Err) })
	newer := slices.ContainsFunc(unread, func(b admin.UnreadBackup) bool { return errors.Is(b.Err, archive.ErrNewer) })
	unreachable := slices.ContainsFunc(unread, func(b admin.UnreadBackup) bool { return !cause.Has[*archive.CorruptError](b.Err) })

	switch {
	case encrypted:
		return "to search the encrypted backups, pass their recovery file with --recovery-file"
	case newer:
		return "to search the backups of a newer version, update Hearth"
	case unreachable:
		return "connect the unreadable backups and repeat the command, or name another backup with --from"
	}
	return "to search another backup, add --from"
}

// restoreCommand returns the command that restores the backup at location, which may be empty.
func (s *stoppedRepair) restoreCommand(location string) string {
	r := computer.RestoreRequest{File: location}
	encrypted := strings.HasSuffix(location, ".age")
	switch {
	case location == "":
		r.File = "BACKUP"
		settings, _ := config.Load(config.ForFolder(s.folder)) // the placeholder stays
		plan := settings.BackupPlan()
		encrypted = plan.Recipient != ""
		if backup.Newest(plan.Folder) != "" {
			r.File = plan.Folder
		}
	case bucket.IsURL(location):
		r.Bucket = s.request.Bucket
		if r.Bucket.URL == "" {
			r.Bucket = restore.SavedBucket(s.folder)
		}
		r.Bucket.URL = location
	}

	if encrypted {
		r.RecoveryFile = recoveryFileWord
	}
	return restore.Service{GOOS: runtime.GOOS, Program: "hearth", Folder: s.folder}.Command(r) + " --force"
}
