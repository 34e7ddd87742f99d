package backupcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"
	"golang.org/x/time/rate"

	"hearth/app/internal/restore"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/bucket"
	"hearth/relay/access"
	"hearth/relay/admin/computer"
)

// recoveryFileWord stands for the recovery file in a suggested command.
const recoveryFileWord = "RECOVERY_FILE"

// locateBackup is like [restore.Locate], and warns of the places and backups that it passes over.
// After the backups have moved, only --list and --dry-run work without a source.
func (c Restore) locateBackup(ctx context.Context, folder string, request computer.RestoreRequest) (restore.Source, error) {
	const setKey = "set the bucket's key in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
	source, err := restore.Locate(ctx, folder, request)
	if errors.Is(err, computer.ErrNoBucketKey) {
		return source, cause.WithHint(err, setKey)
	}
	if err != nil {
		return source, err
	}

	if err := source.CheckPlace(); err != nil && !c.List && !c.DryRun {
		fmt.Fprintf(os.Stderr, "The newest backup in the recovery file's places was created %s. To use it anyway:\n    %s\n",
			terminal.FormatTime(source.Made()), terminal.Printable(c.commandFor(folder, source.Request)))
		return source, err
	}

	shown := source
	if source.LacksKey {
		shown.Unreachable = nil
		for _, note := range source.Unreachable {
			shown.Unreachable = append(shown.Unreachable, note+"; "+setKey)
		}
	}
	for _, note := range shown.Notes() {
		terminal.PrintWarning(os.Stderr, "there may be a newer backup: "+note)
	}
	return source, nil
}

// warnOfOutages returns a context that says once a minute why the command waits for a bucket.
func warnOfOutages(ctx context.Context, bar *terminal.ProgressBar) context.Context {
	sometimes := rate.Sometimes{Interval: time.Minute}
	return bucket.OnOutage(ctx, func(err error) {
		sometimes.Do(func() {
			bar.Clear()
			terminal.PrintWarning(os.Stderr, cause.Text(err)+"; retrying for some minutes")
		})
	})
}

// explainSource adds what to do if err lies with the backup or its place.
func (c Restore) explainSource(ctx context.Context, folder string, source restore.Source, err error) error {
	if errors.Is(err, bucket.ErrUnreachable) && !c.DryRun {
		err = cause.WithHint(err, "repeat the command when the bucket is back; it keeps what it has downloaded, and resumes")
	}

	if restore.IsDamage(err) {
		c.offerAlternative(ctx, folder, source)
	} else if older, found := source.NewestOpenable(ctx, folder, err); found {
		fmt.Fprintf(os.Stderr, "The newest backup that this recovery file opens was created %s. To use it:\n    %s\n",
			terminal.FormatTime(older.Made), terminal.Printable(c.commandFor(folder, older.Request)))
	} else if source.OtherMayHelp(err) {
		other := source.Other
		fmt.Fprintf(os.Stderr, "The recovery file's other place has a backup too, created %s. To use it:\n    %s\n",
			terminal.FormatTime(other.Made()), terminal.Printable(c.commandFor(folder, other.Request)))
	}
	return err
}

// offerAlternative prints the command for the best other backup, and reports whether there is one.
func (c Restore) offerAlternative(ctx context.Context, folder string, source restore.Source) bool {
	var searched bool
	best := source.Alternative(ctx, folder, func() {
		searched = true
		fmt.Fprintf(os.Stderr, "%s is damaged or incomplete. Looking for a better backup.\n", terminal.Printable(source.Location()))
	})
	if best == nil && searched && ctx.Err() == nil {
		fmt.Fprintln(os.Stderr, "No better backup was found.")
	}
	if best == nil {
		return false
	}

	details := english.Plural(int(best.Entries), "entry", "entries")
	if best.Flaw != "" {
		details += "; " + best.Flaw
	}
	fmt.Fprintf(os.Stderr, "The best other backup was created %s (%s). To use it:\n    %s\n",
		terminal.FormatTime(best.Made), details, terminal.Printable(c.commandFor(folder, best.Request)))
	return true
}

// checkOmitted leaves the choice to the owner if the newest backup omits a stream that another backup has.
func (c Restore) checkOmitted(ctx context.Context, folder string, source restore.Source) error {
	omitted := source.Omitted(ctx, folder)
	if len(omitted) == 0 {
		return nil
	}

	offered := c.offerAlternative(ctx, folder, source)
	if !offered || source.Named() {
		return ctx.Err()
	}

	fmt.Fprintf(os.Stderr, "To use the newest backup anyway, which has the later changes of the other streams:\n    %s\n", terminal.Printable(c.commandFor(folder, source.Request)))
	return fmt.Errorf("nothing was restored: the newest backup omits the corrupt data of %q; run one of the commands above", omitted)
}

// printPassedOver names the backup that stands in for a damaged newer backup.
func (c Restore) printPassedOver(folder string, source restore.Source) {
	if damaged, found := source.PassedOver(); found {
		fmt.Fprintf(os.Stderr, "Using %s instead. To try the damaged backup:\n    %s\n",
			terminal.Printable(source.Location()), terminal.Printable(c.commandFor(folder, damaged.Request)))
	}
}

// printBackups lists the backups in the places of a source.
func printBackups(out io.Writer, source restore.Source) error {
	choices := source.Choices()
	if source.Other != nil {
		choices = append(choices, source.Other.Choices()...)
	}
	if len(choices) == 0 {
		return fmt.Errorf("cannot list the backups beside %s: name a backup folder or a bucket", source.Location())
	}

	t := terminal.NewTable(out)
	fmt.Fprintln(t, "CREATED\tENTRIES\tBACKUP")
	for _, c := range choices {
		entries := fmt.Sprint(c.Entries)
		name := terminal.Printable(cmp.Or(c.Request.Bucket.URL, c.Request.File))
		if c.Flaw != "" {
			name += "  (" + c.Flaw + ")"
		}
		if c.Flaw != "" && c.Entries == 0 {
			entries = "-"
		}
		fmt.Fprintf(t, "%s\t%s\t%s\n", terminal.FormatTime(c.Made), entries, name)
	}
	return t.Flush()
}

// commandFor returns this command for another backup, without --force.
func (c Restore) commandFor(folder string, r computer.RestoreRequest) string {
	r.RecoveryFile = c.reusableRecoveryFile()
	command := restore.Service{GOOS: runtime.GOOS, Program: "hearth", Folder: folder}.Command(r)
	add := func(flag, value string) { command += " " + flag + " " + escape.ShellWord(runtime.GOOS, value) }

	if c.DryRun {
		command += " --dry-run"
	}
	if c.To != nil {
		add("--to", *c.To)
	}
	if c.Stream != nil {
		add("--stream", *c.Stream)
	}
	if c.Space != access.DefaultSpace {
		add("--space", c.Space)
	}
	for _, path := range c.Paths {
		add("--path", path)
	}
	if c.PassphraseFile != "" {
		add("--passphrase-file", c.PassphraseFile)
	}
	return command
}

// reusableRecoveryFile returns the recovery file's path for a later command, or a placeholder for a pipe.
func (c Restore) reusableRecoveryFile() string {
	if strings.HasPrefix(c.RecoveryFile, "/dev/fd/") || strings.HasPrefix(c.RecoveryFile, "/proc/self/") || c.RecoveryFile == "/dev/stdin" {
		return recoveryFileWord
	}
	return c.RecoveryFile
}
