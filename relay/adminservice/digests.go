package adminservice

import (
	"context"
	"log/slog"
	"runtime"
	"slices"
	"sync"
	"time"

	"hearth/internal/base/wake"
	"hearth/relay/browse"
	"hearth/relay/store"
)

const (
	// maxDigestBytes limits the memory of all digests with their tables. It is enough for about two years
	// of a house's events.
	maxDigestBytes = 128 << 20

	// A step reads digestStepBytes of entries or digestStepStreams heads, in a few milliseconds.
	digestStepBytes   = 256 << 10
	digestStepStreams = 1000
)

// Digests builds and holds the digests of a running relay's full blocks, and keeps them in a file for the
// next start. A digest stays true, because entries never change, and an erasure, a restore or a repair
// needs a stopped relay and deletes the file.
type Digests struct {
	blockSize uint64
	limit     int           // of the memory, in bytes
	rest      func() int    // the ratio of sleep to work
	filled    chan struct{} // signals a new full block

	// Only Run uses these fields.
	file *digestFile // nil after a failed write
	log  *slog.Logger

	mu  sync.Mutex
	set *digestSet // only Run changes it, and so reads it without the lock
}

// NewDigests returns an empty set. After each step, [Digests.Run] sleeps rest() times as long as it has worked.
func NewDigests(rest func() int) *Digests {
	return &Digests{
		blockSize: browse.BlockSize, limit: maxDigestBytes, rest: rest,
		filled: make(chan struct{}, 1), set: newDigestSet(maxDigestBytes),
	}
}

// NoteCommit wakes Run if a commit has filled a block.
func (d *Digests) NoteCommit(moves []store.Moved) {
	if slices.ContainsFunc(moves, func(m store.Moved) bool { return m.Head/d.blockSize > m.Before/d.blockSize }) {
		wake.Signal(d.filled)
	}
}

// Run loads the file at path, and then builds the missing digests until ctx is done. It starts to
// build after the delay, or when a block fills.
func (d *Digests) Run(ctx context.Context, db Reader, path string, delay time.Duration, log *slog.Logger) {
	d.log = log
	d.file = &digestFile{path: path}
	defer d.file.close()
	d.load(ctx, db)

	wake.Wait(ctx, d.filled, delay)
	for ctx.Err() == nil {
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

// extend adds the missing blocks of a stream. It stops at a block that is unreadable or breaks the
// hash chain, which the verification and the scans report.
func (d *Digests) extend(ctx context.Context, db Reader, s store.Stream) {
	key := digestKey{s.Ref, s.Identity}
	for index := uint64(len(d.set.digests(key))); index < s.Head/d.blockSize; index++ {
		digest, err := d.build(ctx, db, s, index*d.blockSize+1)
		if err != nil {
			return
		}
		end, err := d.readEnd(ctx, db, s.Ref, index)
		if err != nil {
			return
		}

		b := block{Index: index, End: end, Digest: digest}
		d.mu.Lock()
		d.set.add(key, b)
		d.mu.Unlock()

		d.save(digestRecord{key, b})
	}
}

// save adds a block to the file, which may grow to one and a half times the limit of the memory. After
// a failure it saves nothing more, because the next start would take the missing blocks for dropped.
func (d *Digests) save(record digestRecord) {
	if d.file == nil {
		return
	}

	if err := d.file.save(d.set, record, int64(d.limit+d.limit/2)); err != nil {
		d.log.Warn("cannot save the digests for searches, so the next start builds them again", "error", err)
		d.file.close()
		d.file = nil
	}
}

// build returns the digest of the block that starts at first, or nil if the block gets none. It checks
// the link of each entry, because a chart takes its values from the digest without a further check.
func (d *Digests) build(ctx context.Context, db Reader, s store.Stream, first uint64) (*browse.Digest, error) {
	builder := browse.NewDigestBuilder(s.Kind, first)
	last := first + d.blockSize - 1
	for next, more := first, true; more && next <= last; {
		start := time.Now()
		size := 0
		err := db.Search(ctx, s.Ref, next, last, nil, func(r *store.Record) (check, proceed bool) {
			more = builder.Add(r)
			next = r.Seq + 1
			size += len(r.Data)
			return true, more && size < digestStepBytes
		})
		if err != nil {
			return nil, err
		}
		d.pause(ctx, start)
	}
	return builder.Digest(), nil
}

// readEnd reads the last entry of a stream's block.
func (d *Digests) readEnd(ctx context.Context, db Reader, ref store.Ref, index uint64) (end blockEnd, err error) {
	last := (index + 1) * d.blockSize
	err = db.ScanAt(ctx, ref, []uint64{last}, func(r *store.Record) {
		end = blockEnd{Link: r.Link, WrittenAt: r.WrittenAt.UnixMilli()}
	})
	return end, err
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
	return browse.Blocks{Size: d.blockSize, Digests: d.set.digests(digestKey{s.Ref, s.Identity})}
}
