package link

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"hearth/internal/base/escape"
	"hearth/internal/base/wake"
	"hearth/internal/connect/certs"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/adminhttp"
)

const (
	// probeInterval is the delay between probes of a relay at home.
	probeInterval = 3 * time.Second

	// minDelay and maxDelay bound the backoff while the relay is unreachable. A failed
	// request shortens any delay to minDelay.
	minDelay = 200 * time.Millisecond
	maxDelay = 5 * time.Second
)

// status is an immutable snapshot of the link's state.
type status struct {
	computer.LinkState
	upstream *upstream // nil while connecting or unreachable
	report   admin.DeviceStatus
}

// monitor keeps the link connected until ctx is done or the relay refuses the key.
func (l *Link) monitor(ctx context.Context) {
	err := l.check(ctx)
	close(l.checked)
	backoff := wake.Backoff{Min: minDelay, Max: maxDelay}
	for ; !errors.Is(err, errKeyRefused); err = l.check(ctx) {
		delay := backoff.Next()
		if err == nil {
			delay = l.saved.Load().probeDelay(l.State().Address)
			backoff.Reset()
		}
		wake.Sleep(ctx, minDelay)
		wake.Wait(ctx, l.recheck, delay-minDelay)
		if ctx.Err() != nil {
			return
		}
	}
}

// probeDelay returns the delay between probes at addr. Away from home the line may be
// metered, and a probe costs about 1 kB.
func (c Credentials) probeDelay(addr string) time.Duration {
	if c.isHome(addr) {
		return probeInterval
	}
	return homeInterval
}

// Retry makes an unreachable link try again at once, and waits until an attempt has ended or ctx is done.
func (l *Link) Retry(ctx context.Context) {
	before := l.status.Load()
	l.recheckIfUnreachable()
	for before.Status == computer.LinkUnreachable && l.status.Load() == before && ctx.Err() == nil {
		wake.Sleep(ctx, minDelay)
	}
}

// check probes the relay, or reconnects to it, and updates the status. The evidence for "connected"
// is an answer over pinned TLS. It is at most a probeDelay and a probeTimeout old, unless other
// connections to the relay make progress meanwhile.
func (l *Link) check(ctx context.Context) error {
	next := *l.status.Load()
	u, err := l.choose(ctx, next.upstream)
	next.upstream = u
	next.Reason, next.Advice = "", ""
	next.WrongRelay = errors.Is(err, certs.ErrWrongRelay)
	switch {
	case ctx.Err() != nil: // Close drains and closes the upstream
	case err == nil:
		next.Status, next.Message, next.Address = computer.LinkConnected, "", u.addr
		if !u.report.Time.IsZero() {
			next.report = u.report
			next.Relay = u.report.Relay
			next.Device = u.report.Device
			next.Mismatch = describeMismatch(u.report)
		}
		l.remember(next)
	case errors.Is(err, errKeyRefused):
		// The upstream stays open, so that apps receive the relay's own refusals.
		next.Status = computer.LinkRevoked
		next.Message = fmt.Sprintf("this computer's access to %s was revoked: pair again with a new code", escape.Quote(next.Relay))
	default:
		defer u.close()
		next.LinkState = unreachable(runtime.GOOS, next.LinkState, err)
		next.upstream = nil
	}
	next.Offline = next.Status == computer.LinkUnreachable && !needsUser(runtime.GOOS, err)
	previous := l.status.Swap(&next)
	if next.Address != previous.Address {
		l.log.Info("the relay answers at a new address", "from", previous.Address, "to", next.Address)
	}

	// These causes need the user, and usually follow an ordinary outage.
	newCause := needsUser(runtime.GOOS, err) && next.Message != previous.Message
	switch {
	case next.Status == previous.Status && !newCause:
	case next.Status == computer.LinkConnected:
		l.log.Info("connected", "relay", next.Relay, "address", next.Address)
	default:
		l.log.Warn("not connected", "reason", next.Message)
	}
	return err
}

// describeMismatch returns the [computer.LinkState.Mismatch] for a report.
func describeMismatch(report admin.DeviceStatus) string {
	if !report.Admin || report.Revision == adminhttp.Revision {
		return ""
	}
	return adminhttp.Mismatch(report.Version, report.Revision).Error()
}

// choose probes the current upstream, which may be nil, and returns it or its replacement.
func (l *Link) choose(ctx context.Context, current *upstream) (*upstream, error) {
	c := l.saved.Load()
	if current == nil {
		l.homing.lost(time.Now())
		return c.connect(ctx)
	}
	if err := current.probe(ctx, c.Key); err != nil {
		return current, err
	}

	addrs := c.candidates()
	if slices.Contains(addrs, current.addr) { // otherwise the user has removed it
		due := l.homing.due(time.Now())
		if !due || c.isHome(current.addr) {
			return current, nil
		}
		addrs = slices.DeleteFunc(addrs, func(addr string) bool { return !c.isHome(addr) })
	}
	better, _ := c.connectAny(ctx, addrs) // an error is normal away from home
	if better == nil {
		return current, nil
	}

	l.homing.returned = time.Now()
	l.group.Go(func() { current.retire(ctx, c.Key) })
	return better, nil
}

// retire closes u once its requests have ended, or its route has failed.
func (u *upstream) retire(ctx context.Context, key string) {
	defer u.close()
	for {
		wake.Sleep(ctx, probeInterval)
		if u.active.Load() == 0 {
			return
		}
		if err := u.probe(ctx, key); err != nil {
			return
		}
	}
}

// remember saves the report of a connected relay, and the address and route of a new connection.
func (l *Link) remember(s status) {
	moved := s.upstream != l.status.Load().upstream
	err := l.update(func(c *Credentials) {
		if moved {
			c.Address = s.Address
		}
		c.Name = s.Device
		c.RelayName = s.Relay
		c.Admin = s.report.Admin
		c.Reported = s.report.Addresses
	})
	err = errors.Join(err, l.recordHome(s.upstream.home.Load()))
	if err != nil && moved { // each probe tries again
		l.log.Warn("cannot save the relay's addresses", "error", err)
	}
}
