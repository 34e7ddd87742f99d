package sqlite

import (
	"testing"
	"testing/synctest"
	"time"
)

// The writer waits briefly for predicted requests, never delays a single client, and
// backs off if none arrive.
func TestCommitDelay(t *testing.T) {
	t.Parallel()
	const took = 600 * time.Microsecond // duration of the previous commit
	enqueue := func(queue chan<- *request, n int) {
		for range n {
			queue <- new(request)
		}
	}
	for name, tt := range map[string]struct {
		size       int // predicted group size
		queued     int // requests already in the group
		arriving   int // requests that arrive after a third of the delay
		want       int // final group size
		waited     time.Duration
		waitsAgain bool // the next commit waits too
	}{
		"alone":             {size: 1, queued: 1, want: 1},
		"first commit":      {size: 0, queued: 3, want: 3},
		"all queued":        {size: 4, queued: 4, want: 4},
		"all arrive":        {size: 4, queued: 1, arriving: 3, want: 4, waited: took / 6, waitsAgain: true},
		"some arrive":       {size: 4, queued: 1, arriving: 1, want: 2, waited: took / 2, waitsAgain: true},
		"none arrive":       {size: 4, queued: 1, want: 1, waited: took / 2},
		"already at target": {size: 100, queued: targetGroup, arriving: 1, want: targetGroup},
		"reaches target":    {size: 100, queued: targetGroup - 1, arriving: 2, want: targetGroup, waited: took / 6, waitsAgain: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				queue, closing := make(chan *request, targetGroup), make(chan struct{})
				begin := time.Now()
				time.Sleep(took)
				var c commitDelay
				c.observe(begin, tt.size)
				time.AfterFunc(took/6, func() { enqueue(queue, tt.arriving) })
				begin = time.Now()
				group := c.wait(make([]*request, tt.queued), queue, closing)
				if waited := time.Since(begin); len(group) != tt.want || waited != tt.waited {
					t.Errorf("got %d requests after %v, want %d after %v", len(group), waited, tt.want, tt.waited)
				}
				if tt.waited == 0 {
					return
				}
				begin = time.Now()
				c.wait(make([]*request, 1), make(chan *request), closing)
				if waits := time.Since(begin) > 0; waits != tt.waitsAgain {
					t.Errorf("next commit waits = %v, want the opposite", waits)
				}
			})
		})
	}
}

// If no requests arrive, few commits wait, each for at most maxCommitDelay. Closing ends
// the wait.
func TestCommitDelayBackoff(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		queue, closing := make(chan *request), make(chan struct{})
		waited := time.Duration(0)
		var c commitDelay
		wait := func() time.Duration {
			begin := time.Now()
			c.observe(begin.Add(-time.Second), 2)
			c.wait(make([]*request, 1), queue, closing)
			return time.Since(begin)
		}
		for range 1000 {
			waited += wait()
		}
		if waited > 30*maxCommitDelay {
			t.Errorf("1,000 commits waited %v, want at most 30 delays", waited)
		}
		close(closing)
		for range 2 * maxBackoff {
			if wait() > 0 {
				t.Error("waited after close")
			}
		}
	})
}
