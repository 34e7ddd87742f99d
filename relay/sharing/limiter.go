package sharing

import (
	"net/netip"
	"time"
)

// These limits allow fewer than 80,000 guesses during the life of a code, out of 2^40.
const (
	failureWindow   = 10 * time.Second
	maxFailures     = 5   // per address and window
	maxFailingAddrs = 256 // per window; beyond that, all clients must wait
)

// failureLimiter limits wrong secrets per address, so that one guessing client does not
// block the others. It does not group IPv6 addresses, because a whole LAN shares a prefix.
type failureLimiter struct {
	start  time.Time
	counts map[netip.Addr]int
}

// allow reports whether addr may make an attempt.
func (l *failureLimiter) allow(addr netip.Addr) bool {
	if time.Since(l.start) >= failureWindow {
		l.start, l.counts = time.Now(), make(map[netip.Addr]int)
	}
	return l.counts[addr] < maxFailures && len(l.counts) < maxFailingAddrs
}

// record counts the failure of an allowed attempt.
func (l *failureLimiter) record(addr netip.Addr) { l.counts[addr]++ }
