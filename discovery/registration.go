package discovery

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"github.com/miekg/dns"
)

const (
	// Probing takes about a second. RFC 6762, section 8.1, requires three probes.
	numProbes     = 4
	probeInterval = 250 * time.Millisecond
	// Announcements are repeated at doubling intervals to survive packet loss (RFC 6762,
	// section 8.3).
	numAnnouncements = 3
	announceInterval = time.Second
	// retryDelay follows a failed send. An interface that just came up often rejects the
	// first packets.
	retryDelay = time.Second
	// Responses with shared records are delayed randomly to avoid collisions (RFC 6762,
	// section 6).
	minResponseDelay, maxResponseDelay = 20 * time.Millisecond, 120 * time.Millisecond
	// responseInterval limits how often a record is multicast on an interface (RFC 6762,
	// section 6).
	responseInterval = time.Second
	// probeResponseInterval is the same limit for responses to probes.
	probeResponseInterval = 250 * time.Millisecond
)

// A registration is the state of the service on one interface. It probes, then announces,
// then answers queries.
type registration struct {
	conn              *conn
	probesSent        int
	announcementsSent int
	next              time.Time               // next probe or announcement; zero when finished
	announcedAddrs    []netip.Addr            // last announced addresses, kept for withdrawal
	pending           recordSet               // records awaiting a response
	due               time.Time               // when to send them; zero if none
	urgent            bool                    // the response is to a probe
	sent              map[recordSet]time.Time // last multicast of each kind
	err               error                   // error of the last send
}

func newRegistration(c *conn, now time.Time) *registration {
	return &registration{conn: c, next: now, sent: make(map[recordSet]time.Time)}
}

// inherit copies state from the interface's previous registration. An interface that kept
// an address is on the same network and skips probing.
func (r *registration) inherit(prev *registration) {
	r.announcedAddrs = prev.announcedAddrs
	if prev.announced() && r.conn.iface.hasAddr(prev.conn.iface.owns) {
		r.probesSent, r.announcementsSent = numProbes, 1
	}
}

// announced reports whether at least one announcement was sent.
func (r *registration) announced() bool { return r.announcementsSent > 0 }

// restart returns to probing.
func (r *registration) restart(now time.Time) {
	r.probesSent, r.announcementsSent, r.next = 0, 0, now
	r.pending, r.due, r.urgent = noRecords, time.Time{}, false
	clear(r.sent)
}

// reannounce repeats the announcement after a change.
func (r *registration) reannounce(now time.Time) {
	if r.announced() {
		r.announcementsSent, r.next = 1, now
	}
}

// defend asserts the name now and again later. Peers that just cached the conflicting
// records flush them only after goodbyeDelay.
func (r *registration) defend(now time.Time) {
	r.scheduleResponse(kindPTR|kindSRV|kindTXT, false, now)
	r.announcementsSent = min(r.announcementsSent, numAnnouncements-2)
	if r.next.IsZero() {
		r.next = now.Add(2 * goodbyeDelay)
	}
}

// goodbye withdraws the announced records. While probing it withdraws only addresses,
// because the name may belong to another host.
func (r *registration) goodbye(z *zone) error {
	records := kindHost
	if r.announced() {
		records = ownRecords
	}
	if len(r.announcedAddrs) == 0 {
		return nil
	}
	err := r.conn.send(z.goodbye(records, r.announcedAddrs))
	r.announcedAddrs = nil
	return err
}

// step sends any probe, announcement or response that is due.
func (r *registration) step(z *zone, now time.Time) {
	if !r.next.IsZero() && !now.Before(r.next) {
		r.probeOrAnnounce(z, now)
	}
	if !r.due.IsZero() && !now.Before(r.due) {
		r.respond(z, now)
	}
}

// respond multicasts the pending records. Rate-limited ones stay pending.
func (r *registration) respond(z *zone, now time.Time) {
	pause := responseInterval
	if r.urgent {
		pause = probeResponseInterval
	}
	ready, later := noRecords, time.Time{}
	for k := kindType; k <= kindHost; k <<= 1 {
		earliest := r.sent[k].Add(pause)
		switch {
		case r.pending&k == 0:
		case !earliest.After(now):
			ready |= k
		case later.IsZero() || earliest.Before(later):
			later = earliest
		}
	}
	if ready != noRecords {
		r.multicast(z.response(ready, z.addresses(r.conn.iface)), ready, now)
	}
	r.pending &^= ready
	r.due, r.urgent = later, r.urgent && !later.IsZero()
}

func (r *registration) probeOrAnnounce(z *zone, now time.Time) {
	addresses := z.addresses(r.conn.iface)
	if r.probesSent < numProbes {
		if r.multicast(z.probe(addresses), noRecords, now) {
			r.probesSent++
			r.next = now.Add(probeInterval)
		}
		return
	}
	m := z.response(allRecords, addresses)
	lost := slices.DeleteFunc(slices.Clone(r.announcedAddrs), func(a netip.Addr) bool { return slices.Contains(addresses, a) })
	m.Answer = append(m.Answer, z.goodbye(kindHost, lost).Answer...)
	if !r.multicast(m, allRecords, now) {
		return
	}
	r.announcedAddrs = addresses
	r.announcementsSent++
	if r.announcementsSent >= numAnnouncements {
		r.next = time.Time{}
	} else {
		r.next = now.Add(announceInterval << (r.announcementsSent - 1))
	}
}

// multicast sends m and records the time. On failure it schedules a probe or an
// announcement, which repeats until sending works again.
func (r *registration) multicast(m *dns.Msg, records recordSet, now time.Time) bool {
	if r.err = r.conn.send(m); r.err != nil {
		r.err = fmt.Errorf("multicast failed: %w", r.err)
		r.next = now.Add(retryDelay)
		return false
	}
	for k := kindType; k <= kindHost; k <<= 1 {
		if records&k != 0 {
			r.sent[k] = now
		}
	}
	return true
}

// scheduleResponse queues records for a response. Urgent responses skip the random delay.
func (r *registration) scheduleResponse(want recordSet, urgent bool, now time.Time) {
	if want == noRecords || !r.announced() {
		return
	}
	at := now
	if want&(kindType|kindPTR) != 0 && !urgent {
		at = at.Add(minResponseDelay + rand.N(maxResponseDelay-minResponseDelay))
	}
	r.pending |= want
	r.urgent = r.urgent || urgent
	if r.due.IsZero() || at.Before(r.due) {
		r.due = at
	}
}

// nextWakeup returns when step has work to do, or zero.
func (r *registration) nextWakeup() time.Time {
	if r.due.IsZero() || !r.next.IsZero() && r.next.Before(r.due) {
		return r.next
	}
	return r.due
}
