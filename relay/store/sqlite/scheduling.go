package sqlite

import (
	"time"
)

const (
	// maxCommitDelay is about one fsync on a fast disk, which is what a writer loses by
	// missing a commit.
	maxCommitDelay = time.Millisecond

	// targetGroup is the group size above which waiting does not pay. Such a group takes
	// as much CPU time as an fsync, so the next one can be prepared during the sync.
	targetGroup = 16

	// maxBackoff is the maximum number of commits that skip the delay after unsuccessful
	// waits.
	maxBackoff = 64
)

// commitDelay predicts how many writers will join the next commit. Most clients send
// their next batch right after a response; without a short delay, half of them miss the
// commit and wait for two fsyncs.
type commitDelay struct {
	size  int           // active writers at the end of the last commit
	delay time.Duration // how long to wait for that many

	// Commits left that skip the delay, and the current exponential backoff.
	skip, backoff int
}

// observe records a commit that started at begin. size counts its requests and the queued
// ones.
func (c *commitDelay) observe(begin time.Time, size int) {
	c.size, c.delay = size, min(time.Since(begin)/2, maxCommitDelay)
}

// wait adds requests to group until it has the predicted size or the delay expires. A
// single writer never waits.
func (c *commitDelay) wait(group []*request, queue <-chan *request, closing <-chan struct{}) []*request {
	want := min(c.size, targetGroup)
	if len(group) >= want {
		return group
	}
	if c.skip > 0 {
		c.skip--
		return group
	}
	before := len(group)
	timer := time.NewTimer(c.delay)
	defer timer.Stop()
	for len(group) < want {
		select {
		case r := <-queue:
			group = append(group, r)
			continue
		case <-timer.C:
		case <-closing:
		}
		break
	}
	if len(group) > before {
		c.backoff = 0
	} else {
		c.backoff = min(2*c.backoff+1, maxBackoff)
		c.skip = c.backoff
	}
	return group
}

const (
	// maxSliceBytes is the number of wire bytes of large operations per transaction, about
	// 10 ms of work. A single entry may exceed it. Longer time slices do not improve
	// throughput.
	maxSliceBytes = 1 << 20

	// maxSmall is the size in bytes up to which an operation never waits for a time slice.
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
	f.took, f.waited = time.Since(begin), anySmall(group)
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
