package discovery

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"
)

const (
	// These limits bound the cache size on a hostile network.
	maxServices      = 256
	maxHostAddresses = 16
	// staleRetention is how long a stale service stays listed after it was last seen, so
	// that users notice the loss.
	staleRetention = 15 * time.Minute
	// recheckTimeout is how long records survive a network change without being
	// confirmed.
	recheckTimeout = 5 * time.Second
)

// A service is the cached state of one instance.
type service struct {
	name       string // fully qualified, in its original case
	label      string
	ptr        recordTTL
	srv        recordTTL
	text       recordTTL
	host       string
	hostKey    string // canonical form of host
	port       int
	txt        map[string]string
	seen       time.Time
	addresses  map[netip.Addr]*recordTTL
	incomplete bool // missing records were already reported by addResponse
}

// fresh reports whether the SRV, TXT and an address record are all unexpired.
func (s *service) fresh(now time.Time) bool {
	return s.srv.alive(now) && s.text.alive(now) && s.anyAddress(recordTTL.alive, now)
}

// stale reports whether the service has stopped responding.
func (s *service) stale(now time.Time) bool {
	answers := func(rec recordTTL, now time.Time) bool { return !rec.stale(now) }
	return s.srv.stale(now) || s.text.stale(now) || !s.anyAddress(answers, now)
}

// complete is like fresh but also accepts expired records.
func (s *service) complete(now time.Time) bool {
	return s.srv.known(now) && s.text.known(now) && s.anyAddress(recordTTL.known, now)
}

// anyAddress reports whether any address record satisfies match.
func (s *service) anyAddress(match func(recordTTL, time.Time) bool, now time.Time) bool {
	for _, rec := range s.addresses {
		if match(*rec, now) {
			return true
		}
	}
	return false
}

// A cache holds the services of one type on one interface, since names and addresses are
// scoped to a link (RFC 6762, section 14). The caller supplies the time.
type cache struct {
	typ       string              // fully qualified
	iface     string              // interface name
	services  map[string]*service // by canonical name
	lastQuery time.Time

	// active enables liveness checks every few seconds. jitter staggers them between
	// hosts, so that one host queries and all see the response.
	active bool
	jitter time.Duration
}

func newCache(typ, ifaceName string) *cache {
	return &cache{typ: typ, iface: ifaceName, services: make(map[string]*service)}
}

// addResponse caches the records of m. It returns true when a service becomes incomplete,
// once per transition.
func (c *cache) addResponse(m *dns.Msg, now time.Time) (needsQuery bool) {
	return c.add(m, (*recordTTL).renew, now)
}

// addLegacyResponse is like addResponse for the response to a one-shot query.
func (c *cache) addLegacyResponse(m *dns.Msg, now time.Time) (needsQuery bool) {
	for _, rr := range slices.Concat(m.Answer, m.Extra) {
		rr.Header().Class &^= cacheFlush // a flush would shorten other records
	}
	return c.add(m, (*recordTTL).renewLegacy, now)
}

// A renewFunc applies a received TTL, in seconds, to a record.
type renewFunc func(rec *recordTTL, ttl uint32, now time.Time)

func (c *cache) add(m *dns.Msg, renew renewFunc, now time.Time) (needsQuery bool) {
	rrs := slices.Concat(m.Answer, m.Extra)
	for _, rr := range rrs {
		if ptr, ok := rr.(*dns.PTR); ok && strings.EqualFold(ptr.Hdr.Name, c.typ) {
			c.addPTR(ptr, renew, now)
		}
	}
	for _, rr := range rrs {
		s := c.services[dns.CanonicalName(rr.Header().Name)]
		if s == nil {
			continue
		}
		switch rr := rr.(type) {
		case *dns.SRV:
			s.seen = now
			renew(&s.srv, rr.Hdr.Ttl, now)
			if rr.Hdr.Ttl > 0 {
				key := dns.CanonicalName(rr.Target)
				if s.hostKey != key {
					s.addresses = make(map[netip.Addr]*recordTTL)
				}
				s.host, s.hostKey, s.port = rr.Target, key, int(rr.Port)
			}
		case *dns.TXT:
			s.seen = now
			renew(&s.text, rr.Hdr.Ttl, now)
			if rr.Hdr.Ttl > 0 {
				s.txt = parseTXT(rr.Txt)
			}
		}
	}
	hosts := make(map[string][]dns.RR)
	for _, rr := range rrs {
		if t := rr.Header().Rrtype; t == dns.TypeA || t == dns.TypeAAAA {
			key := dns.CanonicalName(rr.Header().Name)
			hosts[key] = append(hosts[key], rr)
		}
	}
	for _, s := range c.services {
		s.addAddresses(hosts[s.hostKey], renew, now)
		incomplete := s.ptr.alive(now) && !s.fresh(now)
		needsQuery = needsQuery || incomplete && !s.incomplete
		s.incomplete = incomplete
	}
	return needsQuery
}

// addPTR adds, renews or withdraws an instance.
func (c *cache) addPTR(ptr *dns.PTR, renew renewFunc, now time.Time) {
	key := dns.CanonicalName(ptr.Ptr)
	s := c.services[key]
	if s == nil {
		label, ok := instanceLabel(ptr.Ptr, c.typ)
		if !ok || ptr.Hdr.Ttl == 0 || len(c.services) == maxServices {
			return
		}
		s = &service{name: ptr.Ptr, label: label, addresses: make(map[netip.Addr]*recordTTL)}
		c.services[key] = s
	}
	s.seen = now
	renew(&s.ptr, ptr.Hdr.Ttl, now)
}

// addAddresses caches the A and AAAA records of the service's host.
func (s *service) addAddresses(rrs []dns.RR, renew renewFunc, now time.Time) {
	flushed4, flushed6 := false, false
	for _, rr := range rrs {
		var a netip.Addr
		var ok bool
		switch rr := rr.(type) {
		case *dns.A:
			a, ok = netip.AddrFromSlice(rr.A)
			a = a.Unmap()
			flushed4 = flushed4 || rr.Hdr.Class&cacheFlush != 0
		case *dns.AAAA:
			a, ok = netip.AddrFromSlice(rr.AAAA)
			flushed6 = flushed6 || rr.Hdr.Class&cacheFlush != 0
		}
		if !ok || a.IsUnspecified() || a.IsMulticast() {
			continue
		}
		rec := s.addresses[a]
		if rec == nil {
			if rr.Header().Ttl == 0 || len(s.addresses) == maxHostAddresses {
				continue
			}
			rec = new(recordTTL)
			s.addresses[a] = rec
		}
		renew(rec, rr.Header().Ttl, now)
		s.seen = now
	}
	for a, rec := range s.addresses {
		if (a.Is4() && flushed4 || a.Is6() && flushed6) && rec.received.Before(now.Add(-goodbyeDelay)) {
			rec.expireBy(now.Add(goodbyeDelay))
		}
	}
}

// expire removes expired addresses and services.
func (c *cache) expire(now time.Time) {
	if !c.active {
		c.keepLegacy(now)
	}
	maps.DeleteFunc(c.services, func(_ string, s *service) bool {
		fresh := s.anyAddress(recordTTL.alive, now)
		maps.DeleteFunc(s.addresses, func(_ netip.Addr, rec *recordTTL) bool { return !rec.known(now) || fresh && !rec.alive(now) })
		return !s.ptr.alive(now) || s.seen.Before(now.Add(-staleRetention)) && s.stale(now)
	})
}

// keepLegacy postpones the expiry of legacy records, for up to staleRetention, until the browser
// is active and can confirm them. Their loss would wake the reader, and with it the browser.
func (c *cache) keepLegacy(now time.Time) {
	for rec := range c.records() {
		valid := rec.alive(now) && !rec.withdrawn
		if rec.legacy && valid && now.Sub(rec.received) < staleRetention {
			rec.expires = now.Add(legacyTTL * time.Second)
		}
	}
}

// recheckAll makes all records expire soon unless they are confirmed. It is called when
// the interface changes.
func (c *cache) recheckAll(now time.Time) {
	for rec := range c.records() {
		rec.expireBy(now.Add(recheckTimeout))
	}
}

// records iterates over the TTL state of all records.
func (c *cache) records() func(yield func(*recordTTL) bool) {
	return func(yield func(*recordTTL) bool) {
		for _, s := range c.services {
			if !yield(&s.ptr) || !yield(&s.srv) || !yield(&s.text) {
				return
			}
			for _, rec := range s.addresses {
				if !yield(rec) {
					return
				}
			}
		}
	}
}

// found returns the complete services in no particular order.
func (c *cache) found(now time.Time) []Found {
	var all []Found
	for _, s := range c.services {
		if !s.ptr.alive(now) || !s.complete(now) {
			continue
		}
		f := Found{
			Instance: s.label, Host: sanitize(strings.TrimSuffix(unescape(s.host), "."), 255), Port: s.port, TXT: maps.Clone(s.txt), SeenAt: s.seen,
			Stale: s.stale(now),
		}
		fresh := s.anyAddress(recordTTL.alive, now)
		for a, rec := range s.addresses {
			if !rec.known(now) || fresh && !rec.alive(now) {
				continue
			}
			if a.Is6() && a.IsLinkLocalUnicast() {
				a = a.WithZone(c.iface)
			}
			f.Addresses = append(f.Addresses, a)
		}
		all = append(all, f)
	}
	return all
}

// merge combines results for the same service from several interfaces and sorts them.
func merge(all []Found) []Found {
	slices.SortFunc(all, func(x, y Found) int {
		return cmp.Or(cmp.Compare(x.Instance, y.Instance), cmp.Compare(x.Host, y.Host), cmp.Compare(x.Port, y.Port), y.SeenAt.Compare(x.SeenAt))
	})
	var merged []Found
	for _, f := range all {
		if n := len(merged) - 1; n >= 0 && merged[n].Instance == f.Instance && merged[n].Host == f.Host && merged[n].Port == f.Port {
			if merged[n].Stale == f.Stale { // otherwise the fresh result wins
				merged[n].Addresses = append(merged[n].Addresses, f.Addresses...)
			} else if merged[n].Stale {
				merged[n] = f
			}
			continue
		}
		merged = append(merged, f)
	}
	for _, f := range merged {
		slices.SortFunc(f.Addresses, func(x, y netip.Addr) int {
			return cmp.Or(cmp.Compare(rank(x), rank(y)), x.Compare(y))
		})
	}
	for i := range merged {
		merged[i].Addresses = slices.Compact(merged[i].Addresses)
	}
	return merged
}

// Address sort order, most widely usable first.
const (
	rankIPv4 = iota
	rankIPv6
	rankLinkLocal
)

func rank(a netip.Addr) int {
	switch {
	case a.Is4():
		return rankIPv4
	case a.IsLinkLocalUnicast():
		return rankLinkLocal
	default:
		return rankIPv6
	}
}
