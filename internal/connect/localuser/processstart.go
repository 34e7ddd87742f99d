package localuser

import "time"

// clockTick exceeds the resolution of the times at which Windows says that a process or a socket was created.
const clockTick = 100 * time.Millisecond

// startedAfter reports whether a process is known to have started after a socket was created. The
// times are from the wall clock. A start in the future shows that the clock has gone back since,
// and then every new socket of the process looks older than the process.
func startedAfter(started, created, now time.Time) bool {
	if started.After(now) {
		return false
	}
	return started.Sub(created) > clockTick
}
