package sqlite

import (
	"math"
	"sync"

	"hearth/internal/data/diskspace"
	"hearth/relay/store"
)

// systemStream is exempt from quotas, so that a full space still gets system events and
// they never fill it.
const systemStream = "_relay"

// quota limits the entry bytes of a space.
type quota struct {
	limit uint64
}

// quotas holds the spaces that have a quota. The map does not change after Open.
type quotas map[string]*quota

func newQuotas(limits map[string]uint64) quotas {
	all := make(quotas, len(limits))
	for space, limit := range limits {
		all[space] = &quota{limit: limit}
	}
	return all
}

// of returns the quota that applies to a stream, or nil.
func (all quotas) of(ref store.Ref) *quota {
	if ref.Name == systemStream {
		return nil
	}
	return all[ref.Space]
}

// spaceUsage counts the committed bytes of entries and blobs in every space.
type spaceUsage struct {
	mu    sync.Mutex
	bytes map[string]uint64
}

func (u *spaceUsage) add(ref store.Ref, bytes uint64) {
	if ref.Name == systemStream {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.bytes == nil {
		u.bytes = make(map[string]uint64)
	}
	u.bytes[ref.Space] += bytes
}

func (u *spaceUsage) of(space string) uint64 {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.bytes[space]
}

// Quota returns a space's quota and usage in bytes, and reports whether it has a quota.
// Without one, limit is math.MaxUint64.
func (s *Store) Quota(space string) (limit, used uint64, ok bool) {
	used = s.writer.usage.of(space)
	if q := s.writer.quotas[space]; q != nil {
		return q.limit, used, true
	}
	return math.MaxUint64, used, false
}

// meteredOp is an operation that a quota or a [diskspace.Floor] can refuse.
type meteredOp interface {
	operation

	// entryBytes returns an upper bound for the entry data that the operation adds.
	entryBytes() uint64

	// wireBytes estimates the size of these entries with their framing and index.
	wireBytes() int
}

func (a *appendOp) wireBytes() int { return a.size }

// maxIDPages is about the size of the index of event IDs on a small disk. The floor of a larger disk
// has room for further pages.
const maxIDPages = 256

// wireBytes counts an index page for each ID from the client, because these IDs are scattered.
// The page takes new space only in the WAL, but [diskRoom.claim] counts it twice.
func (p *publishOp) wireBytes() int { return p.size + min(p.clientIDs, maxIDPages)*pageSize/2 }

func (a *appendOp) entryBytes() uint64 { return uint64(a.Batch.Entries.Bytes()) }

func (p *publishOp) entryBytes() (n uint64) {
	for i, e := range p.events {
		if !e.duplicate {
			n += uint64(len(p.Events[i].JSON) + len(e.origin) + 2*len(e.id) + len(e.chain) + envelopeOverhead)
		}
	}
	return n
}

// initReservations reserves quota for the large operations that an earlier transaction
// started.
func (t *transaction) initReservations(group []*request) {
	if len(t.w.quotas) == 0 {
		return
	}
	t.reserved = make(map[*quota]uint64)
	for _, r := range group {
		if op, ok := r.op.(meteredOp); ok && r.started {
			t.reserved[t.w.quotas.of(op.ref())] += op.entryBytes()
		}
	}
}

// admit reserves quota and disk space for all of op.
func (t *transaction) admit(op meteredOp) error {
	if err := t.reserveQuota(op); err != nil {
		return err
	}
	return t.reserveDisk(op.ref(), op.wireBytes(), diskspace.EntryFloor)
}

// reserveQuota reserves quota for all of op, or returns a *store.QuotaError.
func (t *transaction) reserveQuota(op meteredOp) error {
	q := t.w.quotas.of(op.ref())
	if q == nil {
		return nil
	}
	bytes := op.entryBytes()
	if t.w.usage.of(op.ref().Space)+t.reserved[q]+bytes > q.limit {
		return &store.QuotaError{Space: op.ref().Space, Limit: q.limit}
	}
	t.reserved[q] += bytes
	return nil
}
