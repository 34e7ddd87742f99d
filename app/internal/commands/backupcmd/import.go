package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/runas"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/version"
	"hearth/relay"
	"hearth/relay/access"
	"hearth/relay/admin"
)

// Import is the import command.
type Import struct {
	config.FolderFlag
	File string `arg:"" type:"path" help:"File to import, or - for standard input."`
}

// Help returns the detailed help text.
func (Import) Help() string {
	return `Imports a file written by "hearth export". Identities, links, timestamps, writers and blobs are preserved, so existing cursors stay valid. An existing stream is extended if its history matches the file. If any stream has a different identity or history, nothing is imported.

The whole file is verified before anything is changed. Each stream is imported atomically; after an interruption, run the command again to continue. The relay may be running or stopped. A missing data folder is created.

Examples:

  hearth import notes.hearth
  hearth import notes.hearth --data /srv/hearth
  ssh attic hearth export notes - | hearth import -`
}

// Run imports the streams in a file.
func (c Import) Run(ctx context.Context, out io.Writer) (err error) {
	folder, err := c.Path()
	if err != nil {
		return err
	}
	from, total := io.Reader(os.Stdin), uint64(0)
	if c.File != terminal.Stdio {
		f, err := runas.Open(c.File)
		if err != nil {
			return err
		}
		defer f.Close()
		info, err := f.Stat()
		if err != nil {
			return err
		}
		from, total = f, uint64(info.Size())
	}
	if total > 0 {
		bar := terminal.NewProgressBar(os.Stderr)
		defer bar.Clear()
		from = io.TeeReader(from, &terminal.ProgressWriter{To: io.Discard, Show: func(n uint64) { bar.Show(min(n, total), total) }})
	}
	into, stop, err := c.openImporter(ctx, folder)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stop()) }()
	streams, err := into.Import(ctx, from)
	if err != nil {
		return err
	}
	return printImported(out, streams)
}

// openImporter connects to the running relay, or else opens one without listeners. The
// caller must call stop.
func (c Import) openImporter(ctx context.Context, folder string) (into admin.Archives, stop func() error, err error) {
	client, _, err := attach.Owner(ctx, folder)
	if err != nil {
		return nil, nil, err
	}
	if client != nil {
		return client, client.Close, nil
	}

	if err := attach.RefuseLeftover(folder); err != nil {
		return nil, nil, err
	}
	server.NoteStopped(c.FolderFlag, folder)
	if err := server.PrepareFolder(ctx, c.FolderFlag); err != nil {
		return nil, nil, err
	}
	r, err := relay.Open(ctx, folder, relay.Options{Version: version.Current})
	if err != nil {
		return nil, nil, err
	}
	return r.Owner(), func() error { return r.Shutdown(context.WithoutCancel(ctx)) }, nil
}

func printImported(out io.Writer, streams []admin.Imported) error {
	t := terminal.NewTable(out)
	for _, s := range streams {
		name := s.Name
		if s.Space != access.DefaultSpace {
			name += " in " + s.Space
		}
		fmt.Fprintf(t, "%s\t%s\n", terminal.Printable(name), importResult(s))
	}
	return t.Flush()
}

// importResult describes how an import affected a stream.
func importResult(s admin.Imported) string {
	switch {
	case s.Before == 0:
		return "created with " + english.Plural(int(s.Head), "entry", "entries")
	case s.Before < s.Archived:
		return fmt.Sprintf("extended from %d to %d", s.Before, s.Head)
	case s.Before == s.Archived:
		return fmt.Sprintf("up to date at %d", s.Head)
	default:
		return fmt.Sprintf("ahead of the file: head %d, file %d", s.Head, s.Archived)
	}
}
