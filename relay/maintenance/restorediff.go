package maintenance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/sqlite"
)

// Changes that a restore makes to a stream. They are the values of relay.Fate.
const (
	Unchanged = "same"
	Extended  = "forward"
	Created   = "new"
	Truncated = "back"
	Diverged  = "diverged"
	Replaced  = "replaced"
	Removed   = "gone"
)

// StreamDiff describes the effect of a restore on one stream.
type StreamDiff struct {
	store.Ref
	Change        string
	Before, After uint64 // heads; 0 if the stream does not exist
}

// currentData is the data that a restore would replace.
type currentData struct {
	reader     *sqlite.Reader // nil if the database is missing or cannot be opened
	streams    map[store.Ref]store.Stream
	unreadable error
}

// openCurrent opens the database at path, if it exists, and lists its streams.
func openCurrent(ctx context.Context, path string) *currentData {
	reader, err := sqlite.OpenReader(path)
	d := &currentData{reader: reader}
	switch {
	case err == nil:
		d.unreadable = d.listStreams(ctx)
	case !errors.Is(err, fs.ErrNotExist):
		d.unreadable = err
	}
	return d
}

func (d *currentData) listStreams(ctx context.Context) error {
	d.streams = make(map[store.Ref]store.Stream)
	const pageSize = 1000
	var after store.Ref
	for {
		list, err := d.reader.Streams(ctx, after, pageSize)
		for _, s := range list {
			after = s.Ref
			d.streams[s.Ref] = s
		}
		if err != nil || len(list) != pageSize {
			return err
		}
	}
}

func (d *currentData) close() error {
	if d.reader == nil {
		return nil
	}
	return d.reader.Close()
}

// comparison collects what diff needs while the backup is read.
type comparison struct {
	streams []store.Stream
	links   map[store.Ref]protocol.Link // the backup's links at the current heads
}

// observe adds a backup record to c.
func (d *currentData) observe(c *comparison, record archive.Record) error {
	if record.Stream != nil {
		c.streams = append(c.streams, *record.Stream)
	}
	if record.Segment == nil {
		return nil
	}

	ref := c.streams[len(c.streams)-1].Ref
	current, ok := d.streams[ref]
	if !ok || current.Head < record.Segment.First || current.Head > record.Segment.Last() {
		return nil
	}

	link, err := linkAt(*record.Segment, current.Head)
	if c.links == nil {
		c.links = make(map[store.Ref]protocol.Link)
	}

	c.links[ref] = link
	return err
}

// diff returns the change to each stream, sorted by space and name.
func (d *currentData) diff(ctx context.Context, c comparison) ([]StreamDiff, error) {
	var list []StreamDiff
	inBackup := make(map[store.Ref]bool, len(c.streams))
	for _, s := range c.streams {
		inBackup[s.Ref] = true
		current := d.streams[s.Ref]
		change, err := d.classify(ctx, c, s, current)
		if err != nil {
			return nil, err
		}
		list = append(list, StreamDiff{Ref: s.Ref, Change: change, Before: current.Head, After: s.Head})
	}

	for ref, current := range d.streams {
		if !inBackup[ref] {
			list = append(list, StreamDiff{Ref: ref, Change: Removed, Before: current.Head})
		}
	}

	slices.SortFunc(list, func(a, b StreamDiff) int {
		return cmp.Or(cmp.Compare(a.Space, b.Space), cmp.Compare(a.Name, b.Name))
	})
	return list, nil
}

// classify returns the change from current to the backup's stream s.
func (d *currentData) classify(ctx context.Context, c comparison, s, current store.Stream) (string, error) {
	switch {
	case current.Head == 0:
		return Created, nil
	case current.Identity != s.Identity:
		return Replaced, nil
	case current.Head <= s.Head:
		if c.links[s.Ref] != current.Link {
			return Diverged, nil
		}
		if current.Head < s.Head {
			return Extended, nil
		}
		return Unchanged, nil
	}

	// The backup is shorter. Check whether it is a prefix of the current stream.
	at, err := d.reader.Record(ctx, s.Ref, s.Head)
	_, isCorrupt := errors.AsType[*store.CorruptError](err)
	switch {
	case isCorrupt:
		return Truncated, nil // no link to compare with
	case err != nil:
		return "", err
	case at.Link != s.Link:
		return Diverged, nil
	default:
		return Truncated, nil
	}
}

// linkAt returns the link at a position in a segment.
func linkAt(segment store.Segment, seq uint64) (protocol.Link, error) {
	for e, err := range (store.Page{Wire: [][]byte{segment.Wire}}).All() {
		if err != nil || e.Seq == seq {
			return e.Link, err
		}
	}
	return protocol.Link{}, fmt.Errorf("segment has no entry %d", seq)
}
