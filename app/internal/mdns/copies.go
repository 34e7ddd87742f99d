package mdns

import (
	"context"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"hearth/discovery/locate"
	"hearth/internal/base/wake"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

const (
	// copyCheckInterval is the delay between connections to a known copy.
	copyCheckInterval = 5 * time.Second

	// claimDelay and maxClaims limit the connections that forged announcements can cause.
	claimDelay = 250 * time.Millisecond
	maxClaims  = 16

	// copyMemory is how long a copy that has stopped still keeps links from moving. It
	// outlasts the reboot of a NAS.
	copyMemory = 15 * time.Minute

	// maxCopyAddrs is the number of IPv6 addresses that fit in a TXT string.
	maxCopyAddrs = 5
)

const copyAdvice = "Both have the same ID, so a device may write to either, and their data drifts apart. " +
	"Stop Hearth on the computer that you no longer use, and turn off its service or start at login. " +
	"Then restart the remaining relay, so that the other's devices switch to it. " +
	"To keep both, give one of them a new data folder and pair its devices again. " +
	"Either way, keep the old data folder, which may have the only copy of some entries and events."

// copies describes the other computers that have this relay's identity, as after its data
// folder was copied.
type copies struct {
	running []netip.AddrPort // sorted
	recent  bool             // whether one ran within copyMemory
}

// list joins the addresses of the running copies.
func (c copies) list(separator string) string {
	var addrs []string
	for _, addr := range c.running {
		addrs = append(addrs, addr.String())
	}
	return strings.Join(addrs, separator)
}

// serves reports whether r is a running copy.
func (c copies) serves(r admin.FoundRelay) bool {
	return slices.ContainsFunc(c.running, func(addr netip.AddrPort) bool {
		return slices.ContainsFunc(r.URLs, func(url string) bool { return strings.HasSuffix(url, "//"+addr.String()) })
	})
}

// A copyCheck reports whether a copy runs at an address.
type copyCheck func(context.Context, netip.AddrPort) bool

// watchCopies checks each claimed address with isCopy, and keeps checking those that pass.
// It reports the result of each round until ctx is done.
func watchCopies(ctx context.Context, claims <-chan netip.AddrPort, isCopy copyCheck, report func(copies)) {
	proven := make(map[netip.AddrPort]time.Time) // the last proof; zero for a new claim
	var due <-chan time.Time
	pending := false // whether a new claim has advanced the next round
	for {
		select {
		case <-ctx.Done():
			return
		case addr := <-claims:
			_, known := proven[addr]
			if known || !IsRoutable(addr.Addr()) || len(proven) == maxClaims {
				continue
			}
			proven[addr] = time.Time{}
			if !pending {
				due = time.After(claimDelay)
			}
			pending = true
			continue
		case <-due:
		}

		running := checkAll(ctx, proven, isCopy)
		for _, addr := range running {
			proven[addr] = time.Now()
		}
		maps.DeleteFunc(proven, func(_ netip.AddrPort, at time.Time) bool { return time.Since(at) > copyMemory })
		report(copies{running: running[:min(len(running), maxCopyAddrs)], recent: len(proven) > 0})

		pending = false
		if len(proven) > 0 {
			due = time.After(copyCheckInterval)
		}
	}
}

// checkAll checks the keys of addrs concurrently and returns those that pass, sorted.
func checkAll(ctx context.Context, addrs map[netip.AddrPort]time.Time, isCopy copyCheck) []netip.AddrPort {
	all := slices.SortedFunc(maps.Keys(addrs), netip.AddrPort.Compare)
	var group sync.WaitGroup
	for i, addr := range all {
		group.Go(func() {
			if !isCopy(ctx, addr) {
				all[i] = netip.AddrPort{}
			}
		})
	}
	group.Wait()
	return slices.DeleteFunc(all, func(addr netip.AddrPort) bool { return !addr.IsValid() })
}

// isCopy reports whether another computer proves this relay's identity at addr. The proof
// rules out forged announcements, and former addresses that a reflector has cached.
func (n *Node) isCopy(ctx context.Context, addr netip.AddrPort) bool {
	conn, err := locate.Dial(ctx, addr.String(), n.id)
	if err != nil {
		return false
	}
	_ = conn.Close() // only the handshake matters

	// This computer may have got the address since the claim.
	own, err := net.InterfaceAddrs()
	isAddr := func(a net.Addr) bool { return strings.HasPrefix(a.String(), addr.Addr().String()+"/") }
	return err == nil && !slices.ContainsFunc(own, isAddr) && !slices.Contains(n.Hosts(), addr.Addr().String())
}

// setCopies logs and announces a change in the copies, unless the announcement that ctx
// belongs to has ended.
func (n *Node) setCopies(ctx context.Context, c copies) {
	n.mu.Lock()
	defer n.mu.Unlock()
	before := n.current.copies
	if ctx.Err() != nil || c.recent == before.recent && slices.Equal(c.running, before.running) {
		return
	}

	switch {
	case len(before.running) == 0 && len(c.running) > 0:
		n.log.Warn("another computer runs a copy of this relay", "addresses", c.list(" "), "advice", copyAdvice)
	case len(before.running) > 0 && len(c.running) == 0:
		n.log.Info("the copy of this relay has stopped")
	}

	n.current.copies = c
	n.announcer.Update(n.current.service(n.id))
	wake.Signal(n.Changed)
}

// Problems returns a problem while another computer runs a copy of this relay.
func (n *Node) Problems() problem.List {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.current.copies.running) == 0 {
		return nil
	}

	title := "Another computer runs a copy of this relay at " + n.current.copies.list(", ") + "."
	return problem.List{problem.New(problem.DuplicateID, title, copyAdvice)}
}
