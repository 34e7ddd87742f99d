package link

import (
	"net"
	"slices"

	"hearth/discovery"
)

// staysHome reports whether a connection to the relay leaves this computer by a LAN interface, for
// a private or neighboring address. A VPN uses another interface, a tunnel uses loopback, and a
// forwarded port has a public address. No private address behind a hotspot can prove to be the relay.
func staysHome(conn net.Conn) bool {
	local := conn.LocalAddr().(*net.TCPAddr).AddrPort().Addr().Unmap()
	relay := conn.RemoteAddr().(*net.TCPAddr).AddrPort().Addr().Unmap()

	onLAN := local.IsLinkLocalUnicast() || slices.Contains(discovery.Addresses(discovery.Options{}), local)
	return onLAN && (relay.IsPrivate() || discovery.Neighbour(relay, discovery.Options{}))
}

// recordHome updates the run file, from which the syncs of all processes learn where the computer is.
func (l *Link) recordHome(home bool) error {
	l.saveMu.Lock()
	defer l.saveMu.Unlock()
	if l.run == nil || l.run.Home == home {
		return nil
	}

	run := *l.run
	run.Home = home
	if err := run.Write(l.folder); err != nil {
		return err
	}
	l.run = &run
	return nil
}
