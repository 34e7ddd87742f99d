package locate

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// ServiceType is the DNS-SD service name (RFC 6763, section 7). It names the protocol, so
// that any client can find any implementation.
const ServiceType = "_efema._tcp"

const (
	// browseTime covers a responder that delays its answer by a second (RFC 6762, section 6).
	browseTime = 2 * time.Second

	// maxCandidates limits the connections that forged announcements can cause in a search.
	maxCandidates = 64
)

// CopyKey is the TXT key that a relay announces while it knows of a copy: another computer
// with the same identity. The value lists the copy's addresses, and is empty if the copy
// has just stopped.
const CopyKey = "copy"

// ErrNotFound marks the error of a caller that has given up searching.
var ErrNotFound = errors.New("cannot find the relay")

var errNotAnnounced = errors.New("it is not announced on this network")

// CopyError reports that more than one computer has the relay's identity, so that the
// computer at an address may hold other data than the caller expects.
type CopyError struct {
	Addrs []string // those that proved the identity; at least one
}

func (e *CopyError) Error() string {
	return "a copy of the relay may be running at " + strings.Join(e.Addrs, ", ")
}

// Search returns an address of the relay whose ID starts with pin. Anyone can announce any
// ID, so it tries all candidates and returns the first that proves the identity. If the
// relay announces that it has a copy, the error is a [*CopyError].
func Search(ctx context.Context, pin string) (string, error) {
	return search(ctx, pin, browseZeroconf, browseDiscovery)
}

// search merges the results of several browsers.
func search(ctx context.Context, pin string, browsers ...browser) (string, error) {
	relays := scan(ctx, pin, browsers)
	switch {
	case len(relays) == 0:
		return "", errNotAnnounced
	case !relays[0].proven():
		return "", relays[0].err
	case relays[0].hasCopy:
		return "", &CopyError{relays[0].addrs}
	default:
		return relays[0].addrs[0], nil
	}
}

// A relay is an announced identity, and the result of connecting to it.
type relay struct {
	id      string
	name    string // untrusted
	hasCopy bool
	addrs   []string // that proved the identity: fastest first, or sorted if it has a copy
	err     error    // of the last address that failed
}

func (r relay) proven() bool { return len(r.addrs) > 0 }

// scan returns the relays that announce an ID with the given prefix, the proven ones first.
// Unless the prefix is empty, it stops at the first proven relay that has no copy.
func scan(ctx context.Context, prefix string, browsers []browser) []relay {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var (
		group sync.WaitGroup
		mu    sync.Mutex
		tried = make(map[[2]string]bool) // by ID and address
		found = make(map[string]*relay)  // by ID
	)
	verify := func(r *relay, addr string) {
		conn, err := Dial(ctx, addr, r.id)
		if err == nil {
			_ = conn.Close() // only the handshake matters
		}

		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			r.err = fmt.Errorf("it is announced at %s, but connecting failed: %w", addr, err)
			return
		}
		r.addrs = append(r.addrs, addr)
		if prefix != "" && !r.hasCopy {
			cancel()
		}
	}
	try := func(a announcement) {
		if len(a.id) != 2*sha256.Size {
			return // another implementation, which has no identity
		}

		mu.Lock()
		defer mu.Unlock()
		for _, addr := range a.candidates(prefix) {
			candidate := [2]string{a.id, addr}
			if len(tried) < maxCandidates && !tried[candidate] {
				tried[candidate] = true
				r := cmp.Or(found[a.id], &relay{id: a.id, name: a.name})
				found[a.id] = r
				group.Go(func() { verify(r, addr) })
			}
		}
		if r := found[a.id]; r != nil && a.hasCopy {
			r.hasCopy = true
		}
	}

	browseCtx, stop := context.WithTimeout(ctx, browseTime)
	defer stop()
	for _, browse := range browsers {
		group.Go(func() { browse(browseCtx, try) })
	}
	group.Wait()
	return sortRelays(found)
}

// sortRelays lists the proven relays and then the others, each by name.
func sortRelays(found map[string]*relay) []relay {
	var proven, others []relay
	byName := func(a, b *relay) int { return strings.Compare(a.name, b.name) }
	for _, r := range slices.SortedFunc(maps.Values(found), byName) {
		if r.hasCopy {
			slices.Sort(r.addrs)
		}
		if r.proven() {
			proven = append(proven, *r)
		} else {
			others = append(others, *r)
		}
	}
	return append(proven, others...)
}
