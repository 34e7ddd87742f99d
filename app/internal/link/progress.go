package link

import (
	"context"
	"net"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"hearth/internal/base/wake"
)

const (
	// sampleInterval is the delay between looks at the connections while a caller waits.
	sampleInterval = 250 * time.Millisecond

	// maxRoundTrip limits the allowance for a slow line, so that the link notices a lost
	// relay within half a minute.
	maxRoundTrip = 10 * time.Second
)

// tcpInfo holds the operating system's statistics of a connection.
type tcpInfo struct {
	// transferred rises when the peer sends or acknowledges data. Writing to the socket's
	// buffer, retransmitting and keep-alive packets do not raise it.
	transferred int64

	roundTrip time.Duration
}

// progress tells a slow relay from a lost one. On a slow line, a probe or a handshake waits
// in the modem's queue behind a transfer, whose progress shows that the relay is alive.
// The zero value is ready for concurrent use.
type progress struct {
	mu        sync.Mutex
	local     net.IP // this computer's address on the first connection
	conns     []*trackedConn
	sampled   time.Time     // when the connections were last read
	last      time.Time     // when a sample last found progress
	roundTrip time.Duration // the longest in the last sample
	confirmed time.Time     // when the line last kept its connections; see closeDead
}

type trackedConn struct {
	conn   net.Conn
	raw    syscall.RawConn
	opened time.Time
	last   time.Time // when a sample last found progress
	tcpInfo
}

// update reads the statistics. It fails if the connection is closed or the system has none.
func (c *trackedConn) update() error {
	var infoErr error
	if err := c.raw.Control(func(fd uintptr) { c.tcpInfo, infoErr = readTCPInfo(fd) }); err != nil {
		return err
	}
	return infoErr
}

// track counts the progress of conn until it is closed. It ignores a connection from a new
// local address, whose progress would hide that the older connections are broken.
func (p *progress) track(conn *net.TCPConn) {
	raw, err := conn.SyscallConn()
	if err != nil {
		return // already closed
	}
	c := &trackedConn{conn: conn, raw: raw, opened: time.Now(), last: time.Now()}
	local := conn.LocalAddr().(*net.TCPAddr).IP

	p.mu.Lock()
	defer p.mu.Unlock()
	if p.local == nil {
		p.local = local
	}
	err = c.update()
	if err == nil && local.Equal(p.local) {
		p.conns = append(p.conns, c)
	}
}

// sample returns the time of the last progress and the longest round-trip time. It forgets
// closed connections.
func (p *progress) sample() (last time.Time, roundTrip time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.sampled) < sampleInterval {
		return p.last, p.roundTrip // concurrent callers share a sample
	}

	p.sampled = time.Now()
	p.roundTrip = 0
	p.conns = slices.DeleteFunc(p.conns, func(c *trackedConn) bool {
		before := c.transferred
		if err := c.update(); err != nil {
			return true
		}
		if c.transferred > before {
			c.last = p.sampled
			p.last = p.sampled
		}
		p.roundTrip = max(p.roundTrip, c.roundTrip)
		return false
	})
	return p.last, p.roundTrip
}

// confirm records that the relay has answered a probe that started at t.
func (p *progress) confirm(t time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if t.After(p.confirmed) {
		p.confirmed = t
	}
}

// closeDead handles a probe that has waited for limit while some connection makes progress.
//
// A router that forgets its connections still carries new ones. So only a connection that is older
// than the last answered probe shows that the probe is merely slow. Without that proof, closeDead
// closes the silent connections. The transport can repeat an unanswered GET, but a write fails.
// The other connections stay, because the probe may be waiting behind a transfer that has just begun.
func (p *progress) closeDead(limit time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.confirmed.IsZero() {
		return // the first probe has the only connection
	}
	for _, c := range p.conns {
		if c.opened.Before(p.confirmed) && time.Since(c.last) < limit {
			return
		}
	}

	for _, c := range p.conns {
		if time.Since(c.last) >= limit/2 {
			_ = c.conn.Close() // its request may have closed it
		}
	}
	p.confirmed = time.Now()
}

// withTimeout is like [context.WithTimeout], but progress on any connection restarts the
// timeout. Two round trips are added, because a lost packet stalls a transfer that long. While only
// that progress extends the wait, withTimeout calls overdue, if not nil, with the extended timeout.
func (p *progress) withTimeout(ctx context.Context, timeout time.Duration, overdue func(time.Duration)) (context.Context, context.CancelFunc) {
	start := time.Now()
	p.sample() // earlier progress does not count

	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		for {
			wake.Sleep(ctx, sampleInterval)
			if ctx.Err() != nil {
				return
			}

			last, roundTrip := p.sample()
			limit := timeout + 2*min(roundTrip, maxRoundTrip)
			switch {
			case time.Since(start) < limit:
			case time.Since(last) >= limit:
				cancel(os.ErrDeadlineExceeded)
			case overdue != nil:
				overdue(limit)
			}
		}
	}()
	return ctx, func() { cancel(nil) }
}
