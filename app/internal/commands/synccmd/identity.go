package synccmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/runas"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/relay/backup/recovery"
)

func readRecoveryFile(path string) (file *recovery.File, err error) {
	err = runas.Caller(func() (err error) {
		file, err = recovery.Read(path)
		return err
	})
	return file, err
}

// findWrapped returns the folder that the recovery file opens in a stream, or after its moves.
// If byName is set, the stream may also be that of a folder's name.
func (s *session) findWrapped(ctx context.Context, stream string, byName bool) (foldersync.WrappedFolder, error) {
	relay, err := s.Relay()
	if err != nil {
		return foldersync.WrappedFolder{}, err
	}

	wrapped, err := foldersync.FindWrapped(ctx, relay, s.recoveryFile.Identities, stream)
	if !errors.Is(err, foldersync.ErrNotCovered) {
		return wrapped, err
	}

	list, _ := foldersync.WrappedFolders(ctx, relay, s.recoveryFile.Identities) // it only improves the error
	var streams []string
	for _, f := range list {
		if byName && foldersync.StreamName(f.Name) == stream {
			return f, nil
		}
		streams = append(streams, f.Stream)
	}

	hint := `check the file, or run "hearth recovery add FILE" on a computer that syncs the folder`
	if len(streams) > 0 {
		hint = "use --stream with one of: " + formatNames(streams) + `. For another folder, run "hearth recovery add FILE" on a computer that syncs it`
	}
	return wrapped, cause.WithHint(err, hint)
}

// joinWrapped joins a folder with the recovery file. It never creates a stream.
func (c *Sync) joinWrapped(ctx context.Context, s *session, out io.Writer) (*foldersync.Folder, error) {
	if err := durable.MakeFolder(s.state); err != nil { // finding the local relay records it there
		return nil, err
	}

	wrapped, err := s.findWrapped(ctx, s.Stream, c.Stream == "")
	if err != nil {
		return nil, err
	}
	if wrapped.MovedTo != "" {
		return nil, cause.WithHint(fmt.Errorf("the folder has moved to the stream %q, which the recovery file does not open", wrapped.MovedTo),
			"join it with --stream "+wrapped.MovedTo+", and the newer recovery file or the new passphrase")
	}

	options := s.Options
	options.Wrapped = &wrapped
	options.Stream = wrapped.Stream
	options.Confirm = func(p foldersync.Preview) error {
		if err := c.describeJoin(s, p, out); err != nil {
			return err
		}
		return c.confirmCreator(ctx, wrapped, out)
	}

	s.Stream = wrapped.Stream
	return foldersync.Open(ctx, options)
}

// coverLaterFolders chooses the recovery file on this computer, as a restore in the window does, if
// the relay's backups use it. It never wraps a folder that the file does not already open.
func (s *session) coverLaterFolders(ctx context.Context, out io.Writer) {
	c, err := localrelay.Coverage(ctx, s.Data)
	if err != nil || c.Chosen == c.Recipient || !c.AllCovered() || !s.recoveryFile.Has(c.Recipient) {
		return // "hearth status" names each folder that is not covered
	}

	if _, err := localrelay.ChooseRecoveryKey(ctx, s.Data, c.Recipient); err == nil {
		fmt.Fprintln(out, "While backups use this recovery file, it also opens the folders that you add or move on this computer.")
	}
}

// confirmCreator guards against a forged folder: any writer can create one and wrap its key.
func (c *Sync) confirmCreator(ctx context.Context, wrapped foldersync.WrappedFolder, out io.Writer) error {
	fmt.Fprintf(out, "Created by %s, %s. If that is not your folder, its creator can read what you put into it.\n",
		terminal.Printable(cmp.Or(wrapped.Creator, "an unknown computer")), terminal.FormatTime(wrapped.Created))
	if c.Yes {
		return nil
	}

	err := askYes(ctx, mergeQuestion)
	if !errors.Is(err, terminal.ErrNoTerminal) {
		return err
	}

	entries, err := os.ReadDir(c.Dir)
	if err == nil && slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() != ".hearth-sync" }) {
		return cause.WithHint(fmt.Errorf("%s is not empty, so nothing was uploaded", c.Dir), "check the creator above, then use --yes or an empty directory")
	}
	return err
}

// unwrapKey supplies the key of a folder that this computer already syncs.
func (s *session) unwrapKey(ctx context.Context) error {
	relay, err := s.Relay()
	if err != nil {
		return err
	}

	keys, err := foldersync.WrappedKeys(ctx, relay, s.recoveryFile.Identities)
	for _, k := range keys {
		if k.Stream == s.Stream {
			s.Key = k.Key
			s.unwrapped = true
			return nil
		}
	}
	return cmp.Or(err, fmt.Errorf("%q: %w", s.Stream, foldersync.ErrNotCovered))
}

// askIfFileWasLost keeps the key of the next stream from a recovery file that a stranger may have.
// A report bars the current file for good, so a user who has replaced a lost file must be able to answer no.
func (c *Sync) askIfFileWasLost(ctx context.Context, s *session, out io.Writer) error {
	coverage, err := localrelay.Coverage(ctx, s.Data)
	if err != nil {
		return err
	}

	lost := c.RecoveryFileLost
	if key := cmp.Or(coverage.Recipient, coverage.Chosen); key != "" && !lost {
		fmt.Fprintf(out, "The current recovery file, of key %s, may also open the new stream. If you report that file as lost, Hearth never uses it for a folder again.\n", recovery.KeyID(key))
		if coverage.Chosen != key {
			fmt.Fprintln(out, `If the file is safe, run "hearth recovery add FILE" here after the move. Otherwise the new stream needs its passphrase after a restore.`)
		}
		if !c.Yes {
			lost, err = terminal.Confirm(ctx, "Was your recovery file lost or stolen, and not replaced since?")
		}
		if c.Yes || errors.Is(err, terminal.ErrNoTerminal) {
			fmt.Fprintln(out, "Assuming that the recovery file is safe, because you did not pass --recovery-file-lost.")
			return nil
		}
	}
	if err != nil || !lost {
		return err
	}

	relay, err := s.Relay()
	if err != nil {
		return err
	}
	if err := foldersync.ReportRecoveryFileLost(ctx, s.Data, relay); err != nil {
		return err
	}
	fmt.Fprintln(out, `The lost file will not cover the new stream or this computer's later folders, but it still decrypts new backups. Replace it with "hearth recovery create FILE".`)
	return nil
}
