package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/restore"
	"hearth/app/internal/runas"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/wording"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

// maxListedFiles limits the lost files that a check lists for each folder.
const maxListedFiles = 20

// rereadAdvice is what to do about damage that the relay has not learned of.
const rereadAdvice = `if the relay still has the data, run "hearth backup --reread" there, with this folder or bucket. It replaces damaged copies. Then check again`

var (
	errFilesLeftOut = errors.New("some files were not written")
	errNewerDamaged = errors.New("a newer backup is damaged")
	errCopyDamaged  = errors.New("a copy of a pack is damaged") // no other backup would be better
	errFileOutdated = errors.New("the recovery file is outdated")
)

// readFlags are the flags of "hearth restore" that read a backup without restoring it.
type readFlags struct {
	DryRun         bool     `help:"Only verify the backup and the recovery file, and list the folders."`
	To             *string  `help:"Only write the files of the backup's folders into this directory." placeholder:"DIR" type:"path"`
	Stream         *string  `help:"With --to: only the folder of this name or stream, into DIR itself." placeholder:"NAME"`
	Space          string   `help:"Space of --stream." default:"default" placeholder:"SPACE"`
	Paths          []string `help:"With --to: only this file or directory within a folder; repeatable." name:"path" sep:"none" placeholder:"PATH"`
	PassphraseFile string   `help:"File whose first line is the passphrase of folders that the recovery file does not cover." placeholder:"FILE" type:"path"`
}

// readOnly reports whether the command leaves the data folder alone.
func (f readFlags) readOnly() bool { return f.DryRun || f.To != nil }

func (f readFlags) validate() error {
	switch {
	case f.DryRun && f.To != nil:
		return errors.New("use either --dry-run or --to")
	case f.To != nil && *f.To == "", f.Stream != nil && *f.Stream == "":
		return errors.New("--to and --stream must not be empty")
	case f.To == nil && (f.Stream != nil || len(f.Paths) > 0):
		return errors.New("--stream and --path need --to")
	case f.Stream == nil && f.Space != access.DefaultSpace:
		return errors.New("--space needs --stream")
	case !f.readOnly() && f.PassphraseFile != "":
		return errors.New("--passphrase-file needs --to or --dry-run")
	}
	return nil
}

// read checks a backup or writes its files.
func (c Restore) read(ctx context.Context, out io.Writer, folder string, source restore.Source, bar *terminal.ProgressBar) (err error) {
	var passphrase string
	if c.PassphraseFile != "" {
		if passphrase, err = terminal.ReadSecret(c.PassphraseFile); err != nil {
			return err
		}
	}

	job, err := restore.Open(folder, source, bar.Show)
	if err != nil {
		return err
	}

	// This step does not use the data folder, and the files belong to the user.
	var result checkResult
	var extraction computer.Extraction
	err = runas.Caller(func() (err error) {
		b, err := restore.OpenBackup(ctx, source, job)
		bar.Clear()
		if err != nil {
			return c.explainKey(err)
		}
		defer func() {
			if err := b.Close(); err != nil {
				terminal.PrintWarning(os.Stderr, "cannot remove the temporary data: "+cause.Text(err))
			}
		}()

		if c.To != nil {
			extraction, err = c.extract(ctx, b, passphrase, bar)
			return finishExtraction(ctx, out, b.Describe(), extraction, err)
		}
		result, err = checkBackup(ctx, b, passphrase, bar)
		return err
	})
	if extraction.FoundDamage() {
		source.ReportExtraction(ctx, folder, &extraction)
		return withDamageAdvice(err, extraction.Replacing)
	}
	if err != nil || c.To != nil {
		return source.ReportFailure(ctx, folder, err)
	}

	source.ReportCheck(ctx, folder, &result.contents)
	if err := c.printCheck(out, result.contents, result.lacksBlobFolder); err != nil {
		return err
	}
	return result.passphraseErr
}

// checkResult is what --dry-run has found.
type checkResult struct {
	contents        computer.BackupContents
	lacksBlobFolder bool
	passphraseErr   error
}

// checkBackup verifies a backup, even if the passphrase is wrong.
func checkBackup(ctx context.Context, b *restore.Backup, passphrase string, bar *terminal.ProgressBar) (r checkResult, err error) {
	_, r.passphraseErr = b.List(ctx, passphrase)
	switch {
	case errors.Is(r.passphraseErr, computer.ErrFolderLocked): // the check may take hours
		terminal.PrintWarning(os.Stderr, cause.Text(r.passphraseErr)+"; checking the backup without it")
	case r.passphraseErr != nil:
		return r, r.passphraseErr
	}

	r.lacksBlobFolder = b.LacksBlobFolder()
	r.contents, err = b.Check(ctx, bar.Show)
	bar.Clear()
	return r, err
}

func (c Restore) extract(ctx context.Context, b *restore.Backup, passphrase string, bar *terminal.ProgressBar) (computer.Extraction, error) {
	s := computer.BackupSelection{Passphrase: passphrase}
	if c.Stream != nil {
		s.Stream = admin.StreamRef{Space: c.Space, Name: *c.Stream}
	}
	for _, path := range c.Paths {
		s.Paths = append(s.Paths, filepath.ToSlash(path))
	}

	e, err := b.Extract(ctx, s, *c.To, bar.Show)
	if errors.Is(err, computer.ErrFolderLocked) && passphrase == "" {
		locked := err
		s.Passphrase, err = terminal.AskSecret(ctx, "Passphrase: ")
		if errors.Is(err, terminal.ErrNoTerminal) {
			return e, cause.WithHint(locked, "pass it with --passphrase-file, or a recovery file that covers the folder with --recovery-file")
		}
		if err != nil {
			return e, err
		}
		e, err = b.Extract(ctx, s, *c.To, bar.Show)
	}
	bar.Clear()
	return e, err
}

// finishExtraction prints the results of extract, and returns the command's error.
func finishExtraction(ctx context.Context, out io.Writer, c computer.BackupContents, e computer.Extraction, err error) error {
	if err != nil && len(e.Folders)+len(e.Locked) == 0 {
		return err
	}

	printErr := printExtraction(out, c, e)
	switch {
	case ctx.Err() != nil && err != nil:
		return errInterrupted
	case err != nil && slices.ContainsFunc(e.Folders, func(f computer.ExtractedFolder) bool { return f.Written+f.Present > 0 }):
		return cause.WithHint(err, "the files that were written stay; repeat the command to continue")
	case err != nil:
		return err
	case len(e.Omitted) > 0 || slices.ContainsFunc(e.Folders, func(f computer.ExtractedFolder) bool { return f.Damaged }):
		return fmt.Errorf("%w: %w", errFilesLeftOut, restore.ErrDamaged)
	case printErr == nil && !e.Complete():
		return errFilesLeftOut
	}
	return printErr
}

// withDamageAdvice adds advice to an error about damage. If err is nil or another error, it prints a warning.
func withDamageAdvice(err error, replacing bool) error {
	advice := rereadAdvice
	if replacing {
		advice = computer.ExtractionAdvice
	}
	if errors.Is(err, restore.ErrDamaged) {
		return cause.WithHint(err, advice)
	}

	terminal.PrintWarning(os.Stderr, "the written files are intact, but the backup is damaged. "+wording.Sentence(advice))
	return err
}

// printSource starts a table with the backup that was read.
func printSource(t io.Writer, c computer.BackupContents) {
	fmt.Fprintf(t, "backup\t%s, created %s\n", terminal.Printable(c.Source), terminal.FormatTime(c.Made))
}

func printExtraction(out io.Writer, c computer.BackupContents, e computer.Extraction) error {
	t := terminal.NewTable(out)
	printSource(t, c)
	for _, f := range e.Folders {
		fmt.Fprintf(t, "wrote\t%s (%s) to %s", countFiles(f.Written), humanize.Bytes(uint64(f.Bytes)), terminal.Printable(f.Dir))
		if f.Present > 0 {
			fmt.Fprintf(t, "; it had %d already", f.Present)
		}
		fmt.Fprintln(t)

		if f.MovedTo != "" {
			fmt.Fprintf(t, "moved\t%s continues in the stream %s, which may have later changes\n", terminal.Printable(f.Name), f.MovedTo)
		}
		for _, failure := range f.Failed {
			path := filepath.Join(f.Dir, filepath.FromSlash(failure.Path))
			fmt.Fprintf(t, "FAILED\t%s: %s\n", terminal.Printable(path), terminal.Printable(failure.Reason))
		}
	}

	for _, f := range e.Locked {
		if f.Unlisted {
			fmt.Fprintf(t, "left out\t%s needs a passphrase; it is an older folder or another app's data\n", describeStream(f.Stream))
			continue
		}

		fmt.Fprintf(t, "LOCKED\t%s needs its passphrase: repeat the command with --passphrase-file\n", describeStream(f.Stream))
		if f.Stream.Space != access.DefaultSpace {
			fmt.Fprintln(t, "\tif it is an app's data and not a folder, it has no files to write")
		}
	}
	printOmitted(t, e.Omitted, c.LostStreams)
	return t.Flush()
}

func countFiles(n int) string { return english.Plural(n, "file", "files") }

func printOmitted(t io.Writer, streams, lost []string) {
	for _, name := range streams {
		reason := "was corrupt when the backup was created"
		if slices.Contains(lost, name) {
			reason = "has lost both copies of a pack"
		}
		fmt.Fprintf(t, "MISSING\t%s %s\n", terminal.Printable(name), reason)
	}
}

func (c Restore) printCheck(out io.Writer, b computer.BackupContents, lacksBlobFolder bool) error {
	t := terminal.NewTable(out)
	printSource(t, b)
	fmt.Fprintf(t, "checked\t%s, %s and all blobs\n", english.Plural(b.Streams, "stream", "streams"), english.Plural(int(b.Entries), "entry", "entries"))
	if b.Encrypted {
		fmt.Fprintf(t, "key\t%s decrypts the backup\n", terminal.Printable(c.RecoveryFile))
	}
	printDamage(t, b)
	if b.MissingPlaces != "" {
		fmt.Fprintf(t, "OUTDATED\tthe relay backs up to %s, which the recovery file does not name\n", terminal.Printable(b.MissingPlaces))
		fmt.Fprintln(t, "\trun \"hearth recovery add FILE\", and replace your other copies of the file")
	}

	locked := slices.ContainsFunc(b.Folders, func(f computer.BackupFolder) bool { return !f.Open && !f.Unlisted })
	checked := b
	checked.NewerDamaged = nil
	present := checked
	present.Omitted = nil
	switch {
	case b.LostBlobs+b.DamagedPacks > 0 && lacksBlobFolder:
		fmt.Fprintln(t, "result\tdamaged: an incremental backup needs the folder backup-blobs beside it, which is missing")
	case present.Sound() && len(b.Omitted) > 0:
		fmt.Fprintln(t, "result\tincomplete: the other streams are intact")
		fmt.Fprintln(t, "advice\trun \"hearth verify --repair\" on the relay, and back up again")
	case !checked.Sound():
		advice := rereadAdvice
		if b.Replacing {
			advice = computer.ReplacingAdvice
		}

		result := "--to still writes the other files"
		if checked.Complete() {
			result = "a restore still brings everything back"
		}
		fmt.Fprintf(t, "result\tdamaged: %s\n", result)
		fmt.Fprintf(t, "advice\t%s\n", advice)
		if b.LostBlobs > 0 {
			fmt.Fprintln(t, "\t"+admin.CleanupAdvice)
		}
	case !b.Sound():
		fmt.Fprintln(t, "result\tthis backup is intact, but a newer one is damaged")
	case b.MissingPlaces != "":
		fmt.Fprintln(t, "result\tthis backup is intact, but the recovery file is outdated")
	case len(b.Moved) > 0:
		fmt.Fprintln(t, "result\tthis backup is intact, but later ones may be in another place")
	case len(b.Guests) > 0:
		fmt.Fprintln(t, "result\tthis backup is intact, but it may not be the newest")
	case locked:
		fmt.Fprintln(t, "result\tintact, but the files of some folders cannot be read without their passphrases")
	default:
		fmt.Fprintln(t, "result\tintact")
	}
	if err := t.Flush(); err != nil {
		return err
	}

	if err := printBackupFolders(out, b.Folders); err != nil {
		return err
	}

	switch {
	case checked.Complete() && !checked.Sound():
		return &terminal.PrintedError{Err: errCopyDamaged}
	case !checked.Sound():
		return &terminal.PrintedError{Err: restore.ErrDamaged}
	case !b.Sound():
		return &terminal.PrintedError{Err: errNewerDamaged}
	case b.MissingPlaces != "":
		return &terminal.PrintedError{Err: errFileOutdated}
	}
	return nil
}

func printDamage(t io.Writer, b computer.BackupContents) {
	for _, name := range b.NewerDamaged {
		fmt.Fprintf(t, "DAMAGED\tthe newer backup %s has changed since it was written\n", name)
	}
	printOmitted(t, b.Omitted, b.LostStreams)
	if b.DamagedFile {
		fmt.Fprintln(t, "DAMAGED\tthe backup's file fails its checksum; the entries are verified, but not the settings, keys and rules")
	}
	if b.LostBlobs > 0 {
		fmt.Fprintf(t, "DAMAGED\t%s missing or corrupt\n", english.Plural(b.LostBlobs, "blob is", "blobs are"))
	}
	if b.DamagedPacks > 0 {
		fmt.Fprintf(t, "DAMAGED\t%s missing or corrupt; each pack has two\n", english.Plural(b.DamagedPacks, "copy of a pack is", "copies of packs are"))
	}

	for _, f := range b.Folders {
		name := terminal.Printable(f.Name)
		switch {
		case f.Problem != "":
			fmt.Fprintf(t, "UNREADABLE\t%s: %s\n", name, terminal.Printable(f.Problem))
		case f.LostBlobs > 0 && !f.Open:
			fmt.Fprintf(t, "LOST\tfiles or earlier versions in %s\n", name)
		}

		for _, path := range f.LostFiles[:min(len(f.LostFiles), maxListedFiles)] {
			fmt.Fprintf(t, "LOST\t%s/%s\n", name, terminal.Printable(path))
		}
		if more := len(f.LostFiles) - maxListedFiles; more > 0 {
			fmt.Fprintf(t, "LOST\t%d more in %s\n", more, name)
		}
	}
}

func printBackupFolders(out io.Writer, folders []computer.BackupFolder) error {
	if len(folders) == 0 {
		return nil
	}

	t := terminal.NewTable(out)
	fmt.Fprintln(t, "FOLDER\tSTREAM\tFILES\tSIZE\tCREATED BY\tOPENS")
	for _, f := range folders {
		fmt.Fprintf(t, "%s\t%s\t", terminal.Printable(f.Name), describeStream(f.Stream))
		if f.Open {
			fmt.Fprintf(t, "%d\t%s\t%s\t", f.Files, humanize.Bytes(uint64(f.Bytes)), terminal.Printable(f.Creator))
		} else {
			fmt.Fprintf(t, "-\t%s\t-\t", humanize.Bytes(uint64(f.Stored)))
		}

		switch {
		case f.Problem != "":
			fmt.Fprintln(t, "no")
		case f.Covered:
			fmt.Fprintln(t, "with the recovery file")
		case f.Open:
			fmt.Fprintln(t, "with this passphrase")
		case f.Unlisted:
			fmt.Fprintln(t, "needs a passphrase; an older folder or another app's data")
		default:
			fmt.Fprintln(t, "needs its passphrase")
		}
	}
	return t.Flush()
}
