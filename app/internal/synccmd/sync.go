package synccmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/dustin/go-humanize"

	"hearth/app/internal/folderkey"
	"hearth/app/internal/foldersync"
	"hearth/app/internal/terminal"
	"hearth/relay/client"
)

// Sync is the sync command.
type Sync struct {
	Dir    string `arg:"" type:"path" help:"The folder to sync."`
	Stream string `help:"The stream that holds the folder (default: as last time, else the folder's name)." placeholder:"NAME"`
	Flags
	MaxFileSize fileSize `help:"Skip larger files (default: 256MiB, at most 1GiB)." placeholder:"SIZE"`
	Once        bool     `help:"Sync once and exit; the status is 1 if a file fails." xor:"mode"`
	Forget      bool     `help:"Delete this computer's sync state and key, and keep the files." xor:"mode"`
}

// Help returns the command's detailed help.
func (*Sync) Help() string {
	return `Run it on each computer with the same stream and passphrase. Names and contents are encrypted before they leave the computer. List files to leave out in .hearthignore, in gitignore syntax.

Examples:

  hearth sync ~/Notes --stream notes
  hearth sync ~/Notes --once`
}

type fileSize int64

// UnmarshalText parses a size with an optional unit.
func (s *fileSize) UnmarshalText(text []byte) error {
	n, err := humanize.ParseBytes(string(text))
	// ParseBytes would read "1,5 MB" as 15 MB.
	if err != nil || n == 0 || n > foldersync.MaxFileSizeLimit || strings.Contains(string(text), ",") {
		return errors.New("must be a size of at most 1GiB, such as 500MB")
	}
	*s = fileSize(n)
	return nil
}

// Run executes the command.
func (c *Sync) Run(ctx context.Context, out io.Writer) error {
	data, err := c.Path()
	if err != nil {
		return err
	}
	if c.Dir == "" { // an unset shell variable must not mean the working directory
		return errors.New("the folder's path is empty")
	}
	if !c.Forget {
		return withHint(c.sync(ctx, data, out))
	}
	if err := foldersync.Forget(data, c.Dir); err != nil {
		return err
	}
	fmt.Fprintf(out, "%s is no longer synced. Its files and the history on the relay are kept.\n", terminal.Printable(c.Dir))
	return folderkey.Delete(ctx, foldersync.StateDir(data, c.Dir))
}

func (c *Sync) sync(ctx context.Context, data string, out io.Writer) (err error) {
	s, err := c.load(data, c.Dir)
	if err != nil {
		return err
	}
	var folder *foldersync.Folder
	p := newPrinter(out, os.Stderr)
	defer p.clear()
	s.Stream, s.MaxFileSize = c.Stream, int64(c.MaxFileSize)
	stream, known, err := foldersync.Check(s.Options)
	if err != nil {
		return err
	}
	s.Stream = stream
	saved := false
	save := func() {
		if key := folder.Key(); !saved || !bytes.Equal(key, s.Key) {
			saved = true
			if err := s.save(ctx, key); err != nil {
				terminal.PrintError(os.Stderr, err)
			}
		}
	}
	s.OnStatus = func(status foldersync.Status) {
		// Waiting for the relay's answer keeps a mistyped URL from being saved.
		if status.Phase != foldersync.Retrying {
			save()
		}
		p.print(status)
	}
	if folder, err = c.open(ctx, s, known, out); err != nil {
		return err
	}
	defer func() {
		closeErr := folder.Close()
		err = cmp.Or(err, closeErr)
	}()
	if !known {
		save() // or, after an interrupted first pass, the next run would use the default relay
	}
	if c.Once {
		return syncOnce(ctx, folder)
	}
	fmt.Fprintf(out, "Syncing %s with the stream %q. Press Ctrl+C to stop.\n", terminal.Printable(c.Dir), s.Stream)
	if err := folder.Run(ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

// open shows the size of a new folder, then joins its stream or creates it.
func (c *Sync) open(ctx context.Context, s *session, known bool, out io.Writer) (*foldersync.Folder, error) {
	if !known {
		size, err := foldersync.Estimate(ctx, s.Dir, s.MaxFileSize)
		if err != nil {
			return nil, err
		}
		if size.Files > 0 {
			fmt.Fprintf(out, "First sync: up to %s in %s to upload. The relay keeps every version forever.\n",
				terminal.FormatSize(uint64(size.Bytes)), terminal.Plural(uint64(size.Files), "file", "files"))
		}
	}
	if !known || c.Relay == localRelay {
		if err := foldersync.UnpinRelay(s.state); err != nil {
			return nil, err
		}
	}
	if err := s.askIfNeeded(ctx, known); err != nil {
		return nil, err
	}
	folder, err := foldersync.Open(ctx, s.Options)
	if !errors.Is(err, client.ErrNotFound) {
		return folder, err
	}
	fmt.Fprintf(out, "Creating the stream %q. Keep its passphrase: it cannot be recovered.\n", s.Stream)
	if c.PassphraseFile == "" {
		repeated, err := askPassphrase(ctx, "Repeat the passphrase: ")
		if err != nil {
			return nil, err
		}
		if repeated != s.Passphrase {
			return nil, errors.New("the passphrases differ")
		}
	}
	s.Create = true
	return foldersync.Open(ctx, s.Options)
}

func syncOnce(ctx context.Context, folder *foldersync.Folder) error {
	status, err := folder.Sync(ctx)
	if err != nil {
		return err
	}
	var failed uint64
	for _, p := range status.Problems {
		if !p.Skipped {
			failed++
		}
	}
	if failed > 0 {
		return fmt.Errorf("%s could not be synced", terminal.Plural(failed, "file", "files"))
	}
	return nil
}
