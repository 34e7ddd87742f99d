package statuscmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/data/foldername"
	"hearth/relay/access"
	"hearth/relay/admin"
)

// pageSize is the largest page that a running relay returns.
const pageSize = 1000

// Streams is the streams command.
type Streams struct {
	config.FolderFlag
	Stream string `arg:"" optional:"" name:"name" help:"Stream to show (default: list all streams)."`
	Space  string `help:"Space name (default: all spaces when listing, \"default\" for one stream)." placeholder:"SPACE"`
	Limit  uint   `help:"Maximum number of entries to list." default:"20"`
	JSON   bool   `help:"Print JSON."`
}

// Help returns the detailed help text.
func (Streams) Help() string {
	return `Lists streams, or shows the identity, head, cursor and newest entries of one, and whether each device is up to date, behind, stuck or refused. The relay may be running or stopped; its data is not modified.

Examples:

  hearth streams
  hearth streams notes --limit 100
  hearth streams notes --json --data /srv/hearth`
}

// Run lists streams, or the entries of one.
func (c Streams) Run(ctx context.Context, out io.Writer) error {
	return server.WithReader(ctx, c.FolderFlag, server.Read, func(o admin.Reader) error {
		if c.Stream == "" {
			return c.list(ctx, o, out)
		}
		return c.show(ctx, o, out)
	})
}

// list prints the streams of the selected space, or of all spaces.
func (c Streams) list(ctx context.Context, r admin.Reader, out io.Writer) error {
	streams := []admin.Stream{} // encodes as [], not null
	for s, err := range admin.AllStreams(ctx, r) {
		if err != nil {
			return err
		}
		if c.Space == "" || s.Space == c.Space {
			streams = append(streams, s)
		}
	}
	if !c.JSON {
		if err := printStreams(out, streams); err != nil {
			return err
		}
		return c.printErased(ctx, r, out)
	}
	for i, s := range streams {
		streams[i] = withoutHour(s)
	}
	return terminal.PrintJSON(out, streams)
}

// printErased prints the blocked names.
func (c Streams) printErased(ctx context.Context, r admin.Reader, out io.Writer) error {
	erased, err := r.ErasedStreams(ctx)
	for _, s := range erased {
		if c.Space == "" || s.Space == c.Space {
			fmt.Fprintf(out, "Blocked name: %s in space %s, erased %s\n", s.Name, s.Space, terminal.FormatTime(s.Erased))
		}
	}
	return err
}

// StreamJSON is the --json output for one stream.
type StreamJSON struct {
	admin.Stream
	Cursor  string        `json:"cursor"`
	Latest  []admin.Entry `json:"latest"`
	Fetches []admin.Fetch `json:"fetches,omitempty"`
}

// show prints one stream.
func (c Streams) show(ctx context.Context, r admin.Reader, out io.Writer) error {
	ref := admin.StreamRef{Space: cmp.Or(c.Space, access.DefaultSpace), Name: c.Stream}
	s, err := r.Stream(ctx, ref)
	if errors.Is(err, admin.ErrNotFound) {
		return terminal.StreamNotFound(ref)
	}
	if err != nil {
		return err
	}
	entries, err := latestEntries(ctx, r, s, uint64(c.Limit))
	if err != nil {
		return err
	}

	fetches, err := r.Fetches(ctx, ref)
	if err != nil {
		return err
	}

	if !c.JSON {
		return printStream(out, s, describeFetches(fetches), entries)
	}
	return terminal.PrintJSON(out, StreamJSON{Stream: withoutHour(s), Cursor: admin.HeadCursor(s), Latest: entries, Fetches: fetches})
}

// latestEntries returns up to limit entries, newest first. It starts at s.Head, so that
// the result matches s despite concurrent writes.
func latestEntries(ctx context.Context, r admin.Reader, s admin.Stream, limit uint64) ([]admin.Entry, error) {
	var entries []admin.Entry
	before := s.Head + 1
	for before > 1 && uint64(len(entries)) < limit {
		page, err := r.Entries(ctx, s.StreamRef, before, int(min(limit-uint64(len(entries)), pageSize)))
		if err != nil {
			return nil, err
		}
		if len(page) == 0 {
			break
		}
		entries = append(entries, page...)
		before = page[len(page)-1].Position
	}
	return entries, nil
}

// withoutHour clears the last hour's activity, which only
// the window uses, so that running and stopped relays print the same.
func withoutHour(s admin.Stream) admin.Stream {
	s.Hour = admin.Hour{}
	return s
}

// printStreams prints streams as a table.
func printStreams(out io.Writer, streams []admin.Stream) error {
	if len(streams) == 0 {
		_, err := fmt.Fprintln(out, "No streams yet. The first write to a stream creates it.")
		return err
	}
	t := tabwriter.NewWriter(out, 0, 0, terminal.ColumnGap, ' ', tabwriter.AlignRight)
	var blobs string // the blob columns, if any stream has blobs
	if slices.ContainsFunc(streams, func(s admin.Stream) bool { return s.Blobs > 0 }) {
		blobs = "BLOBS\tBLOB SIZE\t"
	}
	fmt.Fprintln(t, "ENTRIES\tEPOCH\tSIZE\t"+blobs+"LAST WRITE\t  NAME")
	for _, s := range streams {
		if blobs != "" {
			blobs = fmt.Sprintf("%d\t%s\t", s.Blobs, humanize.Bytes(s.BlobBytes))
		}
		name := s.Name
		if folder := foldername.Readable(s.Name); folder != s.Name {
			name += " (" + folder + ")"
		}
		if s.Space != access.DefaultSpace {
			name += " in " + s.Space
		}
		if s.Damage != "" {
			name += " (corrupt)"
		}
		fmt.Fprintf(t, "%d\t%d\t%s\t%s%s\t  %s\n", s.Head, s.Epoch, humanize.Bytes(s.Bytes), blobs, terminal.FormatTime(s.WrittenAt), name)
	}
	return t.Flush()
}

// describeFetches returns one line for each reader of a stream.
func describeFetches(fetches []admin.Fetch) (lines []string) {
	for _, f := range fetches {
		line := f.Reader() + ": " + f.State()
		if !f.Time.IsZero() {
			line += ", last fetch " + terminal.FormatTime(f.Time)
		}
		if f.KeyID == "" {
			line += ". " + admin.KeylessReaders
		}
		lines = append(lines, terminal.Printable(line))
	}
	return lines
}

// printStream prints a stream's details, its readers and the given entries.
func printStream(out io.Writer, s admin.Stream, readers []string, entries []admin.Entry) error {
	t := terminal.NewTable(out)
	fmt.Fprintf(t, "stream\t%s in space %s\n", s.Name, s.Space)
	fmt.Fprintf(t, "identity\t%s\n", s.Identity)
	fmt.Fprintf(t, "head\t%d\n", s.Head)
	fmt.Fprintf(t, "epoch\t%d\n", s.Epoch)
	fmt.Fprintf(t, "link\t%s\n", s.Link)
	fmt.Fprintf(t, "cursor\t%s\n", admin.HeadCursor(s))
	fmt.Fprintf(t, "size\t%s\n", humanize.Bytes(s.Bytes))
	if s.Blobs > 0 {
		fmt.Fprintf(t, "blobs\t%d, %s\n", s.Blobs, humanize.Bytes(s.BlobBytes))
	}
	fmt.Fprintf(t, "created\t%s\n", terminal.FormatTime(s.CreatedAt))
	fmt.Fprintf(t, "last write\t%s\n", terminal.FormatTime(s.WrittenAt))
	for _, reader := range readers {
		fmt.Fprintf(t, "fetched by\t%s\n", reader)
	}
	if s.Damage != "" {
		fmt.Fprintf(t, "corrupt\t%s\n", terminal.Printable(s.Damage))
	}
	if err := t.Flush(); err != nil {
		return err
	}
	return printEntries(out, entries)
}

// printEntries prints entries as a table, followed by the number of older entries.
func printEntries(out io.Writer, entries []admin.Entry) error {
	if len(entries) == 0 {
		return nil
	}
	t := tabwriter.NewWriter(out, 0, 0, terminal.ColumnGap, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "\nPOSITION\tEPOCH\tBYTES\tWRITTEN\t  LINK")
	for _, e := range entries {
		fmt.Fprintf(t, "%d\t%d\t%d\t%s\t  %s\n", e.Position, e.Epoch, e.Size, terminal.FormatTime(e.WrittenAt), e.Link)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	if older := entries[len(entries)-1].Position - 1; older > 0 {
		_, err := fmt.Fprintf(out, "and %s; use --limit to list more\n", english.Plural(int(older), "older entry", "older entries"))
		return err
	}
	return nil
}
