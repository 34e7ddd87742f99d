package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"

	"hearth/app/internal/config"
	"hearth/discovery"
	"hearth/internal/base/cause"
)

// listen listens on p. For a specific network address it also listens on loopback at the
// same port, for the command line and local apps. On error it closes both. If p means all
// addresses and another program has the port on ::1, it listens on IPv4 alone.
func listen(ctx context.Context, p config.ListenAddr) ([]net.Listener, error) {
	first, err := ListenAt(ctx, p)
	if errors.Is(err, errAddrInUse) && !p.Addr.IsValid() && isTakenOnIPv6Loopback(ctx, p.Port) {
		first, err = ListenAt(ctx, config.ListenAddr{Addr: netip.IPv4Unspecified(), Port: p.Port})
	}
	if err != nil {
		return nil, err
	}
	if p.IsLoopback() || p.IsWildcard() {
		return []net.Listener{first}, nil
	}

	second, err := ListenAt(ctx, config.ListenAddr{Addr: config.Loopback, Port: config.ListenerAddr(first).Port})
	if p.Port == 0 && errors.Is(err, errAddrInUse) {
		// The system picked a port that is free only on p's address. While first is open, the
		// system picks a different port.
		defer first.Close()
		return listen(ctx, p)
	}
	if err != nil {
		return nil, errors.Join(err, first.Close())
	}
	return []net.Listener{first, second}, nil
}

// ListenAt listens on p alone. If the port is in use, the error names the program.
func ListenAt(ctx context.Context, p config.ListenAddr) (net.Listener, error) {
	network := "tcp"
	if p.Addr.Is4() {
		network = "tcp4" // with "tcp", 0.0.0.0 also accepts IPv6
	}
	var config net.ListenConfig
	config.SetMultipathTCP(false) // such a connection can outlive the port by which localuser finds its account
	l, err := config.Listen(ctx, network, p.String())
	if errors.Is(err, errAddrInUse) {
		message := fmt.Sprintf("port %d is in use by %s", p.Port, cmp.Or(portOwner(p.Port), "another program"))
		return nil, cause.WithHint(cause.Reword(err, message), "stop that program, or choose another port with --port PORT; port 0 picks a free one")
	}
	if err != nil {
		return nil, cause.WithHint(
			fmt.Errorf("cannot listen on %s: %w", p, err),
			"use --listen HOST:PORT with an address of this computer and a port above 1023",
		)
	}
	return l, nil
}

// CheckListen fails if a relay cannot listen on p.
func CheckListen(ctx context.Context, p config.ListenAddr) error {
	listeners, err := listen(ctx, p)
	closeAll(listeners)
	return err
}

// CheckFirstStart fails if p is not available for the first relay or link of a data folder. Call it before
// locking the folder. The lock file would make synced folders leave the relay that has the port, such
// as the system service.
func CheckFirstStart(ctx context.Context, folder string, p config.ListenAddr) error {
	if config.HasRunRelay(folder) {
		return nil
	}
	return CheckListen(ctx, p)
}

// clientURLs returns the URLs that reach addrs, with loopback last. They match the
// announcement: the advertised addresses if set, or else the current addresses of the
// interfaces that o selects.
func clientURLs(addrs []config.ListenAddr, advertised []string, o discovery.Options) []string {
	var external, local []string
	for _, p := range addrs {
		if p.IsLoopback() {
			local = append(local, p.URL())
			continue
		}
		for _, addr := range externalAddrs(p, advertised, o) {
			external = append(external, config.ListenAddr{Addr: addr, Port: p.Port}.URL())
		}
		if p.IsWildcard() {
			local = append(local, config.ListenAddr{Addr: config.Loopback, Port: p.Port}.URL())
		}
	}
	return append(external, local...)
}

// externalAddrs returns the addresses at which remote clients reach p.
func externalAddrs(p config.ListenAddr, advertised []string, o discovery.Options) (addrs []netip.Addr) {
	for _, text := range advertised {
		if addr, err := netip.ParseAddr(text); err == nil { // validated with the settings
			addrs = append(addrs, addr)
		}
	}
	switch {
	case len(addrs) > 0:
		return addrs
	case !p.IsWildcard():
		return []netip.Addr{p.Addr}
	default:
		return slices.DeleteFunc(discovery.Addresses(o), func(a netip.Addr) bool { return p.Addr.Is4() && !a.Is4() })
	}
}
