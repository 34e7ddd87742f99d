package discovery

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/miekg/dns"
	"golang.org/x/net/ipv4"
	"golang.org/x/net/ipv6"

	"hearth/internal/connect/netkit"
)

const (
	// port is the mDNS port. Queries from other ports are legacy unicast queries.
	port = netkit.MDNSPort
	// hopLimit lets receivers check that a packet was not routed (RFC 6762, section 11).
	hopLimit = 255
	// maxPacketSize is the message size limit (RFC 6762, section 17).
	maxPacketSize = 9000
)

var (
	group4 = &net.UDPAddr{IP: net.IPv4(224, 0, 0, 251), Port: port}
	group6 = &net.UDPAddr{IP: net.ParseIP("ff02::fb"), Port: port}
)

// A packet is a received message.
type packet struct {
	conn *conn
	from netip.AddrPort
	msg  *dns.Msg
}

// A conn is the mDNS endpoint of one interface, with a socket per address family. Sockets
// are not shared between interfaces because some platforms cannot get or set the
// interface per packet.
type conn struct {
	iface  iface
	v4     *ipv4.PacketConn // nil without IPv4
	v6     *ipv6.PacketConn // nil without IPv6
	in     chan<- packet
	closed chan struct{}
	broken atomic.Bool // a read failed; the conn must be reopened
	wg     sync.WaitGroup

	legacy  bool  // the sockets have random ports, and receive only legacy unicast responses
	oneShot *conn // the legacy conn of the interface; nil until sendOneShot
}

// open joins the mDNS groups on an interface and delivers packets to in until close.
func open(ifc iface, in chan<- packet) (*conn, error) {
	c := &conn{iface: ifc, in: in, closed: make(chan struct{})}
	if err := c.open(); err != nil {
		return nil, err
	}
	return c, nil
}

// open opens the sockets. It fails only if all address families fail.
func (c *conn) open() error {
	var errs []error
	if c.iface.hasAddr(netip.Addr.Is4) {
		errs = append(errs, c.open4())
	}
	if c.iface.hasAddr(netip.Addr.Is6) {
		errs = append(errs, c.open6())
	}
	if c.v4 == nil && c.v6 == nil {
		return fmt.Errorf("multicast does not work on %s: %w", c.iface.name, errors.Join(slices.Compact(errs)...))
	}
	return nil
}

// listen binds to the wildcard address. Passing a multicast address makes package net
// share the port with other programs.
func (c *conn) listen(network string, group *net.UDPAddr) (*net.UDPConn, error) {
	if c.legacy {
		return net.ListenUDP(network, nil)
	}
	udp, err := net.ListenUDP(network, group)
	if errors.Is(err, addressInUse) {
		return nil, ErrPortTaken // the system error adds no detail
	}
	return udp, err
}

func (c *conn) open4() error {
	udp, err := c.listen("udp4", group4)
	if err != nil {
		return err
	}
	v4 := ipv4.NewPacketConn(udp)
	i := &net.Interface{Index: c.iface.index, Name: c.iface.name}
	if err := errors.Join(v4.JoinGroup(i, group4), v4.SetMulticastInterface(i), v4.SetTTL(hopLimit), v4.SetMulticastTTL(hopLimit), v4.SetMulticastLoopback(true)); err != nil {
		udp.Close()
		return err
	}
	// Unsupported on Windows, where accepts falls back to the source address.
	_ = v4.SetControlMessage(ipv4.FlagInterface|ipv4.FlagDst, true)
	c.v4 = v4
	c.wg.Go(func() {
		c.read(func(b []byte) (n int, m packetInfo, err error) {
			n, cm, from, err := v4.ReadFrom(b)
			m.from = from
			if cm != nil {
				m.index, m.dst = cm.IfIndex, cm.Dst
			}
			return n, m, err
		})
	})
	return nil
}

func (c *conn) open6() error {
	udp, err := c.listen("udp6", group6)
	if err != nil {
		return err
	}
	v6 := ipv6.NewPacketConn(udp)
	i := &net.Interface{Index: c.iface.index, Name: c.iface.name}
	if err := errors.Join(v6.JoinGroup(i, group6), v6.SetMulticastInterface(i), v6.SetHopLimit(hopLimit), v6.SetMulticastHopLimit(hopLimit), v6.SetMulticastLoopback(true)); err != nil {
		udp.Close()
		return err
	}
	_ = v6.SetControlMessage(ipv6.FlagInterface|ipv6.FlagDst, true)
	c.v6 = v6
	c.wg.Go(func() {
		c.read(func(b []byte) (n int, m packetInfo, err error) {
			n, cm, from, err := v6.ReadFrom(b)
			m.from = from
			if cm != nil {
				m.index, m.dst = cm.IfIndex, cm.Dst
			}
			return n, m, err
		})
	})
	return nil
}

// packetInfo is the metadata of a received packet. index is 0 if the interface is
// unknown.
type packetInfo struct {
	from  net.Addr
	dst   net.IP
	index int
}

// read delivers valid packets until the socket is closed or fails.
func (c *conn) read(receive func([]byte) (int, packetInfo, error)) {
	b := make([]byte, 1<<16) // the UDP maximum; some platforms fail reads into a short buffer
	for {
		n, m, err := receive(b)
		if err != nil {
			c.broken.Store(true)
			return
		}
		if c.legacy {
			m.index = 0 // unicast can arrive on another interface of the same network
		}
		udp, ok := m.from.(*net.UDPAddr)
		if !ok || n > maxPacketSize || !c.iface.accepts(m, udp.AddrPort()) {
			continue
		}
		msg := new(dns.Msg)
		if msg.Unpack(b[:n]) != nil || msg.Opcode != dns.OpcodeQuery || msg.Rcode != dns.RcodeSuccess {
			continue // RFC 6762, sections 18.3 and 18.11
		}
		from := netip.AddrPortFrom(udp.AddrPort().Addr().Unmap(), udp.AddrPort().Port())
		if msg.Response && from.Port() != port {
			continue // RFC 6762, section 6
		}
		select {
		case c.in <- packet{conn: c, from: from, msg: msg}:
		case <-c.closed:
			return
		}
	}
}

// accepts reports whether a packet belongs to this interface. A wildcard socket also
// receives multicast from other interfaces, and unicast, which is valid only from a local
// subnet (RFC 6762, section 11).
func (ifc iface) accepts(m packetInfo, from netip.AddrPort) bool {
	if m.index != 0 && m.index != ifc.index {
		return false
	}
	return m.index != 0 && m.dst.IsMulticast() || ifc.onLink(from.Addr().Unmap())
}

// send multicasts m. It fails only if all address families fail.
func (c *conn) send(m *dns.Msg) error {
	m.Compress = true
	b, err := m.Pack()
	if err != nil {
		return fmt.Errorf("encoding message for %s: %w", c.iface.name, err)
	}
	var errs []error
	sent := false
	if c.v4 != nil {
		_, err := c.v4.WriteTo(b, nil, group4)
		errs, sent = append(errs, err), sent || err == nil
	}
	if c.v6 != nil {
		to := *group6
		to.Zone = c.iface.name
		_, err := c.v6.WriteTo(b, nil, &to)
		errs, sent = append(errs, err), sent || err == nil
	}
	if sent {
		return nil
	}

	err = errors.Join(errs...)
	if call, ok := errors.AsType[*os.SyscallError](err); ok {
		err = call.Err // the user reads this, and the addresses are always the same
	}
	return fmt.Errorf("sending on %s: %w", c.iface.name, err)
}

// reply sends m by unicast.
func (c *conn) reply(m *dns.Msg, to netip.AddrPort) error {
	m.Compress = true
	b, err := m.Pack()
	if err != nil {
		return fmt.Errorf("encoding reply for %s: %w", c.iface.name, err)
	}
	switch {
	case to.Addr().Is4() && c.v4 != nil:
		_, err = c.v4.WriteTo(b, nil, net.UDPAddrFromAddrPort(to))
	case to.Addr().Is6() && c.v6 != nil:
		_, err = c.v6.WriteTo(b, nil, net.UDPAddrFromAddrPort(to))
	}
	return err
}

// close closes the sockets and waits for the read loops.
func (c *conn) close() {
	close(c.closed)
	if c.oneShot != nil {
		c.oneShot.close()
	}
	if c.v4 != nil {
		c.v4.Close()
	}
	if c.v6 != nil {
		c.v6.Close()
	}
	c.wg.Wait()
}
