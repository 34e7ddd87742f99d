package browse

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"hearth/internal/data/seal"
	"hearth/internal/series"
	"hearth/relay/admin"
)

// ErrReplaced means that the stream is no longer the stream that the reader started with.
var ErrReplaced = errors.New("the stream was replaced or restored; open it again")

// Source is a relay. If it is an [admin.Reducer] too, a [Summary] leaves the matches in the relay.
type Source interface {
	admin.Scanner
	EntryData(ctx context.Context, ref admin.StreamRef, position uint64) ([]byte, error)
}

// Reader reads one stream. It is safe for concurrent use.
type Reader struct {
	source    Source
	ref       admin.StreamRef
	identity  string
	events    bool
	entrySize uint64    // the average in bytes; 0 if unknown
	key       *seal.Key // nil unless the reader is unlocked
}

// NewReader returns a reader for the stream with the name, kind and identity of s.
func NewReader(source Source, s admin.Stream) *Reader {
	return &Reader{
		source: source, ref: s.StreamRef, identity: s.Identity, events: s.Kind == admin.KindEvents, entrySize: s.Bytes / max(s.Head, 1),
	}
}

// Query selects records. Zero fields select everything.
type Query struct {
	Search        string    // terms that must all hold, as in `room=attic celsius>30`; at most 1,000 characters
	Text          string    // words that must all occur; at most 1,000 characters
	Types         []string  // of events
	Actor         string    // a admin.Actor.Participant value; see [EntryActor] for entries
	Since, Until  time.Time // inclusive
	After, Before uint64    // exclusive positions
	Only          []uint64  // up to 1,000 ascending positions; they are read directly if the last ends a forward range
	Backward      bool      // newest first
	Limit         int       // matches
	Preview       bool      // the start of a large entry is enough, as for a row
	Parallel      bool      // scans may run ahead, on two of the relay's cores; LatestBy always uses two

	// UserData omits key entries, and the relay's own events unless Types or Search names their type.
	// A locked stream then gives [ErrLocked].
	UserData bool

	// LatestBy names a field, and keeps only the newest match of each of its values. It implies UserData.
	// With Changes, and for [Reader.Stats], it only names the groups.
	LatestBy string

	// Changes names a field, and keeps only the matches that change its value within their group, or
	// else within their type. It implies UserData, and ignores Backward and Limit.
	Changes string

	// Per divides the numbers of a summary into periods of this computer's time zone. It implies UserData.
	Per series.Unit

	// ShortNames lets the end of a path name the field of changes or numbers, as in a search. It also
	// makes a name an error if it would mix two fields, unless the name is a whole path.
	ShortNames bool

	// Now is the time until which the newest values last. The zero time stands for the start of the reading.
	Now time.Time

	// Warn, if set, receives what the numbers or changes leave out. The text is safe to display.
	Warn func(text string)

	// Skipped, if set, receives the entries that a search passes over because the key does not open them.
	Skipped func(position uint64)

	keyEntries   bool
	changesAfter uint64   // see resumeAfter
	wholePaths   []string // the names that have proved to be whole paths
}

func (q *Query) warn(text string) {
	if q.Warn != nil && text != "" {
		q.Warn(text)
	}
}

// Page is one step of an iteration.
type Page struct {
	Records     []Record // empty if the step found no match
	Last        uint64   // the last position examined; 0 if the range is empty
	Done, Total uint64   // positions examined so far, and in the whole range
}

// Pages iterates over the matches among the entries that exist when it starts. It yields at
// least one page or an error, and stops after an error.
func (r *Reader) Pages(ctx context.Context, q Query) iter.Seq2[Page, error] {
	if q.Changes != "" {
		return r.changePages(ctx, q)
	}
	if q.LatestBy != "" {
		return r.latestPages(ctx, q)
	}

	return func(yield func(Page, error) bool) {
		p, err := newPager(ctx, r, q)
		if err != nil {
			yield(Page{}, err)
			return
		}

		ctx, cancel := context.WithCancel(ctx)
		defer p.wait()
		defer cancel()

		for {
			page, err := p.next(ctx)
			if !yield(page, err) || err != nil {
				return
			}
			if page.Done == page.Total || p.remaining == 0 {
				return
			}
		}
	}
}

// Records is like Pages for single records. It calls progress, if not nil, after each page.
func (r *Reader) Records(ctx context.Context, q Query, progress func(done, total uint64)) iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		for page, err := range r.Pages(ctx, q) {
			if err != nil {
				yield(Record{}, err)
				return
			}

			for _, record := range page.Records {
				if !yield(record, nil) {
					return
				}
			}
			if progress != nil {
				progress(page.Done, page.Total)
			}
		}
	}
}

// Record returns the whole record at a position, or [admin.ErrNotFound].
func (r *Reader) Record(ctx context.Context, position uint64) (Record, error) {
	return r.recordAt(ctx, position, false)
}

func (r *Reader) recordAt(ctx context.Context, position uint64, preview bool) (Record, error) {
	for record, err := range r.Records(ctx, Query{After: position - 1, Before: position + 1, Preview: preview}, nil) {
		return record, err
	}
	return Record{}, fmt.Errorf("position %d: %w", position, admin.ErrNotFound)
}

// PositionAt returns the first position at or after t, or the head if all are older.
func (r *Reader) PositionAt(ctx context.Context, t time.Time) (uint64, error) {
	return r.source.PositionAt(ctx, admin.TimeQuery{StreamRef: r.ref, Time: t.UTC()})
}
