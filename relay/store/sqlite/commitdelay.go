package sqlite

import "time"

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
	c.size = size
	c.delay = min(time.Since(begin)/2, maxCommitDelay)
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
