package sqlite

import "time"

const (
	// maxSliceBytes is the number of wire bytes of large operations per transaction, about
	// 10 ms of work. A single entry may exceed it. Longer time slices do not improve
	// throughput.
	maxSliceBytes = 1 << 20

	// maxSmall is the size in bytes up to which an operation never waits for a time slice.
	// A larger batch is written in steps, so that small writers keep their latency, and a huge
	// batch is never fully in memory.
	maxSmall = 64 << 10

	// pauseFactor is the time reserved for small operations after a time slice, relative
	// to the time slice's duration. Large operations keep two thirds of the time.
	pauseFactor = 0.5

	// longPauseFactor applies after a time slice longer than shortSlice. A 16 MiB entry
	// cannot be split and takes 100 ms or more. With this factor, it delays less than 1%
	// of a client's small batches, and large operations keep a third of the time.
	longPauseFactor = 2
	shortSlice      = 30 * time.Millisecond
)

// fairness shares the writer between large and small operations. After a time slice of
// large ones that delayed small ones, only small ones run for a while. Without small
// operations, large ones never wait.
type fairness struct {
	until time.Time // large operations are paused until then

	// The duration of the last time slice, and whether it delayed small operations.
	took   time.Duration
	waited bool
}

// budget returns the bytes that large operations may write in the next transaction.
func (f *fairness) budget() int {
	if f.remainingPause() > 0 {
		return 0
	}
	return maxSliceBytes
}

// remainingPause returns how long large operations must still wait.
func (f *fairness) remainingPause() time.Duration { return time.Until(f.until) }

// observe records a time slice that started at begin.
func (f *fairness) observe(begin time.Time, group []*request) {
	f.took = time.Since(begin)
	f.waited = anySmall(group)
}

// schedule starts a pause if the last time slice delayed small operations, including
// those now in group.
func (f *fairness) schedule(group []*request) {
	if f.took > 0 && (f.waited || anySmall(group)) {
		f.until = time.Now().Add(pauseAfter(f.took))
	}
	f.took = 0
}

// pauseAfter returns the time reserved for small operations after a time slice.
func pauseAfter(took time.Duration) time.Duration {
	if took > shortSlice {
		return longPauseFactor * took
	}
	return time.Duration(pauseFactor * float64(took))
}

// anySmall reports whether group has a small operation that is not queued behind a large
// one on the same stream.
func anySmall(group []*request) bool {
	var blocked blockedStreams
	for _, r := range group {
		switch {
		case r.op.large():
			if blocked == nil {
				blocked = make(blockedStreams)
			}
			blocked.add(r.op)
		case !blocked[r.op.ref()]:
			return true
		}
	}
	return false
}
