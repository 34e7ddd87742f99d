package automation

import (
	"context"
	"iter"
	"slices"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// reader reads a stream of either kind sequentially.
type reader struct {
	store       Store
	ref         store.Ref
	withoutData bool

	at     protocol.Cursor // the last entry read or skipped
	linked bool            // whether at is a full cursor, not just a position
	head   uint64          // the stream's head at the last read
	opaque *opaqueRenderer // set once the stream is known to be opaque
}

// moveTo seeks to a position whose link is unknown.
func (r *reader) moveTo(seq uint64) { r.at, r.linked = protocol.Cursor{Seq: seq}, false }

// advance marks e as read.
func (r *reader) advance(e renderedEntry) { r.at.Seq, r.at.Link, r.linked = e.seq, e.link, true }

// entryBatch holds consecutive entries of a stream.
type entryBatch struct {
	page    store.Page     // for an event stream
	records []store.Record // for an opaque stream
	opaque  *opaqueRenderer
}

// maxOpaqueBatch limits the opaque entries per read. That many typical entries fill about
// one batch of frames.
const maxOpaqueBatch = 64

// read reads the next entries within the given position, count and approximate byte
// limits, and at least one if any exists. Once r.opaque is set, one must exist. The
// caller must release the batch.
func (r *reader) read(ctx context.Context, upTo uint64, entries, bytes int) (*entryBatch, error) {
	if r.opaque == nil {
		req := store.Read{Ref: r.ref, Behind: r.at.Seq, Entries: entries, Bytes: bytes}
		if r.linked {
			req.After = &r.at
		}
		page, err := r.store.Page(ctx, req)
		if err != nil {
			return nil, err
		}
		r.at.Stream, r.head = page.Stream, page.Head
		if page.Count == 0 {
			r.at, r.linked = page.Cursor(), true
		}
		if page.Kind == store.Events || page.Count == 0 {
			return &entryBatch{page: page}, nil
		}
		page.Release()
		upTo = min(upTo, page.Head)
		r.opaque = newOpaqueRenderer(r.ref.Name, page.Stream, r.withoutData)
	}
	r.at.Stream = r.opaque.identity
	records, err := r.readOpaque(ctx, min(uint64(entries), maxOpaqueBatch, upTo-r.at.Seq))
	if err != nil {
		return nil, err
	}
	return &entryBatch{records: records, opaque: r.opaque}, nil
}

// readOpaque reads the next 1 to n entries.
func (r *reader) readOpaque(ctx context.Context, n uint64) ([]store.Record, error) {
	for {
		records, err := r.store.Back(ctx, r.ref, r.at.Seq+n+1, int(n))
		if err != nil {
			return nil, err
		}
		if records[len(records)-1].Seq == r.at.Seq+1 {
			slices.Reverse(records)
			return records, nil
		}
		// The backward read hit its size limit before reaching r.at.
		n = min(n/2, uint64(len(records)))
	}
}

// all iterates over the entries. It stops with an error at a corrupt entry.
func (s *entryBatch) all() iter.Seq2[renderedEntry, error] {
	return func(yield func(renderedEntry, error) bool) {
		for _, r := range s.records {
			if !yield(s.opaque.render(r), nil) {
				return
			}
		}
		for e, err := range s.page.All() {
			if !yield(renderEvent(e), err) || err != nil {
				return
			}
		}
	}
}

func (s *entryBatch) release() { s.page.Release() }
