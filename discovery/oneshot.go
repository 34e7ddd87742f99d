package discovery

import (
	"math"
	"math/rand/v2"

	"github.com/miekg/dns"
)

// sendOneShot multicasts the query m from a random port. Responders answer such a one-shot
// query by legacy unicast (RFC 6762, section 6.7), which arrives even if the network delivers
// no multicast to this computer. A unicast question from the mDNS port would not do: release
// 0.9 ignores the request, and only one of the programs that share the port gets the answer.
func (c *conn) sendOneShot(m *dns.Msg) error {
	if c.oneShot != nil && c.oneShot.broken.Load() {
		c.oneShot.close()
		c.oneShot = nil
	}
	if c.oneShot == nil {
		oneShot := &conn{iface: c.iface, in: c.in, legacy: true, closed: make(chan struct{})}
		if err := oneShot.open(); err != nil {
			return err
		}
		c.oneShot = oneShot
	}

	// The ID keeps responders from dropping the query as a duplicate of the ordinary one.
	query := *m
	query.Id = 1 + rand.N[uint16](math.MaxUint16)
	query.Answer = nil // Avahi drops a one-shot query that has known answers
	return c.oneShot.send(&query)
}
