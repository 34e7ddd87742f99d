package link

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"hearth/internal/certs"
	"hearth/internal/locate"
	"hearth/relay/console"
)

const (
	// probeInterval is the delay between probes of a connected relay.
	probeInterval = 3 * time.Second

	// minDelay and maxDelay bound the backoff while the relay is unreachable. A failed
	// request shortens any delay to minDelay.
	minDelay = 200 * time.Millisecond
	maxDelay = 5 * time.Second
)

// status is an immutable snapshot of the link's state.
type status struct {
	console.LinkState
	upstream *upstream // nil while connecting or unreachable
}

// monitor keeps the link connected until ctx is done or the relay refuses the key.
func (l *Link) monitor(ctx context.Context) {
	err := l.check(ctx)
	close(l.checked)
	for backoff := minDelay; !errors.Is(err, errKeyRefused); err = l.check(ctx) {
		delay := backoff
		backoff = min(2*backoff, maxDelay)
		if err == nil {
			delay, backoff = probeInterval, minDelay
		}
		sleep(ctx, minDelay, nil)
		sleep(ctx, delay-minDelay, l.recheck)
		if ctx.Err() != nil {
			return
		}
	}
}

func sleep(ctx context.Context, d time.Duration, interrupt <-chan struct{}) {
	select {
	case <-ctx.Done():
	case <-interrupt:
	case <-time.After(d):
	}
}

// check probes the relay, or reconnects to it, and updates the status.
func (l *Link) check(ctx context.Context) (err error) {
	u := l.status.Load().upstream
	if u != nil {
		err = u.probe(ctx, l.credentials.Key)
	} else {
		u, err = l.connect(ctx)
	}
	next := status{l.State(), u}
	next.WrongRelay = errors.Is(err, certs.ErrWrongRelay)
	switch {
	case ctx.Err() != nil: // Close drains and closes the upstream
	case err == nil:
		next.Status, next.Message, next.Address = console.LinkConnected, "", u.addr
		l.saveAddress(u.addr)
	case errors.Is(err, errKeyRefused):
		// The upstream stays open, so that apps receive the relay's own refusals.
		next.Status = console.LinkRevoked
		next.Message = fmt.Sprintf("this computer's access to %q was revoked: pair again with a new code", next.Relay)
	default:
		defer u.close()
		next.Status, next.Message, next.upstream = console.LinkUnreachable, unreachable(runtime.GOOS, next.LinkState, err), nil
	}
	previous := l.status.Swap(&next)

	// These causes need the user, and usually follow an ordinary outage.
	_, hasCopy := errors.AsType[*locate.CopyError](err)
	newCause := (hasCopy || next.WrongRelay) && next.Message != previous.Message
	switch {
	case next.Status == previous.Status && !newCause:
	case next.Status == console.LinkConnected:
		l.log.Info("connected", "relay", next.Relay, "address", next.Address)
	default:
		l.log.Warn("not connected", "reason", next.Message)
	}
	return err
}

// connect tries the last known address, then the user's, and then searches the network.
func (l *Link) connect(ctx context.Context) (*upstream, error) {
	c := l.credentials
	var first error
	for _, addr := range slices.Compact([]string{c.Address, c.Manual}) {
		if addr == "" {
			continue
		}
		u, err := l.connectTo(ctx, addr)
		if err == nil || errors.Is(err, errKeyRefused) {
			return u, err
		}
		first = cmp.Or(first, err)
	}
	if locate.IsLoopback(c.Address) {
		return nil, first // do not bypass a tunnel
	}
	addr, err := locate.Search(ctx, c.RelayID)
	if _, ok := errors.AsType[*locate.CopyError](err); ok {
		return nil, err
	}
	if err != nil {
		return nil, cmp.Or(first, err)
	}

	// A relay that restarted during the search may not have announced its copy yet.
	if addr != c.Address {
		u, err := l.connectTo(ctx, c.Address)
		if err == nil {
			return u, nil
		}
	}
	return l.connectTo(ctx, addr)
}

func (l *Link) connectTo(ctx context.Context, addr string) (*upstream, error) {
	u := newUpstream(addr, l.credentials.RelayID)
	if err := u.probe(ctx, l.credentials.Key); err != nil {
		u.close()
		return nil, err
	}
	return u, nil
}

// saveAddress stores the relay's address if it has changed.
func (l *Link) saveAddress(addr string) {
	if addr == l.credentials.Address {
		return
	}
	l.log.Warn("the relay answers at a new address", "from", l.credentials.Address, "to", addr)
	l.credentials.Address = addr
	if err := l.credentials.save(l.folder); err != nil {
		l.log.Warn("cannot save the relay's new address", "error", err)
	}
}
