package sqlite

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"

	"hearth/relay/protocol"
	"hearth/relay/store"

	"zombiezen.com/go/sqlite"
)

// wrongLink is the reason given for an entry that was altered after it was written.
const wrongLink = "link does not match the hash chain"

// corruptionSet holds the streams found corrupt since the store was opened. Operations on
// them fail; other streams are unaffected.
type corruptionSet struct {
	mu      sync.RWMutex
	streams map[store.Ref]*store.CorruptError
}

// record marks a stream as corrupt and returns the first error recorded for it.
func (d *corruptionSet) record(e *store.CorruptError) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if first, ok := d.streams[e.Ref]; ok {
		return first
	}
	if d.streams == nil {
		d.streams = make(map[store.Ref]*store.CorruptError)
	}
	d.streams[e.Ref] = e
	return e
}

// get returns the error recorded for a stream, or nil.
func (d *corruptionSet) get(ref store.Ref) error {
	d.mu.RLock()
	defer d.mu.RUnlock()
	if e, ok := d.streams[ref]; ok {
		return e
	}
	return nil
}

// all lists the errors by space and name.
func (d *corruptionSet) all() []*store.CorruptError {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return slices.SortedFunc(maps.Values(d.streams), func(a, b *store.CorruptError) int {
		return cmp.Or(cmp.Compare(a.Space, b.Space), cmp.Compare(a.Name, b.Name))
	})
}

// readError wraps an error from reading a stream's segments. SQLITE_CORRUPT marks only
// this stream as corrupt, since others may be intact.
func (d *corruptionSet) readError(ref store.Ref, seq uint64, err error) error {
	if isCorrupt(err) {
		return d.record(&store.CorruptError{Ref: ref, Seq: seq, Reason: "a page of the database is damaged"})
	}
	return wrapError("reading "+ref.Name, err)
}

func isCorrupt(err error) bool { return sqlite.ErrCode(err).ToPrimary() == sqlite.ResultCorrupt }

// checkHead checks that a stream's last segment ends at head with the given link. It
// returns the reason for a mismatch, or "".
func (r segmentRow) checkHead(found bool, head uint64, link protocol.Link) string {
	if !found {
		return "last entries are missing"
	}
	if r.last() != head {
		return fmt.Sprintf("entries end at position %d", r.last())
	}
	newest, rest, err := r.seek(head)
	switch {
	case err != nil:
		return err.Error()
	case len(rest) > 0:
		return "last segment has trailing data"
	case newest.Link != link:
		return "link of the last entry does not match the stream"
	}
	return ""
}
