package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"text/tabwriter"

	"hearth/relay"
	"hearth/relay/console"
)

type importCommand struct {
	folderFlag
	File string `arg:"" help:"File to import, or - for standard input."`
}

// Help returns the detailed help text.
func (importCommand) Help() string {
	return `Imports a file written by "hearth export". Identities, links, timestamps and writers are preserved, so existing cursors stay valid. An existing stream is extended if its history matches the file. If any stream has a different identity or history, nothing is imported.

The whole file is verified before anything is changed. Each stream is imported atomically; after an interruption, run the command again to continue. The relay may be running or stopped. A missing data folder is created.

Examples:

  hearth import notes.hearth
  hearth import notes.hearth --data /srv/hearth
  ssh attic hearth export notes - | hearth import -`
}

// Run imports the streams in a file.
func (c importCommand) Run(ctx context.Context, out io.Writer) (err error) {
	folder, err := c.path()
	if err != nil {
		return err
	}
	from, total := io.Reader(os.Stdin), uint64(0)
	if c.File != stdio {
		f, err := os.Open(c.File)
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
		bar := newProgressBar(os.Stderr)
		defer bar.clear()
		from = io.TeeReader(from, &progressWriter{to: io.Discard, show: func(n uint64) { bar.show(min(n, total), total) }})
	}
	into, stop, err := openImporter(ctx, folder)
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
func openImporter(ctx context.Context, folder string) (into console.Archives, stop func() error, err error) {
	client, _, err := attachRunning(ctx, folder)
	if err != nil {
		return nil, nil, err
	}
	if client != nil {
		return client, client.Close, nil
	}
	r, err := relay.Open(ctx, folder, relay.Options{Version: version})
	if err != nil {
		return nil, nil, err
	}
	return r.Archives(), func() error { return r.Shutdown(context.WithoutCancel(ctx)) }, nil
}

func printImported(out io.Writer, streams []console.Imported) error {
	t := tabwriter.NewWriter(out, 0, 0, columnGap, ' ', 0)
	for _, s := range streams {
		name := s.Name
		if s.Space != defaultSpace {
			name += " in " + s.Space
		}
		fmt.Fprintf(t, "%s\t%s\n", printable(name), importResult(s))
	}
	return t.Flush()
}

// importResult describes how an import affected a stream.
func importResult(s console.Imported) string {
	switch {
	case s.Before == 0:
		return "created with " + plural(s.Head, "entry", "entries")
	case s.Before < s.Archived:
		return fmt.Sprintf("extended from %d to %d", s.Before, s.Head)
	case s.Before == s.Archived:
		return fmt.Sprintf("up to date at %d", s.Head)
	default:
		return fmt.Sprintf("ahead of the file: head %d, file %d", s.Head, s.Archived)
	}
}
