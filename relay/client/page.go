package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"net/http"

	"hearth/relay/client/internal/state"
	"hearth/relay/protocol"
)

type page struct {
	Stream  protocol.Identity `cbor:"0,keyasint"`
	Head    uint64            `cbor:"2,keyasint"`
	Entries []pageEntry       `cbor:"3,keyasint"`
}

type pageEntry struct {
	Seq   uint64 `cbor:"0,keyasint"`
	Epoch uint32 `cbor:"1,keyasint"`
	Link  []byte `cbor:"2,keyasint"`
	Data  []byte `cbor:"3,keyasint"`
}

// noLimit reads to the head.
const noLimit = math.MaxInt

// start returns the cursor before the first entry of a stream.
func start(id protocol.Identity) Cursor { return Cursor{Stream: id, Link: protocol.Genesis(id)} }

// entries iterates over at most limit entries after a cursor, still encrypted. It verifies
// the chain and the receipts. The zero cursor is the start of any stream with the name.
func (r *remote) entries(ctx context.Context, after Cursor, limit int, receipts []state.Receipt) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		for at, left := after, limit; left > 0; {
			count := min(left, protocol.MaxPageEntries)
			path := fmt.Sprint(r.entriesPath(), "?limit=", count)
			if at != (Cursor{}) {
				path += "&after=" + at.String()
			}
			var p page
			err := r.call(ctx, http.MethodGet, path, nil, &p)
			if at == (Cursor{}) {
				at = start(p.Stream)
			}
			if err == nil {
				err = p.verify(at, count, receipts)
			}
			if err != nil {
				yield(Entry{}, err)
				return
			}
			for _, e := range p.Entries {
				next := Cursor{Stream: at.Stream, Seq: e.Seq, Link: protocol.Link(e.Link)}
				if !yield(Entry{Data: e.Data, Epoch: e.Epoch, Cursor: next, Previous: at}, nil) {
					return
				}
				at = next
			}
			if at.Seq == p.Head {
				return
			}
			left -= len(p.Entries)
		}
	}
}

// verify checks that p continues the chain after a cursor and agrees with the receipts.
func (p *page) verify(after Cursor, limit int, receipts []state.Receipt) error {
	count := len(p.Entries)
	end := after.Seq + uint64(count)
	switch {
	case p.Stream != after.Stream:
		return ErrReplaced
	case count > limit, end > p.Head, count == 0 && end < p.Head:
		return fmt.Errorf("%w: received %d entries after position %d of %d", ErrCorrupt, count, after.Seq, p.Head)
	}
	chain := protocol.NewChain(after.Seq, after.Link)
	for _, e := range p.Entries {
		if link := chain.Next(e.Epoch, e.Data); e.Seq != chain.Seq() || !bytes.Equal(e.Link, link[:]) {
			return corruptEntry(chain.Seq(), errors.New("broken hash chain"))
		}
	}
	for _, r := range receipts {
		switch {
		case r.Seq > p.Head:
			return fmt.Errorf("%w: this device wrote entry %d, but the stream ends at %d", ErrAhead, r.Seq, p.Head)
		case r.Seq > after.Seq && r.Seq <= end && !bytes.HasSuffix(p.Entries[r.Seq-after.Seq-1].Data, r.Tag):
			return fmt.Errorf("%w: entry %d differs from what this device wrote", ErrDiverged, r.Seq)
		}
	}
	return nil
}
