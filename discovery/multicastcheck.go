package discovery

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"github.com/miekg/dns"
)

// A MulticastCheck is the result of [CheckMulticast] for one interface.
type MulticastCheck struct {
	Interface string
	// Err is the detected problem, such as ErrPortTaken, or nil.
	Err error
	// Echo reports whether this computer received its own query.
	Echo bool
	// Others lists the hosts from which packets arrived. It is empty on a quiet network
	// or one with client isolation.
	Others []netip.Addr
}

// maxPeers bounds Others on a hostile network.
const maxPeers = 64

// CheckMulticast tests mDNS on each selected interface by sending a query and listening
// for the given duration. The error wraps [ErrNoNetwork] if no interface is usable.
func CheckMulticast(ctx context.Context, wait time.Duration, o Options) ([]MulticastCheck, error) {
	ifaces, _, err := o.listInterfaces()
	if err != nil {
		return nil, err
	}
	in := make(chan packet)
	checks := make([]MulticastCheck, len(ifaces))
	byConn := make(map[*conn]*MulticastCheck)
	defer func() {
		for c := range byConn {
			c.close()
		}
	}()
	question := &dns.Msg{Question: []dns.Question{{Name: enumerationName, Qtype: dns.TypePTR, Qclass: dns.ClassINET}}}
	question.Id = uint16(rand.N(1<<16-1) + 1) // identifies the echo; other hosts ignore it (RFC 6762, section 18.1)
	for i, ifc := range ifaces {
		checks[i].Interface = ifc.name
		c, err := open(ifc, in)
		if err != nil {
			checks[i].Err = err
			continue
		}
		byConn[c] = &checks[i]
		checks[i].Err = c.send(question)
	}
	resend, deadline := time.After(wait/2), time.After(wait)
	for {
		select {
		case <-resend: // in case of packet loss
			for c, check := range byConn {
				check.Err = c.send(question)
			}
		case p := <-in:
			byConn[p.conn].handlePacket(p, question.Id, ifaces)
		case <-deadline:
			for _, check := range byConn {
				if check.Err == nil && !check.Echo {
					check.Err = errors.New("the computer does not receive its own multicast packets")
				}
			}
			return checks, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func (check *MulticastCheck) handlePacket(p packet, id uint16, ifaces []iface) {
	from := p.from.Addr()
	for _, ifc := range ifaces {
		if ifc.owns(from.WithZone("")) {
			check.Echo = check.Echo || !p.msg.Response && p.msg.Id == id
			return
		}
	}
	if !slices.Contains(check.Others, from) && len(check.Others) < maxPeers {
		check.Others = append(check.Others, from)
	}
}
