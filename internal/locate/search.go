package locate

import (
	"context"
	"errors"
	"fmt"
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
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var (
		group   sync.WaitGroup
		mu      sync.Mutex
		tried   []string
		proven  []string
		hasCopy bool
		cause   = errNotAnnounced
	)
	verify := func(addr string) {
		conn, err := Dial(ctx, addr, pin)
		if err == nil {
			_ = conn.Close() // only the handshake matters
		}

		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			cause = fmt.Errorf("it is announced at %s, but connecting failed: %w", addr, err)
			return
		}
		proven = append(proven, addr)
		if !hasCopy {
			cancel()
		}
	}
	try := func(a announcement) {
		addrs := a.candidates(pin)
		if len(addrs) == 0 {
			return
		}

		mu.Lock()
		defer mu.Unlock()
		hasCopy = hasCopy || a.hasCopy
		for _, addr := range addrs {
			if len(tried) < maxCandidates && !slices.Contains(tried, addr) {
				tried = append(tried, addr)
				group.Go(func() { verify(addr) })
			}
		}
	}

	browseCtx, stop := context.WithTimeout(ctx, browseTime)
	defer stop()
	for _, browse := range browsers {
		group.Go(func() { browse(browseCtx, try) })
	}
	group.Wait()

	switch {
	case len(proven) == 0:
		return "", cause
	case hasCopy:
		slices.Sort(proven)
		return "", &CopyError{proven}
	default:
		return proven[0], nil
	}
}
