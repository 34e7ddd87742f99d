package discovery

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/miekg/dns"
)

const (
	// lookupTimeout allows for three queries, after 0, 1 and 3 seconds.
	lookupTimeout = 5 * time.Second
	// ipv4Grace is the wait for an IPv4 address after an IPv6 one. A host may send them
	// separately, and many home servers listen on IPv4 only.
	ipv4Grace = 250 * time.Millisecond
	// lookupTTL is how long a result is reused. A host multicasts a record at most once a
	// second (RFC 6762, section 6), which would otherwise limit the rate of lookups.
	lookupTTL = 5 * time.Second
)

var errNoResponse = errors.New("no response on the local network")

// A Resolver looks up .local host names. The zero value is ready for concurrent use.
type Resolver struct {
	mu     sync.Mutex
	recent map[string]lookupResult // by canonical name
}

type lookupResult struct {
	addrs []netip.Addr
	at    time.Time
}

// Lookup returns at least one address of a host such as "nas.local", ordered as in
// [Found]. It gives up after five seconds.
func (r *Resolver) Lookup(ctx context.Context, host string, o Options) ([]netip.Addr, error) {
	name := dns.CanonicalName(host)
	if addrs := r.cached(name); addrs != nil {
		return addrs, nil
	}
	addrs, err := queryHost(ctx, name, o)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.recent == nil {
		r.recent = make(map[string]lookupResult)
	}
	r.recent[name] = lookupResult{slices.Clone(addrs), time.Now()}
	return addrs, nil
}

func (r *Resolver) cached(name string) []netip.Addr {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.recent, func(_ string, result lookupResult) bool { return time.Since(result.at) > lookupTTL })
	return slices.Clone(r.recent[name].addrs)
}

// queryHost queries all interfaces for the addresses of a fully qualified name.
func queryHost(ctx context.Context, name string, o Options) ([]netip.Addr, error) {
	monitor := newInterfaceMonitor(o)
	defer monitor.close()
	monitor.poll(time.Now())
	if len(monitor.conns) == 0 {
		return nil, cmp.Or(monitor.err, ErrNoNetwork)
	}
	query := &dns.Msg{Question: []dns.Question{
		{Name: name, Qtype: dns.TypeA, Qclass: dns.ClassINET}, {Name: name, Qtype: dns.TypeAAAA, Qclass: dns.ClassINET},
	}}
	var addrs []netip.Addr
	var sendErr error
	send, deadline, backoff := time.After(0), time.After(lookupTimeout), minBackoff
	for !slices.ContainsFunc(addrs, netip.Addr.Is4) {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-deadline:
			if addrs == nil {
				return nil, cmp.Or(sendErr, errNoResponse)
			}
			return addrs, nil
		case <-send:
			for _, c := range monitor.conns {
				_ = c.sendOneShot(query) // the ordinary query reports a broken interface
				sendErr = cmp.Or(c.send(query), sendErr)
			}
			send, backoff = time.After(backoff), 2*backoff
		case p := <-monitor.in:
			first := addrs == nil
			if addrs = p.addHostAddresses(addrs, name); first && addrs != nil {
				deadline = time.After(ipv4Grace)
			}
		}
	}
	return addrs, nil
}

// addHostAddresses adds the addresses that p announces for name to a sorted list. It
// ignores loopback addresses, which would let another host point the name at this one.
func (p packet) addHostAddresses(addrs []netip.Addr, name string) []netip.Addr {
	if !p.msg.Response {
		return addrs
	}
	for _, rr := range slices.Concat(p.msg.Answer, p.msg.Extra) {
		var a netip.Addr
		switch rr := rr.(type) {
		case *dns.A:
			a, _ = netip.AddrFromSlice(rr.A)
		case *dns.AAAA:
			a, _ = netip.AddrFromSlice(rr.AAAA)
		}
		if a = a.Unmap(); a.IsLinkLocalUnicast() {
			a = a.WithZone(p.conn.iface.name)
		} else if !a.IsGlobalUnicast() {
			continue
		}
		if rr.Header().Ttl > 0 && strings.EqualFold(rr.Header().Name, name) && !slices.Contains(addrs, a) {
			addrs = append(addrs, a)
		}
	}
	slices.SortStableFunc(addrs, func(x, y netip.Addr) int { return cmp.Compare(rank(x), rank(y)) })
	return addrs[:min(len(addrs), maxHostAddresses)]
}
