package backupcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/restore"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/base/wording"
	"hearth/internal/bucket"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
)

var errInterrupted = errors.New("interrupted; repeat the command to continue")

// Restore is the restore command.
type Restore struct {
	config.FolderFlag
	File *string `arg:"" optional:"" name:"source" help:"Backup, backup folder or s3://BUCKET/PREFIX[/NAME] (default: the places that the recovery file names)." type:"path"`
	bucketFlags
	readFlags
	RecoveryFile string `aliases:"identity" help:"Recovery file. It decrypts the backup, opens the folders that it covers, and names where the backups are. Also named --identity." placeholder:"FILE" type:"path"`
	Force        bool   `help:"Restore even if the current data has entries that the backup lacks, or blobs or packs of the backup are missing or damaged. The current data is moved aside."`
	List         bool   `help:"Only list the backups in the source's place, newest first."`
}

// Help returns the detailed help text.
func (Restore) Help() string {
	return `Verifies a backup and restores it. The relay must be stopped. A backup folder or a bucket means its newest backup. A bucket's key comes from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Existing data is never removed: it is moved to before-restore-TIME in the data folder, which also works as a source.

--list, --dry-run and --to restore nothing, so they also work beside a running relay. --dry-run checks the whole backup. --to writes the current files of each synced folder into a directory, and replaces no file.

The exit code of --dry-run is 1 if anything is damaged or missing, or if the relay backs up to a place that the recovery file lacks. The exit code of --to is 1 if it leaves out a file or a folder.

Output: each stream is listed with one of these results.

  same       unchanged; readers are unaffected
  forward    the backup has more entries; readers are unaffected
  new        did not exist before
  back       ends earlier; devices past that point must send their later entries again
  diverged   history differs; devices must send the lost entries again
  replaced   another stream has this name now; devices must send their entries again
  gone       not in the backup; devices must send their entries again

Examples:

  hearth restore --recovery-file key.txt
  hearth restore --recovery-file key.txt --list
  hearth restore /mnt/nas/hearth/hearth-20261130T081500Z.backup
  hearth restore --recovery-file key.txt --endpoint https://s3.example.com s3://my-bucket/hearth
  hearth restore --recovery-file key.txt /mnt/nas/hearth --dry-run
  hearth restore --recovery-file key.txt --to ~/Rescued --stream Notes --path Letters/tax.odt`
}

// Validate refuses flags that do not go together.
func (c Restore) Validate() error {
	switch {
	case c.File == nil && c.RecoveryFile == "":
		return errors.New("name a backup, a backup folder or a bucket, or pass the recovery file with --recovery-file")
	case c.File != nil && *c.File == "": // an unset shell variable must not choose another backup
		return errors.New("the backup's path is empty")
	case c.List && (c.Force || c.readOnly()):
		return errors.New("--list does not go with --force, --dry-run or --to")
	case c.Force && c.readOnly():
		return errors.New("--force does not apply to --dry-run and --to, which replace nothing")
	}
	return c.validate()
}

// Run restores or reads a backup.
func (c Restore) Run(ctx context.Context, out io.Writer) error {
	err := c.run(ctx, out)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) && !c.DryRun { // a dry run starts over
		return errInterrupted
	}
	return err
}

func (c Restore) run(ctx context.Context, out io.Writer) error {
	folder, err := c.Path()
	if err != nil {
		return err
	}

	request, err := c.request(folder)
	if err != nil {
		return err
	}

	if !c.readOnly() && !c.List {
		err := RefuseIfLinked(ctx, folder, func(s restore.Service) string { return s.Command(request) })
		if err != nil {
			return err
		}
		if err := server.PrepareFolder(ctx, c.FolderFlag); err != nil {
			return err
		}
		noteReplacedData(folder)
	}

	bar := terminal.NewProgressBar(os.Stderr)
	ctx = warnOfOutages(ctx, bar)
	source, err := c.locateBackup(ctx, folder, request)
	if err != nil {
		return err
	}

	if c.List {
		return printBackups(out, source.WithList(ctx, folder))
	}

	c.printPassedOver(folder, source)
	if c.readOnly() {
		err = c.read(ctx, out, folder, source, bar)
	} else {
		err = c.restore(ctx, out, folder, source, bar)
	}
	return c.explainSource(ctx, folder, source, err)
}

func (c Restore) restore(ctx context.Context, out io.Writer, folder string, source restore.Source, bar *terminal.ProgressBar) error {
	if err := c.checkOmitted(ctx, folder, source); err != nil {
		return err
	}

	// The progress counts several passes over the data, so the bar shows no bytes.
	result, err := restore.Run(ctx, folder, source, restore.Options{Force: c.Force, Progress: bar.ShowPercent})
	bar.Clear()
	if err != nil {
		return c.explainError(out, folder, err)
	}

	if err := c.printRestored(out, folder, source, result); err != nil {
		return err
	}
	if result.Unreadable { // each stream would pass for new, and its readers for unaffected
		fmt.Fprintln(out, "The old data could not be compared with the backup. Changes after the backup are missing, and devices may have the only copy.")
	} else if err := printStreamChanges(out, result.Streams); err != nil {
		return err
	}

	if result.DamagedFile || len(result.LackingBlobs)+len(result.LostStreams) > 0 {
		c.offerAlternative(ctx, folder, source)
	}
	return nil
}

// printRestored prints what a restore has done, and its consequences. It adds the two steps that
// the window takes by itself: ending a link, and joining the folders.
func (c Restore) printRestored(out io.Writer, folder string, source restore.Source, result restore.Result) error {
	name := source.Location()
	if c.File != nil {
		name = filepath.Base(name)
	}

	command := func(args string) string { return escape.TerminalText(config.Command(folder, args)) }
	t := terminal.NewTable(out)
	fmt.Fprintf(t, "restored\t%s, created %s\n", terminal.Printable(cmp.Or(result.URL, name)), terminal.FormatTime(result.Made))
	fmt.Fprintf(t, "to\t%s\n", folder)
	if newer := result.Summary.Newer; newer.Count > 0 {
		fmt.Fprintf(t, "newer backups\t%d in the same place, the newest created %s\n", newer.Count, terminal.FormatTime(newer.Newest))
	}

	switch {
	case result.Summary.OnlySettingsAside:
		fmt.Fprintf(t, "old settings\tmoved to %s\n", result.Aside)
	case result.Aside != "":
		fmt.Fprintf(t, "old data\tmoved to %s\n", result.Aside)
	}

	switch {
	case result.ID == "":
		fmt.Fprintln(t, "relay\tgets a new identity key and ID on its next start, because the backup has none; only encrypted backups can hold one")
	case result.ID != result.OldID:
		fmt.Fprintf(t, "relay\tID %s restored\n", result.ID)
	}

	if config.HasLink(folder) {
		fmt.Fprintln(t, "link\tThis computer is still linked. If that relay is lost, end the link before you start Hearth:", command("link --disconnect"))
		if result.ID == "" && foldersync.HasStates(folder) { // only a relay's ID can lead its folders here
			fmt.Fprintln(t, "folders\tStart the relay, and sync each folder once with:", command("sync DIR --relay local"))
		}
	}

	printConsequences(t, folder, result.Summary)

	isNewRecovery := func(s relay.RestoredStream) bool { return s.Name == admin.RecoveryStream && s.Fate == relay.FateNew }
	if slices.ContainsFunc(result.Streams, isNewRecovery) {
		file := config.Quote(cmp.Or(c.reusableRecoveryFile(), recoveryFileWord))
		fmt.Fprintln(t, "folders\tStart the relay, and join each folder with:", command("sync DIR --recovery-file "+file))
	}
	return t.Flush()
}

// printConsequences writes a row for each consequence, and for its command.
func printConsequences(table io.Writer, folder string, s computer.RestoreSummary) {
	listAll := func(names []string, _ int) string { return wording.ListFunc(names, len(names), escape.Quote) }
	for _, consequence := range s.Consequences(listAll) {
		fmt.Fprintf(table, "%s\t%s\n", consequence.Label, terminal.Printable(consequence.Text))
		if consequence.Command != "" {
			fmt.Fprintln(table, "\tCommand:", escape.TerminalText(config.Command(folder, consequence.Command)))
		}
	}
}

// request returns what the arguments select.
func (c Restore) request(folder string) (r computer.RestoreRequest, err error) {
	r.RecoveryFile = c.RecoveryFile
	switch {
	case c.File == nil: // the recovery file has the address
		key := bucket.Config{}.OrEnvironment()
		r.Bucket = admin.Bucket(bucket.Config{Endpoint: c.Endpoint, Region: c.Region}.WithKey(key))
	case bucket.IsURL(*c.File):
		r.Bucket, err = c.resolve(*c.File, restore.SavedBucket(folder))
	default:
		r.File = *c.File
		err = c.check(r.File)
	}
	return r, err
}

func describeStream(ref admin.StreamRef) string { return terminal.Printable(restore.StreamName(ref)) }

// explainError adds a hint to err. If the data is newer than the backup, it also lists
// the streams.
func (c Restore) explainError(out io.Writer, folder string, err error) error {
	if newer, ok := errors.AsType[*relay.NewerError](err); ok {
		t := terminal.NewTable(out)
		printConsequences(t, folder, restore.Describe(relay.Restored{Streams: newer.Streams, Ahead: newer.Ahead}).RestoreSummary)
		if err := t.Flush(); err != nil {
			return err
		}

		if err := printStreamChanges(out, newer.Streams); err != nil {
			return err
		}
		return cause.WithHint(err, "use --force to move the current data aside and restore, or choose another folder with --data")
	}
	if incomplete, ok := errors.AsType[*relay.IncompleteError](err); ok {
		if err := printStreamChanges(out, incomplete.Streams); err != nil {
			return err
		}

		effect := "keeps the damaged blobs, marked as corrupt"
		if len(incomplete.LostStreams) > 0 {
			effect = "leaves those streams out"
		}
		return cause.WithHint(err, "copy the whole backup folder, choose another backup, or use --force, which restores everything else and "+effect)
	}
	return attach.AlreadyRunning(folder, c.explainKey(err))
}

// explainKey adds a hint if err means that the backup needs another recovery file.
func (c Restore) explainKey(err error) error {
	locked, ok := errors.AsType[*backup.DecryptError](err)
	switch {
	case !ok:
		return err
	case c.RecoveryFile == "":
		return cause.WithHint(err, "pass the recovery file with --recovery-file")
	case locked.Err == nil:
		return fmt.Errorf("%s: %w: it is empty", c.RecoveryFile, backup.ErrKeyFile)
	}
	return cause.WithHint(err, "pass that file instead of "+c.RecoveryFile)
}

// printStreamChanges lists how the restore affects each stream.
func printStreamChanges(out io.Writer, streams []relay.RestoredStream) error {
	if len(streams) == 0 {
		return nil
	}
	t := terminal.NewTable(out)
	fmt.Fprintln(t, "STREAM\tBEFORE\tAFTER\tRESULT\tREADERS")
	for _, s := range streams {
		readers := "unaffected"
		if s.Fate.Noticed() {
			readers = "affected"
		}
		fmt.Fprintf(t, "%s\t%d\t%d\t%s\t%s\n", describeStream(s.StreamRef), s.Before, s.Head, s.Fate, readers)
	}
	return t.Flush()
}
