package discovery

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"
)

// activeCache returns a cache with one service and liveness checks enabled.
func activeCache(t *testing.T) *cache {
	t.Helper()
	c := cacheWithService(t)
	c.active = true
	return c
}

func isStale(c *cache, now time.Time) bool {
	found := c.found(now)
	return len(found) == 1 && found[0].Stale
}

// An active browser marks a dead service stale within 15 seconds. Queries are at least a
// second apart and then stop.
func TestLivenessChecks(t *testing.T) {
	c := activeCache(t)
	var queryTimes []float64
	stale := -1.0
	for now := at(0); now.Before(at(60)); now = c.next(now) {
		if q := questions(c.query(false, now)); len(q) > 0 {
			if d := cmp.Diff([]string{`My\ Relay._t._tcp.local. SRV`}, q); d != "" {
				t.Error(d)
			}
			queryTimes = append(queryTimes, now.Sub(at(0)).Seconds())
		}
		if stale < 0 && isStale(c, now) {
			stale = now.Sub(at(0)).Seconds()
		}
	}
	if d := cmp.Diff([]float64{5, 7, 9, 11}, queryTimes); d != "" {
		t.Error(d)
	}
	if stale != 12 {
		t.Errorf("stale after %v s, want 12", stale)
	}
	if q := c.query(true, at(61)); len(q.Answer) > 0 || !cmp.Equal(questions(q), []string{"_t._tcp.local. PTR", `My\ Relay._t._tcp.local. SRV`}) {
		t.Errorf("unexpected full query: %v", q)
	}
	if !isStale(c, at(61)) {
		t.Error("another query cleared Stale")
	}
	c.addResponse(newResponse(t, srvRR, aRR), at(62))
	if isStale(c, at(62)) {
		t.Error("still stale after a response")
	}
}

// Answering one query in four keeps a service fresh. A responsive service is queried
// every five seconds.
func TestAnswersKeepFresh(t *testing.T) {
	for name, every := range map[string]int{"always": 1, "one of four": 4} {
		c := activeCache(t)
		asked := 0
		for now := at(0); now.Before(at(300)); now = now.Add(250 * time.Millisecond) {
			if isStale(c, now) {
				t.Fatalf("%s: stale at %v", name, now)
			}
			if c.query(false, now) == nil {
				continue
			}
			asked++
			if asked%every == 0 {
				c.addResponse(newResponse(t, srvRR, txtRR, aRR), now)
			}
		}
		if limit := 60 * every; asked > limit {
			t.Errorf("%s: too many queries in five minutes: %d", name, asked)
		}
	}
}

// Liveness checks cover all services and share packets.
func TestChecksShareQueries(t *testing.T) {
	c := newCache("_t._tcp.local.", "eth0")
	c.active = true
	const services = 40
	for i := range services {
		name := fmt.Sprintf("i%d._t._tcp.local.", i)
		c.addResponse(newResponse(t, "_t._tcp.local. 4500 IN PTR "+name, name+fmt.Sprintf(" 120 IN SRV 0 0 1 h%d.local.", i), name+" 4500 IN TXT x",
			fmt.Sprintf("h%d.local. 120 IN A 10.0.0.%d", i, i)), at(0).Add(time.Duration(i)*50*time.Millisecond))
	}
	queries := 0
	for now := at(2); now.Before(at(62)); now = c.next(now) {
		m := c.query(false, now)
		if m == nil {
			continue
		}
		queries++
		if m.Len() > maxQuerySize {
			t.Errorf("query too large: %d bytes", m.Len())
		}
		for _, q := range m.Question {
			if q.Qtype == dns.TypeSRV {
				c.addResponse(newResponse(t, "!"+q.Name+" 120 IN SRV 0 0 1 h"+q.Name[1:len(q.Name)-len("._t._tcp.local.")]+".local."), now)
			}
		}
	}
	// Three packets per round and twelve rounds per minute, plus a few before the checks
	// converge.
	if queries < 30 || queries > 50 {
		t.Errorf("got %d queries in a minute, want 30 to 50", queries)
	}
	for _, f := range c.found(at(62)) {
		if f.Stale {
			t.Errorf("%s is stale despite answering", f.Instance)
		}
	}
}

// Unanswered queries from other hosts count as our own, unless they need no multicast
// answer or are immediate repeats.
func TestObserveQuery(t *testing.T) {
	const name = `My\ Relay._t._tcp.local.`
	unicast, answered := newQuery(name, dns.TypeSRV), newQuery(name, dns.TypeSRV)
	unicast.Question[0].Qclass |= cacheFlush
	answered.Answer = newResponse(t, srvRR).Answer
	for what, test := range map[string]struct {
		question *dns.Msg
		counts   bool
	}{
		"SRV":          {newQuery(name, dns.TypeSRV), true},
		"ANY":          {newQuery(`MY\ relay._t._tcp.local.`, dns.TypeANY), true},
		"TXT":          {newQuery(name, dns.TypeTXT), false},
		"another":      {newQuery("Other._t._tcp.local.", dns.TypeSRV), false},
		"unicast":      {unicast, false},
		"known answer": {answered, false},
	} {
		c := activeCache(t)
		c.observeQuery(test.question, at(0.5)) // too soon for a second answer
		for _, second := range []float64{4, 4.2, 6, 8, 10, 10.3} {
			c.observeQuery(test.question, at(second))
			if q := c.query(false, at(second)); test.counts && q != nil {
				t.Errorf("%s: duplicate query at %v: %v", what, second, q)
			}
		}
		if isStale(c, at(10.9)) || isStale(c, at(11)) != test.counts {
			t.Errorf("%s: wrong transition; final Stale = %t", what, isStale(c, at(11)))
		}
	}
}

// A browser stays active for one minute after a call to Found.
func TestActiveWindow(t *testing.T) {
	b := &Browser{activated: make(chan struct{}, 1)}
	if b.active(time.Now()) {
		t.Error("active before Found")
	}
	b.Found()
	if len(b.activated) != 1 {
		t.Error("first Found did not trigger a query")
	}
	<-b.activated
	b.Found()
	if now := time.Now(); !b.active(now) || b.active(now.Add(activeWindow+time.Second)) || len(b.activated) > 0 {
		t.Error("want active for exactly activeWindow, without a second trigger")
	}
}
