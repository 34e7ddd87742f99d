package phones

import (
	"net/netip"
	"slices"
	"time"
)

// revocationLifetime is how long the listener stays open for a revoked phone. Its page cannot tell
// a closed port from a computer that sleeps, so it needs a refusal.
const revocationLifetime = 24 * time.Hour

// revocation is what the server remembers of a revoked phone, in memory only.
type revocation struct {
	networks []netip.Prefix
	expires  time.Time
}

func newRevocation(p *phone) revocation {
	now := time.Now().Round(0) // the monotonic clock stops while the computer sleeps
	return revocation{networks: p.Networks, expires: now.Add(revocationLifetime)}
}

// recentRevocations forgets the revocations that have expired, and returns the others.
func (s *Server) recentRevocations() []revocation {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.revocations = slices.DeleteFunc(s.revocations, func(r revocation) bool { return time.Now().After(r.expires) })
	return slices.Clone(s.revocations)
}
