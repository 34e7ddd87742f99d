package client

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"hearth/relay/client/internal/state"
	"hearth/relay/protocol"
)

// accessPatience is how long Open waits for the relay to confirm an access key. Away from home,
// requests often hang instead of failing.
const accessPatience = 3 * time.Second

var errOtherAccount = errors.New("the state file may belong to another account: give each account its own state file, " +
	"or, if it is yours and the relay was wiped, keep it and the app's data, which may be the only copy, " +
	"open it with its passphrase, reset the stream, and push the data again")

// accessHash returns what the state file keeps of the access key. It covers the stream's identity,
// so that an unclaimed batch never reaches a stream for which it was not encrypted.
func (s *Stream) accessHash(id protocol.Identity) state.Access {
	return sha256.Sum256(fmt.Appendf(nil, "hearth/state-access/v1 %x %q %q", id[:], s.remote.accessKey, s.remote.space))
}

// checkAccess returns nil if the stream may use the queue of its state file. With another access key
// than the file has recorded, the relay must first confirm that the key reaches the file's stream.
// Until then the file is suspended; see [state.File.Suspend].
//
// During the suspension, Push works only if the relay has accepted the key and lacks the stream, because an
// app may push before it resets a wiped stream. Any other key may be mistyped or another account's.
// Its items could neither stay with it, where they might never be sent, nor join the hidden queue.
//
// A file of release 0.12 has recorded no key, so it is suspended only if the stream is replaced or
// missing. A missing stream does not count without an access key, because the app then runs for the
// relay's owner.
func (s *Stream) checkAccess(ctx context.Context) error {
	_, record := s.snapshot()
	if record.Access == s.accessHash(record.Cursor.Stream) {
		return nil
	}

	err := s.remote.confirm(ctx, record.Cursor.Stream)

	s.mu.Lock()
	defer s.mu.Unlock()

	access := s.accessHash(s.storedRecord.Cursor.Stream)
	if s.storedRecord.Access == access { // another call was faster
		return nil
	}

	if err == nil {
		if err := s.state.Claim(access); err != nil {
			return err
		}
		s.storedRecord.Access = access
		s.unconfirmed = nil
		return nil
	}

	missing := errors.Is(err, ErrNotFound)
	replaced := errors.Is(err, ErrReplaced)
	refuted := replaced || missing && s.remote.accessKey != ""
	unknown := s.storedRecord.Access == state.Access{}
	if unknown && !refuted && !s.state.IsSuspended() {
		return nil
	}

	wasSuspended := s.state.IsSuspended()
	s.state.Suspend(access)
	if missing || replaced {
		s.unconfirmed = nil
		return fmt.Errorf("%w; %w", err, errOtherAccount)
	}

	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	err = fmt.Errorf("%w; the unsent items wait until the relay confirms the new access key", err)

	// A request without an answer leaves the relay's earlier answer in force.
	refused := errors.Is(err, ErrRevoked) || errors.Is(err, ErrForbidden)
	if refused || !wasSuspended {
		s.unconfirmed = err
	}
	return err
}

// confirm returns nil if the relay has the stream with an identity.
func (r *remote) confirm(ctx context.Context, id protocol.Identity) error {
	for _, err := range r.forKeyLookup().entries(ctx, start(id), 1, nil) {
		if err != nil {
			return err
		}
	}
	return nil
}

// checkAccessAtOpen is like checkAccess, but gives up on a silent relay.
func (s *Stream) checkAccessAtOpen(ctx context.Context) error {
	patient, cancel := context.WithTimeout(ctx, accessPatience)
	defer cancel()

	return s.checkAccess(patient)
}
