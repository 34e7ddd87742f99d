package adminservice

import (
	"context"
	"runtime"
	"slices"
	"sync"
	"time"

	"hearth/internal/base/wake"
	"hearth/relay/browse"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

const (
	// maxDigestBytes limits the memory of all digests. It is enough for about two years of a house's events.
	maxDigestBytes = 64 << 20

	// A stream takes up to streamOverhead bytes in the map, and a block up to blockOverhead in its slice.
	streamOverhead = 512
	blockOverhead  = 16

	// A step reads digestStepBytes of entries or digestStepStreams heads, in a few milliseconds.
	digestStepBytes   = 256 << 10
	digestStepStreams = 1000
)

// Digests builds and holds the digests of a running relay's full blocks. A digest stays true, because
// entries never change, and an erasure, a restore or a repair needs a stopped relay.
type Digests struct {
	blockSize uint64
	room      int           // bytes; negative once a digest has not fit
	rest      func() int    // the ratio of sleep to work
	filled    chan struct{} // signals a new full block

	mu      sync.Mutex
	streams map[digestKey][]*browse.Digest // the slices only grow, so scans share them
}

type digestKey struct {
	ref      store.Ref
	identity protocol.Identity
}

// NewDigests returns an empty set. After each step, [Digests.Run] sleeps rest() times as long as it has worked.
func NewDigests(rest func() int) *Digests {
	return &Digests{
		blockSize: browse.BlockSize, room: maxDigestBytes, rest: rest,
		filled: make(chan struct{}, 1), streams: make(map[digestKey][]*browse.Digest),
	}
}

// NoteCommit wakes Run if a commit has filled a block.
func (d *Digests) NoteCommit(moves []store.Moved) {
	if slices.ContainsFunc(moves, func(m store.Moved) bool { return m.Head/d.blockSize > m.Before/d.blockSize }) {
		wake.Signal(d.filled)
	}
}

// Run builds digests until ctx is done or their memory is full. It starts after the delay, or when a block fills.
func (d *Digests) Run(ctx context.Context, db Reader, delay time.Duration) {
	wake.Wait(ctx, d.filled, delay)
	for ctx.Err() == nil && d.room >= 0 {
		d.catchUp(ctx, db)
		select {
		case <-d.filled:
		case <-ctx.Done():
		}
	}
}

// catchUp extends the digests of all streams. After an error, the next call continues.
func (d *Digests) catchUp(ctx context.Context, db Reader) {
	var after store.Ref
	for {
		start := time.Now()
		list, err := db.Streams(ctx, after, digestStepStreams)
		if err != nil || len(list) == 0 {
			return
		}
		d.pause(ctx, start)

		for _, s := range list {
			d.extend(ctx, db, s)
			after = s.Ref
		}
	}
}

// extend adds the missing digests of a stream. It stops at a block that it cannot read, which the
// verification and the scans report.
func (d *Digests) extend(ctx context.Context, db Reader, s store.Stream) {
	digests := d.blocks(s).Digests
	for d.room >= 0 && uint64(len(digests)) < s.Head/d.blockSize {
		digest, err := d.build(ctx, db, s, uint64(len(digests))*d.blockSize+1)
		if err != nil {
			return
		}

		d.room -= blockOverhead + digest.Size()
		if len(digests) == 0 {
			d.room -= streamOverhead
		}
		if d.room < 0 {
			return
		}

		digests = append(digests, digest)
		d.mu.Lock()
		d.streams[digestKey{s.Ref, s.Identity}] = digests
		d.mu.Unlock()
	}
}

// build returns the digest of the block that starts at first, or nil if the block gets none.
func (d *Digests) build(ctx context.Context, db Reader, s store.Stream, first uint64) (*browse.Digest, error) {
	builder := browse.NewDigestBuilder(s.Kind, first)
	last := first + d.blockSize - 1
	for next, more := first, true; more && next <= last; {
		start := time.Now()
		size := 0
		err := db.Scan(ctx, s.Ref, next, last, nil, func(r *store.Record) bool {
			more = builder.Add(r)
			next = r.Seq + 1
			size += len(r.Data)
			return more && size < digestStepBytes
		})
		if err != nil {
			return nil, err
		}
		d.pause(ctx, start)
	}
	return builder.Digest(), nil
}

// pause ends a step. Without a rest, it still yields the core, as a scan does.
func (d *Digests) pause(ctx context.Context, start time.Time) {
	wake.Sleep(ctx, time.Duration(d.rest())*time.Since(start))
	wake.YieldToForeground(ctx)
	runtime.Gosched()
}

// blocks returns the digests that a scan of s may use. A stopped relay, whose d is nil, has none.
// Neither has a damaged stream, whose scans must fail.
func (d *Digests) blocks(s store.Stream) browse.Blocks {
	if d == nil || s.Damage != nil {
		return browse.Blocks{}
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	return browse.Blocks{Size: d.blockSize, Digests: d.streams[digestKey{s.Ref, s.Identity}]}
}
