package relay

import (
	"sync/atomic"
	"time"
)

// idleAfter is the time without requests and commits after which a relay counts as idle. A
// client at work leaves shorter gaps, and one that polls leaves much longer ones.
const idleAfter = 250 * time.Millisecond

// activity records when the relay last worked for a client.
type activity struct {
	started time.Time
	latest  atomic.Int64 // nanoseconds since started
}

func (a *activity) note() { a.latest.Store(int64(time.Since(a.started))) }

func (a *activity) idle() bool {
	return time.Since(a.started)-time.Duration(a.latest.Load()) >= idleAfter
}
