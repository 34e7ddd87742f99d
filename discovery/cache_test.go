package discovery

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"
)

var testEpoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func at(seconds float64) time.Time {
	return testEpoch.Add(time.Duration(seconds * float64(time.Second)))
}

// newResponse builds a response from records in zone file syntax. A leading "!" sets the
// cache-flush bit.
func newResponse(t *testing.T, records ...string) *dns.Msg {
	t.Helper()
	m := new(dns.Msg)
	m.Response = true
	for _, text := range records {
		text, flushes := strings.CutPrefix(text, "!")
		rr, err := dns.NewRR(text)
		if err != nil {
			t.Fatal(err)
		}
		if flushes {
			rr.Header().Class |= cacheFlush
		}
		m.Answer = append(m.Answer, rr)
	}
	return roundTrip(t, m)
}

const (
	ptrRR = `_t._tcp.local. 4500 IN PTR My\ Relay._t._tcp.local.`
	srvRR = `!My\ Relay._t._tcp.local. 120 IN SRV 0 0 2451 h.local.`
	txtRR = `!My\ Relay._t._tcp.local. 4500 IN TXT "V=1" "v=2" "flag" "q=\"x\\y\""`
	aRR   = `!h.local. 120 IN A 10.0.0.1`
)

func questions(m *dns.Msg) (all []string) {
	if m == nil {
		return nil
	}
	for _, q := range m.Question {
		all = append(all, q.Name+" "+dns.TypeToString[q.Qtype])
	}
	return all
}

func addressesOf(found []Found) (all []string) {
	for _, f := range found {
		for _, a := range f.Addresses {
			all = append(all, a.String())
		}
	}
	return all
}

// Missing records are queried, and a service is listed once all have arrived.
func TestCacheAssembles(t *testing.T) {
	c := newCache("_t._tcp.local.", "eth0")
	if !c.addResponse(newResponse(t, ptrRR), at(0)) {
		t.Error("new service did not trigger a query")
	}
	if c.addResponse(newResponse(t, ptrRR), at(1)) {
		t.Error("repeated PTR triggered another query, which could loop between hosts")
	}
	if d := cmp.Diff([]string{"_t._tcp.local. PTR", `My\ Relay._t._tcp.local. SRV`, `My\ Relay._t._tcp.local. TXT`}, questions(c.query(true, at(1)))); d != "" {
		t.Error(d)
	}
	c.addResponse(newResponse(t, srvRR, txtRR), at(1))
	if d := cmp.Diff([]string{"_t._tcp.local. PTR", "h.local. A", "h.local. AAAA"}, questions(c.query(true, at(1)))); d != "" {
		t.Error(d)
	}
	if got := c.found(at(1)); len(got) > 0 {
		t.Errorf("found without an address: %v", got)
	}
	c.addResponse(newResponse(t, aRR, "h.local. 120 IN AAAA fe80::1", "h.local. 120 IN AAAA fd00::1", "other.local. 120 IN A 10.0.0.8"), at(2))
	got := c.found(at(2))
	if len(got) != 1 {
		t.Fatalf("found %v, want one service", got)
	}
	if d := cmp.Diff([]string{"10.0.0.1", "fd00::1", "fe80::1%eth0"}, addressesOf(merge(got))); d != "" {
		t.Error(d)
	}
	got[0].Addresses = nil
	want := Found{Instance: "My Relay", Host: "h.local", Port: 2451, TXT: map[string]string{"v": "1", "flag": "", "q": `"x\y"`}, SeenAt: at(2)}
	if d := cmp.Diff(want, got[0]); d != "" {
		t.Error(d)
	}
	if q := c.query(true, at(3)); len(q.Question) != 1 || len(q.Answer) != 1 {
		t.Errorf("query = %v, want one question and one known answer", q)
	}
}

func cacheWithService(t *testing.T) *cache {
	t.Helper()
	c := newCache("_t._tcp.local.", "eth0")
	c.addResponse(newResponse(t, ptrRR, srvRR, txtRR, aRR), at(0))
	if len(c.found(at(0))) != 1 {
		t.Fatal("not found")
	}
	return c
}

// A goodbye takes effect after one second, unless another owner renews the record.
func TestCacheGoodbye(t *testing.T) {
	c := cacheWithService(t)
	c.addResponse(newResponse(t, strings.Replace(ptrRR, "4500", "0", 1)), at(10))
	if n := len(c.found(at(10.5))); n != 1 {
		t.Errorf("right after goodbye: got %d services, want 1", n)
	}
	if n := len(c.found(at(11.1))); n != 0 {
		t.Errorf("a second after goodbye: got %d services, want 0", n)
	}
	c = cacheWithService(t)
	c.addResponse(newResponse(t, strings.Replace(ptrRR, "4500", "0", 1)), at(10))
	c.addResponse(newResponse(t, ptrRR), at(10.5))
	if n := len(c.found(at(11.1))); n != 1 {
		t.Errorf("after renewal: got %d services, want 1", n)
	}
}

// A cache flush removes old addresses but not those from the last second.
func TestCacheFlush(t *testing.T) {
	c := cacheWithService(t)
	c.addResponse(newResponse(t, "!h.local. 120 IN A 10.0.0.2"), at(10))
	c.addResponse(newResponse(t, "!h.local. 120 IN A 10.0.0.3"), at(10.5))
	if d := cmp.Diff([]string{"10.0.0.2", "10.0.0.3"}, addressesOf(merge(c.found(at(12))))); d != "" {
		t.Error(d)
	}
	c.expire(at(12))
	if d := cmp.Diff([]string{"10.0.0.2", "10.0.0.3"}, addressesOf(merge(c.found(at(12))))); d != "" {
		t.Error(d)
	}
}

// A record is queried four times before it expires.
func TestCacheRefreshAndExpiry(t *testing.T) {
	c := cacheWithService(t)
	var queryTimes []float64
	for now := at(0); now.Before(at(130)); now = c.next(now) {
		if q := questions(c.query(false, now)); len(q) > 0 {
			if d := cmp.Diff([]string{`My\ Relay._t._tcp.local. SRV`, "h.local. A", "h.local. AAAA"}, q); d != "" {
				t.Error(d)
			}
			queryTimes = append(queryTimes, now.Sub(at(0)).Seconds())
		}
		if c.next(now).IsZero() {
			break
		}
	}
	if d := cmp.Diff([]float64{96, 102, 108, 114}, queryTimes); d != "" {
		t.Error(d)
	}
	c.expire(at(4500))
	if len(c.services) > 0 {
		t.Error("service did not expire")
	}
}

// An unresponsive service is listed as stale for a while and recovers when it responds.
func TestCacheStale(t *testing.T) {
	c := cacheWithService(t)
	for now := at(0); !now.After(at(200)); now = now.Add(time.Second) {
		c.query(false, now)
		c.expire(now)
		found := c.found(now)
		if len(found) != 1 || !cmp.Equal(addressesOf(found), []string{"10.0.0.1"}) || found[0].SeenAt != at(0) {
			t.Fatalf("at %v: %+v", now, found)
		}
		if want := !now.Before(at(115)); found[0].Stale != want {
			t.Errorf("at %v: unexpected Stale = %t", now, found[0].Stale)
		}
	}
	if d := cmp.Diff([]string{"_t._tcp.local. PTR", `My\ Relay._t._tcp.local. SRV`, "h.local. A", "h.local. AAAA"}, questions(c.query(true, at(201)))); d != "" {
		t.Errorf("full query (-want +got):\n%s", d)
	}
	c.addResponse(newResponse(t, srvRR, "!h.local. 120 IN A 10.0.0.2"), at(210))
	c.expire(at(210))
	if found := c.found(at(210)); len(found) != 1 || found[0].Stale || !cmp.Equal(addressesOf(found), []string{"10.0.0.2"}) {
		t.Errorf("after response: got %+v, want a fresh service at 10.0.0.2", found)
	}
	c.expire(at(210).Add(staleRetention + time.Second))
	if len(c.services) > 0 {
		t.Error("stale service was not removed")
	}
	c = cacheWithService(t)
	c.addResponse(newResponse(t, strings.Replace(srvRR, "120", "0", 1)), at(10))
	if n := len(c.found(at(11.1))); n != 0 {
		t.Error("withdrawn service is still listed")
	}
}

// Results from several interfaces merge if they describe the same service, not just the
// same name.
func TestMergeInterfaces(t *testing.T) {
	found := func(host, address string, stale bool) Found {
		return Found{Instance: "Home", Host: host, Port: 1, Addresses: []netip.Addr{netip.MustParseAddr(address)}, Stale: stale}
	}
	for name, c := range map[string]struct {
		in    []Found
		hosts []string
		want  []string
	}{
		"one":          {[]Found{found("a", "fd00::1", false), found("a", "10.0.0.2", false), found("a", "10.0.0.2", false)}, []string{"a"}, []string{"10.0.0.2", "fd00::1"}},
		"two":          {[]Found{found("b", "10.0.0.2", false), found("a", "10.0.0.1", false)}, []string{"a", "b"}, []string{"10.0.0.1", "10.0.0.2"}},
		"partly stale": {[]Found{found("a", "10.0.0.1", true), found("a", "10.0.0.2", false), found("a", "10.0.0.3", true)}, []string{"a"}, []string{"10.0.0.2"}},
	} {
		merged := merge(c.in)
		var hosts []string
		for _, f := range merged {
			hosts = append(hosts, f.Host)
		}
		if d := cmp.Diff(c.hosts, hosts) + cmp.Diff(c.want, addressesOf(merged)); d != "" {
			t.Errorf("%s: %s", name, d)
		}
	}
}

// After a network change, queries carry no known answers and unconfirmed services expire
// within seconds.
func TestCacheRecheckAll(t *testing.T) {
	c := cacheWithService(t)
	c.recheckAll(at(10))
	if q := c.query(true, at(10)); len(q.Answer) > 0 {
		t.Errorf("known answers = %v, want none", q.Answer)
	}
	if n := len(c.found(at(14))); n != 1 {
		t.Errorf("before timeout: got %d services, want 1", n)
	}
	if n := len(c.found(at(15))); n != 0 {
		t.Errorf("after timeout: got %d services, want 0", n)
	}
}

// Cache size, query size and TTLs are bounded.
func TestCacheBounded(t *testing.T) {
	c := newCache("_t._tcp.local.", "eth0")
	for i := range maxServices + 50 {
		var records []string
		for j := range maxHostAddresses + 4 {
			records = append(records, fmt.Sprintf("h%d.local. 4294967295 IN A 10.0.%d.%d", i, i%256, j))
		}
		instance := fmt.Sprintf("i%d._t._tcp.local. 4294967295 IN ", i)
		records = append(records, fmt.Sprintf("_t._tcp.local. 4294967295 IN PTR i%d._t._tcp.local.", i), instance+fmt.Sprintf("SRV 0 0 1 h%d.local.", i), instance+"TXT x")
		c.addResponse(newResponse(t, records...), at(0))
	}
	found := c.found(at(0))
	if len(found) != maxServices {
		t.Errorf("got %d services, want maxServices", len(found))
	}
	if i := slices.IndexFunc(found, func(f Found) bool { return len(f.Addresses) > maxHostAddresses }); i >= 0 {
		t.Errorf("got %d addresses, want at most maxHostAddresses", len(found[i].Addresses))
	}
	q := c.query(true, at(0))
	q.Compress = true
	if b, err := q.Pack(); err != nil || len(b) > 1452 {
		t.Errorf("Pack = %d bytes, %v; want at most 1452", len(b), err)
	}
	c.expire(at(maxTTL))
	if len(c.services) > 0 {
		t.Error("services outlived maxTTL")
	}
}
