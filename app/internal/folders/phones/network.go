package phones

import (
	"cmp"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"hearth/app/internal/config"
	"hearth/discovery"
	"hearth/internal/connect/certs"
)

// endpoint says where phones can reach this computer now.
type endpoint struct {
	config.Phones
	cert         *certs.Files // the owner's, or nil
	subnets      []netip.Prefix
	addrs        []netip.Addr // in the subnets, best first
	vpnAddresses []netip.Prefix
}

func readEndpoint(data string) (e endpoint, err error) {
	if e.Phones, err = config.ReadPhones(data); err != nil {
		return e, err
	}

	e.subnets = discovery.Subnets(e.Discovery)
	e.addrs = discovery.Addresses(e.Discovery)
	e.vpnAddresses = discovery.VPNAddresses()
	if e.TLSCert != "" {
		e.cert, err = certs.OpenFiles(e.TLSCert, e.TLSKey, slog.Default())
	}
	return e, err
}

func (e endpoint) privateNetworks() []netip.Prefix {
	return slices.DeleteFunc(slices.Clone(e.subnets), func(n netip.Prefix) bool { return !n.Addr().IsPrivate() })
}

// mergeNetworks returns the distinct networks of both lists, up to the limit.
func mergeNetworks(current, earlier []netip.Prefix) []netip.Prefix {
	for _, n := range earlier {
		if len(current) < maxNetworks && !slices.Contains(current, n) {
			current = append(current, n)
		}
	}
	return current
}

// admits reports whether both ends of a connection are on this computer or in one of the networks.
func admits(networks []netip.Prefix, local, remote netip.Addr) bool {
	both := func(n netip.Prefix) bool { return n.Contains(local) && n.Contains(remote) }
	return remote.IsLoopback() || slices.ContainsFunc(networks, both)
}

func (e endpoint) listensOn(a netip.Addr) bool {
	if e.Listen.IsWildcard() {
		return a.Is4() || !e.Listen.Addr.Is4()
	}
	return a == e.Listen.Addr
}

// addrsIn returns the addresses at which this computer listens in the networks.
func (e endpoint) addrsIn(networks []netip.Prefix) []netip.Addr {
	return slices.DeleteFunc(slices.Clone(e.addrs), func(a netip.Addr) bool { return !e.listensOn(a) || !admits(networks, a, a) })
}

// host returns the name or address for p, or "" if it cannot reach this computer.
func (e endpoint) host(p *phone) string {
	addrs := e.addrsIn(p.Networks)
	for _, vpn := range e.vpnAddresses {
		if e.listensOn(vpn.Addr()) {
			addrs = append(addrs, vpn.Addr())
		}
	}
	if e.Listen.IsLoopback() {
		addrs = append(addrs, e.Listen.Addr)
	}
	if len(addrs) == 0 {
		return ""
	}

	if e.cert != nil && !p.HTTP {
		for _, name := range e.cert.Names() {
			if !strings.HasPrefix(name, "*") {
				return name
			}
		}
	}
	return addrs[0].String()
}

// url returns the address of p's list of folders, or "".
func (e endpoint) url(p *phone, st status) string {
	host := e.host(p)
	if host == "" {
		return ""
	}
	return rootURL(!p.HTTP, host, cmp.Or(e.Listen.Port, st.Port))
}

func rootURL(secure bool, host string, port uint16) string {
	return scheme(secure) + net.JoinHostPort(host, strconv.Itoa(int(port))) + "/"
}

func scheme(secure bool) string {
	if secure {
		return "https://"
	}
	return "http://"
}

// hasLeft reports whether this computer would serve p's networks, but is on none of them.
func (e endpoint) hasLeft(p *phone) bool {
	return e.Listen.IsWildcard() && len(p.Networks) > 0 && len(e.addrsIn(p.Networks)) == 0
}
