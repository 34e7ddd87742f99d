package discovery

import (
	"log/slog"
	"slices"
	"time"

	"hearth/internal/base/wake"
	"hearth/internal/connect/netkit"
)

const (
	// pollInterval is short enough to announce within five seconds of a change.
	pollInterval = 2 * time.Second
	// suspendGap is the wall clock jump, beyond pollInterval, that indicates a suspend.
	// The computer may then be on another network.
	suspendGap = 10 * time.Second
)

// An interfaceMonitor keeps a conn open for each usable interface. It is not safe for
// concurrent use.
type interfaceMonitor struct {
	options  Options
	log      *slog.Logger
	in       chan packet
	conns    map[int]*conn // by interface index
	unused   []Unused
	network  netkit.Changes
	next     time.Time // time of the next poll
	lastPoll time.Time // wall clock time of the last poll
	err      error     // why conns is empty
}

func newInterfaceMonitor(o Options) *interfaceMonitor {
	return &interfaceMonitor{options: o, log: o.logger(), in: make(chan packet), conns: make(map[int]*conn)}
}

// A change describes an interface that was added, removed or modified.
type change struct {
	before *conn // closed; nil if added
	after  *conn // nil if removed
}

// poll opens and closes conns to match the current interfaces, at most once per
// pollInterval.
func (m *interfaceMonitor) poll(now time.Time) (changes []change) {
	if now.Before(m.next) {
		return nil
	}
	m.next = wake.Next(now, pollInterval)
	wall := now.Round(0) // strip the monotonic reading, which may pause during suspend
	slept := !m.lastPoll.IsZero() && wall.Sub(m.lastPoll).Abs() > pollInterval+suspendGap
	m.lastPoll = wall

	changed := m.network.Pending()
	if !changed && !slept && m.healthy() {
		return nil
	}

	ifaces, unused, err := m.options.listInterfaces()
	m.unused, m.err = unused, err
	closed := make(map[int]*conn)
	for index, c := range m.conns {
		i := slices.IndexFunc(ifaces, func(ifc iface) bool { return ifc.index == index })
		if i >= 0 && ifaces[i].equal(c.iface) && !slept && !c.broken.Load() {
			continue
		}
		c.close()
		delete(m.conns, index)
		closed[index] = c
	}
	for _, ifc := range ifaces {
		if m.conns[ifc.index] != nil {
			continue
		}
		c, err := open(ifc, m.in)
		if err != nil {
			m.err = err
			m.unused = append(m.unused, Unused{Interface: ifc.name, Reason: err.Error()})
			m.log.Debug("skipping interface", "interface", ifc.name, "error", err)
			continue
		}
		m.conns[ifc.index] = c
		ch := change{after: c}
		if !slept { // after a suspend, the interface may be on another network
			ch.before = closed[ifc.index]
			delete(closed, ifc.index)
		}
		changes = append(changes, ch)
	}
	for _, c := range closed {
		changes = append(changes, change{before: c})
	}
	return changes
}

// healthy reports whether the last poll has opened every conn, and none has broken since.
func (m *interfaceMonitor) healthy() bool {
	for _, c := range m.conns {
		if c.broken.Load() {
			return false
		}
	}
	return m.err == nil
}

// countVPNs returns the number of interfaces that the last poll skipped as VPNs.
func (m *interfaceMonitor) countVPNs() (n int) {
	for _, u := range m.unused {
		if u.vpn {
			n++
		}
	}
	return n
}

// conn returns the conn of the named interface, or nil.
func (m *interfaceMonitor) conn(ifaceName string) *conn {
	for _, c := range m.conns {
		if c.iface.name == ifaceName {
			return c
		}
	}
	return nil
}

func (m *interfaceMonitor) close() {
	for _, c := range m.conns {
		c.close()
	}
	clear(m.conns)
	m.network.Close()
}
