package link

import (
	"net"
	"slices"
	"time"

	"hearth/discovery"
)

// homeInterval and maxHomeInterval bound the delay between attempts to return to the home
// network. Away from home, each costs a few packets.
const (
	homeInterval    = 10 * time.Second
	maxHomeInterval = 5 * time.Minute
)

// homing schedules the attempts to return to the home network.
type homing struct {
	last     time.Time     // of the last attempt or lost connection
	returned time.Time     // when an attempt succeeded; zero once that connection is lost
	penalty  time.Duration // added to homeInterval
}

// due reports whether it is time for an attempt, and if so, starts the next interval.
func (h *homing) due(now time.Time) bool {
	if now.Sub(h.last) < homeInterval+h.penalty {
		return false
	}
	h.last = now
	return true
}

// lost records a lost connection. If it followed soon after a return, as at the edge of the Wi-Fi's
// range, the interval doubles.
func (h *homing) lost(now time.Time) {
	switch {
	case h.returned.IsZero():
	case now.Sub(h.returned) < maxHomeInterval:
		h.penalty = min(2*h.penalty+homeInterval, maxHomeInterval-homeInterval)
	default:
		h.penalty = 0
	}
	h.last = now
	h.returned = time.Time{}
}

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
