package synccmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/input"
	"hearth/internal/base/wording"
	"hearth/relay/client"
)

const mergeQuestion = "Merge this directory with the folder on the relay, for all computers?"

// openFirst joins the stream of a new folder or creates it, after it has said which and asked.
func (c *Sync) openFirst(ctx context.Context, s *session, out io.Writer) (*foldersync.Folder, error) {
	size, err := foldersync.Estimate(ctx, s.Dir, s.MaxFileSize)
	if err != nil {
		return nil, err
	}
	if size.Files > 0 {
		fmt.Fprintf(out, "First sync: up to %s to upload. The relay also keeps earlier versions.\n", formatFiles(size.Bytes, size.Files))
	}
	for _, warning := range size.Warnings {
		s.printer.warn("warning: " + warning)
	}

	if s.recoveryFile != nil {
		return c.joinWrapped(ctx, s, out)
	}

	s.Confirm = func(p foldersync.Preview) error { return c.confirmJoin(ctx, s, p, size.Files, out) }
	folder, err := s.openFolder(ctx, false)
	s.Confirm = nil
	if moved, ok := errors.AsType[*foldersync.MovedError](err); ok {
		return nil, cause.WithHint(err, "join it with --stream "+moved.Stream+
			". Without the new passphrase, "+s.command("history", " --stream "+s.Stream)+" reads the files up to the move")
	}
	if !errors.Is(err, client.ErrNotFound) {
		return folder, err
	}

	fmt.Fprintf(out, "Creating the stream %q. Keep its passphrase: without it, you need a recovery file or a computer that still syncs the folder.\n", s.Stream)
	if relay, err := s.Relay(); err == nil {
		streams, _ := client.BlobStreams(ctx, relay) // the list is only advice
		var names []string
		for _, stream := range streams {
			names = append(names, stream.Name)
		}
		if len(names) > 0 {
			fmt.Fprintf(out, "To join a folder that the relay already has, use --stream with one of: %s.\n", formatNames(names))
		}
	}
	if err := input.CheckPassphrase(s.Passphrase); err != nil {
		return nil, err
	}
	if err := c.confirm(ctx, "Create it?"); err != nil {
		return nil, err
	}
	if err := s.confirmPassphrase(ctx, s.Passphrase); err != nil {
		return nil, err
	}
	s.Create = true
	return foldersync.Open(ctx, s.Options)
}

// confirmJoin asks before a join of a directory with the given number of files. A script must
// confirm the merge of files that look unrelated, because only the directory's name has chosen the stream.
func (c *Sync) confirmJoin(ctx context.Context, s *session, p foldersync.Preview, files int, out io.Writer) error {
	if err := c.describeJoin(s, p, out); err != nil {
		return err
	}

	looksUnrelated := files > 0 && p.Files > 0 && p.Shared == 0
	if !looksUnrelated || c.Yes || c.Stream != "" {
		return c.confirm(ctx, mergeQuestion)
	}

	err := askYes(ctx, mergeQuestion)
	if errors.Is(err, terminal.ErrNoTerminal) {
		unrelated := fmt.Errorf("%s and the stream %q have no file in common, so nothing was merged", c.Dir, s.Stream)
		return cause.WithHint(unrelated, "keep them apart with --stream NEW_NAME, or merge them with --yes or --stream "+s.Stream)
	}
	return err
}

// describeJoin says what a join merges. It refuses a default stream that another folder syncs.
func (c *Sync) describeJoin(s *session, p foldersync.Preview, out io.Writer) error {
	stream := s.Stream
	if p.Elsewhere != nil {
		err := fmt.Errorf("this computer already syncs the stream %q with %s", stream, cmp.Or(p.Elsewhere.Dir, "another folder"))
		if c.Stream == "" {
			return cause.WithHint(err, "choose a new name with --stream NAME, or merge the two folders with --stream "+stream)
		}
		fmt.Fprintf(out, "Note: %s.\n", terminal.Printable(cause.Text(err)))
	}

	fmt.Fprintf(out, "Joining the stream %q, which holds %s.\n", stream, formatFiles(p.Bytes, p.Files))
	if len(p.Computers) > 0 {
		fmt.Fprintf(out, "Written by: %s. Files on both sides: %d.\n", formatNames(p.Computers), p.Shared)
	}
	return warnIfTooLarge(out, p.Listing, s.leaveOff)
}

// createDir offers to create a directory that was never synced. Scripts need --yes, because the
// path may be mistyped or on a disk that is not mounted.
func (c *Sync) createDir(ctx context.Context, data string) error {
	_, err := os.Lstat(c.Dir)
	if !errors.Is(err, fs.ErrNotExist) || foldersync.SavedStream(foldersync.StateDir(data, c.Dir)) != "" {
		return nil
	}

	missing := cause.WithHint(fmt.Errorf("%s does not exist", c.Dir), "check the path, mount its disk, or create the directory")
	if _, err := os.Stat(filepath.Dir(filepath.Clean(c.Dir))); err != nil || c.MoveTo != nil {
		return missing
	}

	if !c.Yes {
		err := askYes(ctx, terminal.Printable(c.Dir)+" does not exist. Create it?")
		if errors.Is(err, terminal.ErrNoTerminal) {
			return missing
		}
		if err != nil {
			return err
		}
	}
	return os.Mkdir(c.Dir, 0o700)
}

// confirm asks only in a terminal, so that scripts need no flag.
func (c *Sync) confirm(ctx context.Context, question string) error {
	if c.Yes {
		return nil
	}
	if err := askYes(ctx, question); !errors.Is(err, terminal.ErrNoTerminal) {
		return err
	}
	return nil
}

func formatFiles(bytes int64, files int) string {
	return formatSize(bytes) + " in " + english.Plural(files, "file", "files")
}

// formatNames lists untrusted names.
func formatNames(names []string) string {
	const limit = 30 // a few lines
	return terminal.Printable(wording.List(names, limit))
}
