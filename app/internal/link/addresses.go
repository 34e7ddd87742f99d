package link

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"time"

	"hearth/discovery"
	"hearth/discovery/locate"
	"hearth/internal/base/wake"
)

// headStart is how long an address at home may take before the others are tried too (RFC 8305, section 5).
const headStart = 250 * time.Millisecond

// Addresses returns the HOST:PORT addresses that the user entered for the relay.
func (l *Link) Addresses() []string { return l.saved.Load().entered() }

// SetAddresses checks, saves and applies up to [locate.MaxAddresses] addresses. A host alone
// gets the relay's port.
func (l *Link) SetAddresses(addresses []string) error {
	c := l.saved.Load()
	_, port, _ := net.SplitHostPort(cmp.Or(first(c.Reported), c.Address)) // empty on error
	list, err := locate.ParseAddresses(addresses, port)
	if err != nil {
		return err
	}

	return l.update(func(c *Credentials) {
		if slices.Contains(c.entered(), c.Address) && !slices.Contains(list, c.Address) {
			c.Address = cmp.Or(first(list), first(c.Reported), c.Address)
		}
		c.Manual = first(list)
		c.MoreManual = list[min(1, len(list)):]
	})
}

func first(list []string) string {
	if len(list) == 0 {
		return ""
	}
	return list[0]
}

func (c Credentials) entered() []string {
	if c.Manual == "" {
		return nil
	}
	return append([]string{c.Manual}, c.MoreManual...)
}

// tunneled reports whether the user reaches the relay through a port on this computer. The
// link then uses no address that the relay reports or announces.
func (c Credentials) tunneled() bool {
	return slices.ContainsFunc(append(c.entered(), c.Address), locate.IsLoopback)
}

// candidates returns the addresses at which the link may connect.
func (c Credentials) candidates() []string {
	list := c.entered()
	switch {
	case !c.tunneled():
		list = slices.Concat(list, c.Reported, []string{c.Address})
	case locate.IsLoopback(c.Address):
		list = append(list, c.Address)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// isHome reports whether addr avoids a detour: it is the relay's main address, or is on this
// computer or its local network.
func (c Credentials) isHome(addr string) bool {
	if addr == first(c.Reported) || locate.IsLoopback(addr) {
		return true
	}
	p, err := netip.ParseAddrPort(addr)
	return err == nil && discovery.Neighbour(p.Addr(), discovery.Options{})
}

// connectAny tries addrs together, and returns the first upstream at which the relay responds. If all
// fail, it prefers the error of the last known address, which the messages name.
func (c Credentials) connectAny(ctx context.Context, addrs []string) (winner *upstream, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	type result struct {
		upstream *upstream
		err      error
	}
	results := make(chan result)
	for _, addr := range addrs {
		go func() {
			if len(addrs) > 1 && !c.isHome(addr) {
				wake.Sleep(ctx, headStart)
			}
			u := newUpstream(addr, c.RelayID)
			results <- result{u, u.probe(ctx, c.Key)}
		}()
	}

	for range addrs {
		r := <-results
		switch {
		case winner != nil, errors.Is(err, errKeyRefused): // the relay has responded
		case r.err == nil:
			winner, err = r.upstream, nil
			cancel()
			continue
		case errors.Is(r.err, errKeyRefused):
			err = r.err
			cancel()
		case err == nil, r.upstream.addr == c.Address:
			err = r.err
		}
		r.upstream.close()
	}
	return winner, err
}

// connect tries the known addresses, and then searches the network.
func (c Credentials) connect(ctx context.Context) (*upstream, error) {
	u, knownErr := c.connectAny(ctx, c.candidates())
	if knownErr == nil || errors.Is(knownErr, errKeyRefused) || c.tunneled() {
		return u, knownErr
	}

	addr, err := locate.Search(ctx, c.RelayID)
	if _, ok := errors.AsType[*locate.CopyError](err); ok {
		return nil, err
	}
	if dialFailed(err) {
		return nil, blockedError{knownErr}
	}
	if err != nil {
		return nil, knownErr
	}

	// A relay that restarted during the search may not have announced its copy yet.
	if addr != c.Address {
		u, err := c.connectAny(ctx, []string{c.Address})
		if err == nil {
			return u, nil
		}
	}
	return c.connectAny(ctx, []string{addr})
}
