package discovery

import (
	"context"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"
)

// legacyAnswer returns the test service's answer to a one-shot query, or nil if it has none.
func legacyAnswer(t *testing.T, query *dns.Msg) *dns.Msg {
	t.Helper()
	z, err := Service{Type: "_t._tcp", Name: "My Relay", ID: "0123456789abcdef", Port: 2451}.zone(0)
	if err != nil {
		t.Fatal(err)
	}
	want := z.wanted(query, testAddresses)
	if want == noRecords {
		return nil
	}
	return roundTrip(t, legacy(z.response(want, testAddresses), query))
}

// legacyCache returns an active cache that knows one service from a legacy response only.
func legacyCache(t *testing.T) *cache {
	t.Helper()
	c := newCache("_t._tcp.local.", "eth0")
	c.active = true
	c.addLegacyResponse(legacyAnswer(t, c.query(true, at(0))), at(0))
	return c
}

func isLive(c *cache, now time.Time) bool {
	found := c.found(now)
	return len(found) == 1 && !found[0].Stale
}

func TestLegacyResponseNeverShortens(t *testing.T) {
	for name, records := range map[string][]string{
		"short TTL": {`_t._tcp.local. 10 IN PTR My\ Relay._t._tcp.local.`, `My\ Relay._t._tcp.local. 10 IN SRV 0 0 2451 h.local.`, "h.local. 10 IN A 10.0.0.1"},
		"goodbye":   {`_t._tcp.local. 0 IN PTR My\ Relay._t._tcp.local.`},
		"flush":     {"!h.local. 10 IN A 10.0.0.2"},
	} {
		c := newCache("_t._tcp.local.", "eth0")
		c.active = true
		c.addResponse(newResponse(t, ptrRR, srvRR, txtRR, aRR), at(0))
		c.addLegacyResponse(newResponse(t, records...), at(5))

		c.expire(at(119))
		if !isLive(c, at(119)) || !slices.Equal(addressesOf(c.found(at(119))), []string{"10.0.0.1"}) {
			t.Errorf("%s: found %+v, want the service as it was announced", name, c.found(at(119)))
		}
	}
}

// Legacy responses alone keep a service listed without a gap, even if three of four are lost. The
// service disappears with their TTL, although its goodbye never arrives.
func TestLegacyResponsesKeepServiceListed(t *testing.T) {
	for every, limit := range map[int]int{1: 60, 4: 140} {
		c := legacyCache(t)
		queries := 0
		for now := at(0); now.Before(at(300)); now = now.Add(250 * time.Millisecond) {
			c.expire(now)
			if !isLive(c, now) {
				t.Fatalf("one answer in %d: not listed at %v", every, now)
			}
			q := c.query(false, now)
			if q == nil {
				continue
			}
			queries++
			if queries%every == 0 {
				c.addLegacyResponse(legacyAnswer(t, q), now)
			}
		}
		if queries > limit {
			t.Errorf("one answer in %d: %d queries in five minutes, want at most %d", every, queries, limit)
		}

		c.expire(at(300 + legacyTTL))
		if len(c.services) > 0 {
			t.Errorf("one answer in %d: a stopped service is still listed", every)
		}
	}
}

// An idle browser neither refreshes nor drops a legacy record, until it becomes active, its
// network changes, or staleRetention has passed.
func TestIdleBrowserKeepsLegacyRecords(t *testing.T) {
	for name, test := range map[string]struct {
		event func(*cache, time.Time)
		gone  time.Time
	}{
		"active":         {func(c *cache, _ time.Time) { c.active = true }, at(300 + legacyTTL)},
		"network change": {(*cache).recheckAll, at(300).Add(recheckTimeout)},
		"nothing":        {func(*cache, time.Time) {}, at(legacyTTL).Add(staleRetention)},
	} {
		c := legacyCache(t)
		c.active = false
		for now := at(0); !now.After(test.gone); now = now.Add(pollInterval / 2) {
			if now.Equal(at(300)) {
				test.event(c, now)
			}
			c.expire(now)
			if q := c.query(false, now); q != nil && !c.active {
				t.Fatalf("%s: an idle browser asked %v", name, questions(q))
			}
			if !now.After(at(300)) && !isLive(c, now) {
				t.Fatalf("%s: not listed at %v", name, now)
			}
		}
		if len(c.services) > 0 {
			t.Errorf("%s: still listed at %v", name, test.gone)
		}
	}
}

// A query does not count as unanswered if this browser cannot see the answer.
func TestUnseenAnswersDoNotCount(t *testing.T) {
	for name, test := range map[string]struct {
		cache *cache
		port  uint16
	}{
		"one-shot query":       {activeCache(t), 40000},
		"no multicast arrives": {legacyCache(t), port},
	} {
		loop := &browseLoop{caches: map[string]*cache{"eth0": test.cache}}
		p := packet{
			conn: &conn{iface: iface{name: "eth0"}},
			from: netip.AddrPortFrom(netip.MustParseAddr("10.0.0.2"), test.port),
			msg:  newQuery(`My\ Relay._t._tcp.local.`, dns.TypeSRV),
		}
		for second := range maxUnanswered {
			loop.handlePacket(p, at(float64(second+1)))
		}
		if !isLive(test.cache, at(9)) {
			t.Errorf("%s: the service went stale", name)
		}
	}
}

func TestSearchAfterLoss(t *testing.T) {
	for _, active := range []bool{true, false} {
		loop := &browseLoop{next: at(60)}
		loop.searchAfterLoss([]Found{{}}, at(0), active)
		if !loop.next.Equal(at(60)) {
			t.Errorf("active %t: a new service restarted the search", active)
		}

		loop.searchAfterLoss([]Found{{Stale: true}}, at(1), active)
		if restarted := loop.next.Before(at(2)); restarted != active {
			t.Errorf("active %t: restarted %t", active, restarted)
		}
	}
}

// Only an active browser repeats its query from a random port.
func TestOneShotOnlyWhileActive(t *testing.T) {
	t.Parallel()
	loop := &browseLoop{monitor: newInterfaceMonitor(loopback(t)), typ: ownType(t) + "." + domain, caches: make(map[string]*cache)}
	defer loop.monitor.close()
	c := loop.monitor.poll(at(0))[0].after
	loop.cache(c.iface.name)

	loop.next = at(0)
	loop.sendQueries(at(0), false)
	if c.oneShot != nil {
		t.Fatal("an idle browser opened a random port")
	}

	loop.sendQueries(at(1), true)
	for timeout := time.After(testTimeout); ; {
		select {
		case p := <-loop.monitor.in:
			if p.from.Port() != port && cmp.Equal(questions(p.msg), []string{loop.typ + " PTR"}) {
				return
			}
		case <-timeout:
			t.Fatal("no query came from a random port")
		}
	}
}

// Find sends more one-shot queries than ordinary ones.
func TestFindRetries(t *testing.T) {
	t.Parallel()
	o := loopback(t)
	monitor := newInterfaceMonitor(o)
	defer monitor.close()
	monitor.poll(at(0))

	var search sync.WaitGroup
	defer search.Wait()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	search.Go(func() { _, _ = Find(ctx, ownType(t), testTimeout, o) })

	timeout := time.After(testTimeout)
	for extra := 0; extra < 2; { // an ordinary query follows its own one-shot query
		select {
		case p := <-monitor.in:
			switch {
			case !p.from.Addr().Is4() || !cmp.Equal(questions(p.msg), []string{ownType(t) + "." + domain + " PTR"}):
			case p.from.Port() == port:
				extra--
			default:
				extra++
			}
		case <-timeout:
			t.Fatal("Find sent no extra queries")
		}
	}
}

// Avahi drops a one-shot query that has known answers. The ordinary query keeps them.
func TestOneShotHasNoKnownAnswers(t *testing.T) {
	t.Parallel()
	typ := ownType(t) + "." + domain
	loop := &browseLoop{monitor: newInterfaceMonitor(loopback(t)), typ: typ, caches: make(map[string]*cache)}
	defer loop.monitor.close()
	c := loop.monitor.poll(at(0))[0].after
	known := newResponse(t, typ+" 4500 IN PTR a."+typ, "a."+typ+" 120 IN SRV 0 0 2451 h.local.", "a."+typ+` 4500 IN TXT "v=1"`, aRR)
	loop.cache(c.iface.name).addResponse(known, at(0))

	loop.next = at(1)
	loop.sendQueries(at(1), true)

	knownAnswers := make(map[bool]int) // by whether the query is a one-shot query
	for timeout := time.After(testTimeout); len(knownAnswers) < 2; {
		select {
		case p := <-loop.monitor.in:
			if slices.Contains(questions(p.msg), typ+" PTR") {
				knownAnswers[p.from.Port() != port] = len(p.msg.Answer)
			}
		case <-timeout:
			t.Fatal("a query did not arrive")
		}
	}
	if knownAnswers[true] != 0 || knownAnswers[false] != 1 {
		t.Errorf("the one-shot query has %d known answers and the ordinary query %d, want 0 and 1", knownAnswers[true], knownAnswers[false])
	}
}
