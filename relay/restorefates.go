package relay

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"slices"

	"hearth/relay/archive"
	"hearth/relay/console"
	"hearth/relay/protocol"
	"hearth/relay/reflex"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// Fate describes how a restore changes a stream.
type Fate string

// The first three fates keep clients' cursors valid. For the others, the comment names
// the refusal that clients receive.
const (
	FateSame     Fate = "same"     // unchanged
	FateForward  Fate = "forward"  // extended
	FateNew      Fate = "new"      // created
	FateBack     Fate = "back"     // truncated: cursor_ahead
	FateDiverged Fate = "diverged" // different history: cursor_diverged
	FateReplaced Fate = "replaced" // different identity: stream_replaced
	FateGone     Fate = "gone"     // removed: stream_not_found
)

// Noticed reports whether the change invalidates cursors, so that clients must read from
// the start or resend.
func (f Fate) Noticed() bool {
	return f == FateBack || f == FateDiverged || f == FateReplaced || f == FateGone
}

// RestoredStream describes the effect of a restore on one stream.
type RestoredStream struct {
	console.StreamRef
	Fate   Fate
	Before uint64 // previous head
	Head   uint64 // new head; 0 if the stream is removed
}

// Lost reports whether the restore discards entries of the stream. It ignores _relay,
// which always advances after a backup.
func (s RestoredStream) Lost() bool { return s.Fate.Noticed() && s.Name != reflex.RelayStream }

// currentData is the data that a restore would replace.
type currentData struct {
	reader     *sqlite.Reader // nil if the database is missing or cannot be opened
	streams    map[store.Ref]store.Stream
	unreadable error
}

// openCurrent opens the database at path, if it exists, and lists its streams.
func openCurrent(ctx context.Context, path string) *currentData {
	d := &currentData{streams: make(map[store.Ref]store.Stream)}
	d.unreadable = d.open(ctx, path)
	return d
}

func (d *currentData) open(ctx context.Context, path string) (err error) {
	if d.reader, err = sqlite.OpenReader(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	const pageSize = 1000
	for after, more := (store.Ref{}), true; err == nil && more; {
		var list []store.Stream
		list, err = d.reader.Streams(ctx, after, pageSize)
		for _, s := range list {
			after = s.Ref
			d.streams[s.Ref] = s
		}
		more = len(list) == pageSize
	}
	return err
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
func (d *currentData) observe(_ context.Context, c *comparison, record archive.Record) error {
	if record.Stream != nil {
		c.streams = append(c.streams, *record.Stream)
	}
	if record.Run == nil {
		return nil
	}
	ref := c.streams[len(c.streams)-1].Ref
	current, ok := d.streams[ref]
	if !ok || current.Head < record.Run.First || current.Head > record.Run.Last() {
		return nil
	}
	link, err := linkAt(*record.Run, current.Head)
	if c.links == nil {
		c.links = make(map[store.Ref]protocol.Link)
	}
	c.links[ref] = link
	return err
}

// diff returns the change to each stream, sorted by space and name.
func (d *currentData) diff(ctx context.Context, c comparison) ([]RestoredStream, error) {
	var list []RestoredStream
	inBackup := make(map[store.Ref]bool, len(c.streams))
	for _, s := range c.streams {
		inBackup[s.Ref] = true
		current := d.streams[s.Ref]
		change, err := d.classify(ctx, c, s, current)
		if err != nil {
			return nil, err
		}
		list = append(list, RestoredStream{console.StreamRef(s.Ref), change, current.Head, s.Head})
	}
	for ref, current := range d.streams {
		if !inBackup[ref] {
			list = append(list, RestoredStream{console.StreamRef(ref), FateGone, current.Head, 0})
		}
	}
	slices.SortFunc(list, func(a, b RestoredStream) int {
		return cmp.Or(cmp.Compare(a.Space, b.Space), cmp.Compare(a.Name, b.Name))
	})
	return list, nil
}

// classify returns the change from current to the backup's stream s.
func (d *currentData) classify(ctx context.Context, c comparison, s, current store.Stream) (Fate, error) {
	switch {
	case current.Head == 0:
		return FateNew, nil
	case current.Identity != s.Identity:
		return FateReplaced, nil
	case current.Head <= s.Head:
		if c.links[s.Ref] != current.Link {
			return FateDiverged, nil
		}
		if current.Head < s.Head {
			return FateForward, nil
		}
		return FateSame, nil
	}
	// The backup is shorter. Check whether it is a prefix of the current stream.
	at, err := d.reader.Record(ctx, s.Ref, s.Head)
	_, damaged := errors.AsType[*store.DamagedError](err)
	switch {
	case damaged:
		return FateBack, nil // no link to compare with
	case err != nil:
		return "", err
	case at.Link != s.Link:
		return FateDiverged, nil
	default:
		return FateBack, nil
	}
}
