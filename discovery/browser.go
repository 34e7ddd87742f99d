package discovery

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/miekg/dns"

	"hearth/internal/base/wake"
)

const (
	// maxInitialDelay bounds the random delay of the first query, which keeps hosts from
	// querying in sync (RFC 6762, section 5.2).
	maxInitialDelay = 100 * time.Millisecond
	// The query interval doubles from one second to one hour (section 5.2). An active
	// browser uses a lower cap, so that it finds a service whose announcements were all
	// lost.
	minBackoff       = time.Second
	maxBackoff       = time.Hour
	maxActiveBackoff = time.Minute
	// activeWindow is how long a browser stays active after a call to Found.
	activeWindow = time.Minute
	// maxJitter staggers the liveness checks of browsers on the same network.
	maxJitter = 500 * time.Millisecond
	// A short search has time for only two ordinary queries, so Find adds up to findRetries
	// one-shot queries, which survive the loss of half of all multicast.
	findRetries       = 5
	findRetryInterval = 450 * time.Millisecond
)

// A Browser tracks the services of one type on the local networks. It is safe for
// concurrent use.
type Browser struct {
	cancel    context.CancelFunc
	done      chan struct{}
	changes   chan struct{}
	activated chan struct{} // signals that an idle browser became active
	retry     chan struct{} // requests an extra one-shot query

	mu       sync.Mutex
	found    []Found
	err      error     // set if no interface is usable
	lastRead time.Time // last call to Found
}

// Browse discovers services of a type such as "_name._tcp" until ctx is done or Close is
// called. If there is no network, it waits for one. It fails only if typ is invalid.
func Browse(ctx context.Context, typ string, o Options) (*Browser, error) {
	if err := checkType(typ); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	b := &Browser{
		cancel: cancel, done: make(chan struct{}), changes: make(chan struct{}, 1), activated: make(chan struct{}, 1), lastRead: time.Now(),
		retry: make(chan struct{}, 1),
	}
	loop := &browseLoop{
		monitor: newInterfaceMonitor(o), typ: strings.ToLower(typ) + "." + domain, caches: make(map[string]*cache),
		activated: b.activated, retry: b.retry, active: b.active, publish: b.publish,
	}
	go func() {
		defer close(b.done)
		loop.run(ctx)
	}()
	return b, nil
}

// Find browses for the given duration and returns the services found. The error wraps
// [ErrNoNetwork] if no interface is usable at the end.
func Find(ctx context.Context, typ string, wait time.Duration, o Options) ([]Found, error) {
	b, err := Browse(ctx, typ, o)
	if err != nil {
		return nil, err
	}
	defer b.Close()

	for i := range findRetries {
		time.AfterFunc(time.Duration(i+1)*findRetryInterval, func() { wake.Signal(b.retry) }) // harmless after Close
	}

	if !wake.Sleep(ctx, wait) {
		return nil, ctx.Err()
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.found, b.err
}

// Found returns the current services, sorted by name. The caller may retain the slice. If
// Found is called at least once a minute, an unresponsive service is marked stale within
// 15 seconds; otherwise that can take minutes.
func (b *Browser) Found() []Found {
	now := time.Now()
	b.mu.Lock()
	defer b.mu.Unlock()
	if now.Sub(b.lastRead) > activeWindow {
		wake.Signal(b.activated)
	}
	b.lastRead = now
	return slices.Clone(b.found)
}

// active reports whether Found was called recently.
func (b *Browser) active(now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return now.Sub(b.lastRead) <= activeWindow
}

// Changes returns a channel that signals when the result of Found changes, ignoring
// SeenAt.
func (b *Browser) Changes() <-chan struct{} { return b.changes }

// Close stops the browser and waits for it to exit. Found keeps returning the last
// result.
func (b *Browser) Close() {
	b.cancel()
	<-b.done
}

func (b *Browser) publish(found []Found, problem error) {
	b.mu.Lock()
	same := slices.EqualFunc(found, b.found, func(x, y Found) bool {
		return x.Instance == y.Instance && x.Host == y.Host && x.Port == y.Port && x.Stale == y.Stale &&
			slices.Equal(x.Addresses, y.Addresses) && maps.Equal(x.TXT, y.TXT)
	})
	b.found, b.err = found, problem
	b.mu.Unlock()
	if !same {
		wake.Signal(b.changes)
	}
}

// A browseLoop holds the state owned by a Browser's goroutine.
type browseLoop struct {
	monitor   *interfaceMonitor
	typ       string            // fully qualified
	caches    map[string]*cache // by interface name
	activated <-chan struct{}
	retry     <-chan struct{}
	active    func(time.Time) bool
	publish   func([]Found, error)
	next      time.Time     // time of the next full query
	backoff   time.Duration // delay between that query and the following one
	last      time.Time     // time of the last query of any kind
	live      int           // number of services that were not stale in the last result
}

func (loop *browseLoop) run(ctx context.Context) {
	defer loop.monitor.close()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case p := <-loop.monitor.in:
			loop.handlePacket(p, time.Now())
		case <-loop.activated:
			loop.resetBackoff(time.Now())
		case <-loop.retry:
			loop.sendRetry()
		case <-timer.C:
		}
		now := time.Now()
		for _, ch := range loop.monitor.poll(now) {
			if ch.before != nil {
				loop.cache(ch.before.iface.name).recheckAll(now)
			}
			if ch.after != nil {
				loop.cache(ch.after.iface.name) // only interfaces with a cache are queried
			}
			loop.resetBackoff(now)
		}
		var found []Found
		active := loop.active(now)
		for _, c := range loop.caches {
			c.active = active
			c.expire(now)
			found = append(found, c.found(now)...)
		}
		loop.searchAfterLoss(found, now, active)
		loop.sendQueries(now, active)
		loop.publish(merge(found), loop.problem())
		timer.Reset(time.Until(loop.nextWakeup(now)))
	}
}

// cache returns the cache of an interface, creating it if needed.
func (loop *browseLoop) cache(ifaceName string) *cache {
	if loop.caches[ifaceName] == nil {
		loop.caches[ifaceName] = newCache(loop.typ, ifaceName)
		loop.caches[ifaceName].jitter = rand.N(maxJitter)
	}
	return loop.caches[ifaceName]
}

func (loop *browseLoop) handlePacket(p packet, now time.Time) {
	c := loop.cache(p.conn.iface.name)
	needsQuery := false
	switch {
	case p.msg.Response && p.conn.legacy:
		needsQuery = c.addLegacyResponse(p.msg, now)
	case p.msg.Response:
		needsQuery = c.addResponse(p.msg, now)
	case p.from.Port() == port: // only the sender sees the answer to a one-shot query
		c.observeQuery(p.msg, now)
	}
	if needsQuery {
		loop.resetBackoff(now)
	}
}

// searchAfterLoss restarts the query schedule of an active browser when a service goes stale
// or disappears. If packet loss was the cause, the service returns in seconds, not in a minute.
func (loop *browseLoop) searchAfterLoss(found []Found, now time.Time, active bool) {
	live := 0
	for _, f := range found {
		if !f.Stale {
			live++
		}
	}
	if active && live < loop.live {
		loop.resetBackoff(now)
	}
	loop.live = live
}

// resetBackoff restarts the query schedule, at least one second after the last query.
func (loop *browseLoop) resetBackoff(now time.Time) {
	next := now.Add(rand.N(maxInitialDelay))
	if earliest := loop.last.Add(minBackoff); earliest.After(next) {
		next = earliest
	}
	if loop.next.IsZero() || next.Before(loop.next) {
		loop.next, loop.backoff = next, minBackoff
	}
}

func (loop *browseLoop) sendQueries(now time.Time, active bool) {
	full := !loop.next.IsZero() && !now.Before(loop.next)
	for name, cache := range loop.caches {
		m := cache.query(full, now)
		c := loop.monitor.conn(name)
		switch {
		case c == nil && len(cache.services) == 0:
			delete(loop.caches, name) // the interface is gone and its records have expired
		case c != nil && m != nil:
			if active {
				loop.sendOneShot(c, m)
			}
			if err := c.send(m); err != nil {
				loop.monitor.log.Debug("sending query failed", "error", err)
			}
			loop.last = now
		}
	}
	if full {
		limit := maxBackoff
		if active {
			limit = maxActiveBackoff
		}
		loop.next = now.Add(loop.backoff)
		loop.backoff = min(2*loop.backoff, limit)
	}
}

// sendRetry browses with a one-shot query, outside the query schedule.
func (loop *browseLoop) sendRetry() {
	for _, c := range loop.monitor.conns {
		m := &dns.Msg{Question: []dns.Question{{Name: loop.typ, Qtype: dns.TypePTR, Qclass: dns.ClassINET}}}
		loop.sendOneShot(c, m)
	}
}

func (loop *browseLoop) sendOneShot(c *conn, m *dns.Msg) {
	if err := c.sendOneShot(m); err != nil {
		loop.monitor.log.Debug("sending one-shot query failed", "error", err)
	}
}

// nextWakeup returns the time of the next scheduled work.
func (loop *browseLoop) nextWakeup(now time.Time) time.Time {
	next := loop.monitor.next
	soonest := func(at time.Time) {
		if !at.IsZero() && at.Before(next) {
			next = at
		}
	}
	soonest(loop.next)
	for _, c := range loop.caches {
		soonest(c.next(now))
	}
	return next
}

// problem returns an error if no interface is usable.
func (loop *browseLoop) problem() error {
	switch {
	case len(loop.monitor.conns) > 0 || loop.monitor.err == nil:
		return nil
	case errors.Is(loop.monitor.err, ErrNoNetwork):
		return loop.monitor.err
	default:
		return fmt.Errorf("%w: %w", ErrNoNetwork, loop.monitor.err)
	}
}
