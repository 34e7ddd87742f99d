package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"hearth/discovery"
	"hearth/relay/console"
)

// listen listens on p. For a specific network address it also listens on loopback at the
// same port, for the command line and local apps. On error nothing stays open.
func listen(ctx context.Context, p listenAddr) ([]net.Listener, error) {
	first, err := listenAt(ctx, p)
	if err != nil {
		return nil, err
	}
	if p.isLoopback() || p.isWildcard() {
		return []net.Listener{first}, nil
	}
	second, err := listenAt(ctx, listenAddr{loopback, listenerAddr(first).port})
	if err != nil {
		return nil, errors.Join(err, first.Close())
	}
	return []net.Listener{first, second}, nil
}

func listenAt(ctx context.Context, p listenAddr) (net.Listener, error) {
	var config net.ListenConfig
	l, err := config.Listen(ctx, "tcp", p.String())
	if errors.Is(err, errAddrInUse) {
		return nil, &portInUseError{addr: p, owner: portOwner(p.port), err: err}
	}
	if err != nil {
		return nil, &hintError{
			fmt.Errorf("cannot listen on %s: %w", p, err),
			"use --listen HOST:PORT with an address of this machine and a port above 1023",
		}
	}
	return l, nil
}

// listenerAddr returns the address of a TCP listener.
func listenerAddr(l net.Listener) listenAddr {
	a := l.Addr().(*net.TCPAddr).AddrPort()
	return listenAddr{a.Addr().Unmap(), a.Port()}
}

// portInUseError reports that another process is listening on the port.
type portInUseError struct {
	addr  listenAddr
	owner string // "name (process 12)", or empty if unknown
	err   error
}

func (e *portInUseError) Error() string {
	if e.owner == "" {
		return fmt.Sprintf("port %d is in use by another program", e.addr.port)
	}
	return fmt.Sprintf("port %d is in use by %s", e.addr.port, e.owner)
}

func (e *portInUseError) Unwrap() error { return e.err }

// Hint suggests a fix.
func (e *portInUseError) Hint() string {
	return "stop that program, or choose another port with --port PORT; port 0 picks a free one"
}

// checkListenAddr rejects a non-loopback address unless the relay is open to the network.
func checkListenAddr(p listenAddr, open bool) error {
	if p.isLoopback() || open {
		return nil
	}
	return &hintError{
		fmt.Errorf("%s is reachable from the network, but the relay is not open", p),
		"add --open to let everyone on the network read and write, or listen on " + listenAddr{loopback, p.port}.String(),
	}
}

// defaultListenAddr returns the address to use without --listen.
func defaultListenAddr(v console.Values) listenAddr {
	p := listenAddr{port: uint16(v.Port.Value)}
	if !v.Open.Value {
		p.addr = loopback
	}
	return p
}

// clientURLs returns the URLs that reach addrs, with loopback last. They match the
// announcement: the advertised addresses if set, or else the current addresses of the
// interfaces that o selects.
func clientURLs(addrs []listenAddr, advertised []string, o discovery.Options) []string {
	var external, local []string
	for _, p := range addrs {
		if p.isLoopback() {
			local = append(local, urlOf(p))
			continue
		}
		for _, addr := range externalAddrs(p, advertised, o) {
			external = append(external, urlOf(listenAddr{addr, p.port}))
		}
		if p.isWildcard() {
			local = append(local, urlOf(listenAddr{loopback, p.port}))
		}
	}
	return append(external, local...)
}

// externalAddrs returns the addresses at which other machines reach p.
func externalAddrs(p listenAddr, advertised []string, o discovery.Options) (addrs []netip.Addr) {
	for _, text := range advertised {
		if addr, err := netip.ParseAddr(text); err == nil { // validated with the settings
			addrs = append(addrs, addr)
		}
	}
	switch {
	case len(addrs) > 0:
		return addrs
	case !p.isWildcard():
		return []netip.Addr{p.addr}
	default:
		return slices.DeleteFunc(discovery.Addresses(o), func(a netip.Addr) bool { return p.addr.Is4() && !a.Is4() })
	}
}

// urlPrefix is the scheme prefix of relay URLs.
const urlPrefix = "http://"

// URL returns the HTTP URL of the address, with an IPv6 zone escaped (RFC 6874).
func urlOf(p listenAddr) string { return urlPrefix + strings.Replace(p.String(), "%", "%25", 1) }
