package eventhttp

import (
	"context"
	"errors"
	"os"
	"time"

	"hearth/relay/automation"
	"hearth/relay/guard"
)

const (
	// pingInterval keeps NAT mappings alive; home routers drop idle ones after minutes.
	pingInterval = 30 * time.Second

	// idleTimeout is how long a client may show no activity.
	idleTimeout = 4 * pingInterval

	// stallTimeout is how long a live client may read nothing before it is closed with
	// code 4429 (docs/protocol/events.md, "Following").
	stallTimeout = 10 * time.Second

	// A batch of events keeps its memory reservation only while the client reads
	// minProgress bytes per progressInterval.
	progressInterval = 500 * time.Millisecond
	minProgress      = 4 << 10
)

var errSlow = errors.New("the client is not reading")

// writeLoop sends frames until the socket is closing, then sends the close frame.
func (s *socket) writeLoop() {
	s.withRecovery(func() {
		if err := s.sendFrames(); err != nil {
			s.closeWith(nil)
		}
	})
	s.sendClose(s.sub)
}

// sendFrames returns nil when the socket is closing, or an error if the connection fails.
func (s *socket) sendFrames() error {
	pings := time.NewTicker(pingInterval)
	defer pings.Stop()
	for {
		if s.isClosing() { // sendClose finishes a partial frame
			return nil
		}
		if s.sub.Begun() {
			if err := s.sendEvents(); err != nil {
				return err
			}
			continue // frames must not interleave
		}
		// The outbox has priority, so that a long replay does not delay results.
		select {
		case frame := <-s.outbox:
			if err := s.writeAll(frame); err != nil {
				return err
			}
			continue
		default:
		}
		var err error
		select {
		case <-s.ctx.Done():
			return nil
		case frame := <-s.outbox:
			err = s.writeAll(frame)
		case <-pings.C:
			err = s.sendPing()
		case <-s.sub.News():
			err = s.sendEvents()
		}
		if err != nil {
			return err
		}
	}
}

// sendPing pings the client, or closes the socket after idleTimeout.
func (s *socket) sendPing() error {
	if time.Since(*s.lastSeen.Load()) > idleTimeout {
		s.close(closeTooSlow, "ping timeout")
		return nil
	}
	return s.writeAll(newFrame(pingFrame, nil))
}

// sendEvents sends the next batch of events.
func (s *socket) sendEvents() error {
	frames, err := s.sub.Next(s.ctx)
	if err != nil {
		if !s.isClosing() && !errors.Is(err, guard.ErrBusy) { // ErrBusy is temporary
			s.refuse(err)
		}
		return nil
	}
	if err := s.client.Grant.Err(); err != nil { // the watcher may not have run yet
		s.refuse(err)
		if !s.sub.Begun() {
			return nil // Taken would begin a frame, which the close would then complete
		}
	}

	n, err := s.writePartial(frames)
	s.client.Grant.AddTraffic(n)
	rest := s.sub.Taken(n)
	if len(rest) == 0 || err != nil {
		return err
	}
	err = s.writeAll(rest)
	s.lastSeen.Store(new(time.Now())) // reading after a stall counts as activity
	return err
}

// writePartial writes b while the client keeps up and returns the number of bytes
// written.
func (s *socket) writePartial(b []byte) (written int, err error) {
	for written < len(b) {
		n, err := s.writeWithin(b[written:], progressInterval)
		written += n
		if err != nil {
			return written, err
		}
		if n < minProgress {
			break
		}
	}
	return written, nil
}

// writeAll writes all of b. It waits indefinitely during a replay, but closes the socket
// if a live client stalls. If the socket starts closing, the remainder is saved in
// s.unsent.
func (s *socket) writeAll(b []byte) error {
	for len(b) > 0 {
		n, err := s.writeWithin(b, stallTimeout)
		if err != nil {
			return err
		}
		b = b[n:]
		if n == 0 && s.sub.Live() && !s.isClosing() {
			s.close(closeTooSlow, errSlow.Error())
		}
		if s.isClosing() {
			s.unsent = b
			return nil
		}
	}
	return nil
}

// writeWithin writes as much of b as possible within the timeout, which is not an error.
// It writes nothing if the socket is closing.
func (s *socket) writeWithin(b []byte, timeout time.Duration) (n int, err error) {
	_ = s.conn.SetWriteDeadline(time.Now().Add(timeout))
	if s.isClosing() {
		return 0, nil // the new deadline may have overwritten the one from closeWith
	}
	n, err = s.conn.Write(b)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = nil
	}
	return n, err
}

// sendClose sends the close frame and closes the connection after lingerTimeout. sub is
// nil if the write loop never started.
func (s *socket) sendClose(sub *automation.Subscription) {
	defer close(s.closeSent)
	s.mu.Lock()
	last, timeout := s.lastFrame, lingerTimeout
	if s.code == closeTooSlow {
		timeout = slowCloseTimeout
	}
	s.mu.Unlock()
	if last == nil || s.finish(sub, last, timeout) != nil {
		_ = s.conn.Close()
		return
	}
	s.linger = time.AfterFunc(lingerTimeout, func() { _ = s.conn.Close() })
}

// finish completes a partly written frame and then writes last.
func (s *socket) finish(sub *automation.Subscription, last []byte, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(s.ctx), timeout)
	defer cancel()
	_ = s.conn.SetWriteDeadline(time.Now().Add(timeout))
	if _, err := s.conn.Write(s.unsent); err != nil {
		return err
	}
	for sub != nil && sub.Begun() {
		rest, err := sub.Rest(ctx)
		if err != nil {
			return err
		}
		n, err := s.conn.Write(rest)
		sub.Taken(n)
		if err != nil {
			return err
		}
	}
	_, err := s.conn.Write(last)
	return err
}
