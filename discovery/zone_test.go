package discovery

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"
)

func testZone(t *testing.T) *zone {
	t.Helper()
	z, err := Service{Type: testType, Name: "My Relay", ID: "0123456789abcdef", Port: 2451, TXT: []string{"v=1"}}.zone(0)
	if err != nil {
		t.Fatal(err)
	}
	return z
}

var testAddresses = []netip.Addr{netip.MustParseAddr("10.0.0.1")}

func newQuery(name string, typ uint16) *dns.Msg {
	return &dns.Msg{Question: []dns.Question{{Name: name, Qtype: typ, Qclass: dns.ClassINET}}}
}

// Only questions that match the zone are answered.
func TestZoneMatchesQuestions(t *testing.T) {
	z := testZone(t)
	for _, c := range []struct {
		name string
		typ  uint16
		want recordSet
	}{
		{"_services._dns-sd._udp.local.", dns.TypePTR, kindType},
		{"_hearthtest._tcp.local.", dns.TypePTR, kindPTR},
		{"_HearthTest._TCP.Local.", dns.TypePTR, kindPTR},
		{"_hearthtest._tcp.local.", dns.TypeANY, kindPTR},
		{"_hearthtest._tcp.local.", dns.TypeSRV, noRecords},
		{"_http._tcp.local.", dns.TypePTR, noRecords},
		{`My\ Relay._hearthtest._tcp.local.`, dns.TypeSRV, kindSRV},
		{`my\ relay._hearthtest._tcp.local.`, dns.TypeTXT, kindTXT},
		{`My\ Relay._hearthtest._tcp.local.`, dns.TypeANY, kindSRV | kindTXT},
		{`Other._hearthtest._tcp.local.`, dns.TypeSRV, noRecords},
		{"hearth-01234567.local.", dns.TypeA, kindHost},
		{"hearth-01234567.local.", dns.TypeAAAA, kindHost}, // negative answer via NSEC
		{"hearth-01234567.local.", dns.TypeANY, kindHost},
		{"hearth-01234568.local.", dns.TypeA, noRecords},
	} {
		if got := z.wanted(newQuery(c.name, c.typ), testAddresses); got != c.want {
			t.Errorf("%s %s: got %b, want %b", c.name, dns.TypeToString[c.typ], got, c.want)
		}
	}
	unicast := newQuery("hearth-01234567.local.", dns.TypeA)
	unicast.Question[0].Qclass |= cacheFlush
	if z.wanted(unicast, testAddresses) != kindHost {
		t.Error("question with the unicast-response bit was ignored")
	}
	chaos := newQuery("hearth-01234567.local.", dns.TypeA)
	chaos.Question[0].Qclass = dns.ClassCHAOS
	if z.wanted(chaos, testAddresses) != noRecords {
		t.Error("CHAOS question was answered")
	}
}

// Known answers are suppressed unless they are outdated or past half their TTL.
func TestKnownAnswers(t *testing.T) {
	z := testZone(t)
	for name, c := range map[string]struct {
		question *dns.Msg
		known    string
		want     recordSet
	}{
		"known":           {newQuery(z.typ, dns.TypePTR), z.typ + ` 4000 IN PTR My\ Relay._hearthtest._tcp.local.`, noRecords},
		"expiring":        {newQuery(z.typ, dns.TypePTR), z.typ + ` 2000 IN PTR My\ Relay._hearthtest._tcp.local.`, kindPTR},
		"another":         {newQuery(z.typ, dns.TypePTR), z.typ + ` 4000 IN PTR Other._hearthtest._tcp.local.`, kindPTR},
		"address known":   {newQuery(z.host, dns.TypeA), z.host + " 110 IN A 10.0.0.1", noRecords},
		"address changed": {newQuery(z.host, dns.TypeA), z.host + " 110 IN A 10.0.0.2", kindHost},
	} {
		rr, err := dns.NewRR(c.known)
		if err != nil {
			t.Fatal(err)
		}
		c.question.Answer = []dns.RR{rr}
		if got := z.wanted(c.question, testAddresses); got != c.want {
			t.Errorf("%s: got %b, want %b", name, got, c.want)
		}
	}
}

// A legacy response echoes the ID and question, has short TTLs and no cache-flush bit.
func TestLegacyResponse(t *testing.T) {
	z := testZone(t)
	q := newQuery(z.typ, dns.TypePTR)
	q.Id = 4711
	m := roundTrip(t, legacy(z.response(kindPTR, testAddresses), q))
	if m.Id != 4711 || !cmp.Equal(m.Question, q.Question) || len(m.Answer) != 1 || len(m.Extra) < 3 {
		t.Errorf("unexpected response %v", m)
	}
	for _, rr := range append(m.Answer, m.Extra...) {
		if h := rr.Header(); h.Class != dns.ClassINET || h.Ttl > legacyTTL {
			t.Errorf("got %v, want class IN and a TTL of at most legacyTTL", rr)
		}
	}
}

// A goodbye withdraws all records except the shared type enumeration.
func TestGoodbye(t *testing.T) {
	z := testZone(t)
	var types []string
	for _, rr := range roundTrip(t, z.goodbye(ownRecords, testAddresses)).Answer {
		if rr.Header().Ttl != 0 {
			t.Errorf("got %v, want TTL 0", rr)
		}
		types = append(types, dns.TypeToString[rr.Header().Rrtype])
	}
	if d := cmp.Diff([]string{"PTR", "SRV", "TXT", "A"}, types); d != "" {
		t.Error(d)
	}
}

func TestInvalidService(t *testing.T) {
	good := Service{Type: testType, Name: "Relay", ID: "0123-4567", Port: 2451}
	if _, err := good.zone(0); err != nil {
		t.Error(err)
	}
	for reason, mutate := range map[string]func(*Service){
		"type":      func(s *Service) { s.Type = "efema" },
		"long type": func(s *Service) { s.Type = "_sixteen-letters1._tcp" },
		"name":      func(s *Service) { s.Name = " \n" },
		"id":        func(s *Service) { s.ID = "0123-456" },
		"no port":   func(s *Service) { s.Port = 0 },
		"port":      func(s *Service) { s.Port = 65536 },
		"pair":      func(s *Service) { s.TXT = []string{strings.Repeat("x", 256)} },
		"pairs":     func(s *Service) { s.TXT = strings.Split(strings.Repeat("x=y ", 300), " ") },
	} {
		s := good
		mutate(&s)
		if _, err := s.zone(0); err == nil {
			t.Errorf("%s: accepted, want error", reason)
		}
	}
}

// The list of labels is short, and Service.Instance is tried first if it derives from
// Name.
func TestLabels(t *testing.T) {
	s := Service{Type: testType, Name: "Home", ID: "0123456789abcdef0123"}
	all := s.labels()
	if d := cmp.Diff([]string{"Home", "Home (2)", "Home (3)"}, all[:3]); d != "" {
		t.Error(d)
	}
	if last := all[len(all)-1]; last != "Home (0123456789abcdef)" || len(all) >= 15 {
		t.Errorf("%d labels, the last one %q", len(all), last)
	}
	for before, want := range map[string]string{
		"": "Home", "Home": "Home", "Home (2)": "Home (2)", "Home (0123456789abcdef)": "Home (0123456789abcdef)",
		"Attic (2)": "Home", "Home (99)": "Home", "home (2)": "Home",
	} {
		s.Instance = before
		if got := all[s.firstLabel()]; got != want {
			t.Errorf("Instance %q: unexpected first label %q", before, got)
		}
	}
}

// The largest announcement fits in one packet, and every label is valid.
func TestAnnouncementFits(t *testing.T) {
	s := Service{Type: "_fifteenletters1._tcp", Name: strings.Repeat("ü", 90), ID: strings.Repeat("0123456789abcdef", 4), Port: 2451}
	for range 6 {
		s.TXT = append(s.TXT, strings.Repeat("x", 135))
	}
	var addresses []netip.Addr
	for range maxAddresses {
		addresses = append(addresses, netip.MustParseAddr("fd00::ffff"))
	}
	for n, label := range s.labels() {
		z, err := s.zone(n)
		if err != nil {
			t.Fatal(err)
		}
		if len(label) > maxLabelLen || z.label != label {
			t.Errorf("invalid label %q", label)
		}
		m := z.response(allRecords, addresses)
		m.Compress = true
		if b, err := m.Pack(); err != nil || len(b) > 1452 { // 1,500 minus the IPv6 and UDP headers
			t.Errorf("Pack = %d bytes, %v; want at most 1452", len(b), err)
		}
	}
}

func TestOnlyAnnouncesEachAddressOnItsInterface(t *testing.T) {
	only := []netip.Addr{netip.MustParseAddr("192.168.1.10"), netip.MustParseAddr("192.168.2.10")}
	z, err := Service{Type: testType, Name: "My Relay", ID: "0123456789abcdef", Port: 2451, Only: only}.zone(0)
	if err != nil {
		t.Fatal(err)
	}

	for prefix, want := range map[string][]netip.Addr{"192.168.1.10/24": only[:1], "192.168.2.10/24": only[1:], "192.168.3.10/24": nil} {
		ifc := iface{name: "eth0", prefixes: []netip.Prefix{netip.MustParsePrefix("10.0.0.1/8"), netip.MustParsePrefix(prefix)}}
		if got := z.addresses(ifc); !slices.Equal(got, want) {
			t.Errorf("on %s: got %v, want %v", prefix, got, want)
		}
	}
}
