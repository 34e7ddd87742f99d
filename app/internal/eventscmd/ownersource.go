package eventscmd

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"hearth/app/internal/remote"
	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/relay/protocol"
)

// ownerSource is a [browse.Source] that uses the relay's scan, and waits out an outage.
type ownerSource struct {
	admin.Owner
	relay *remote.Client

	stream console.Stream // as it was at the start; zero until open has returned

	mu    sync.Mutex // lets one of the concurrent scans retry and report, while the others wait
	token string     // of the run file, when the history was last checked
}

// newOwnerSource returns a source that is not yet open. It keeps no connection between requests.
func newOwnerSource(relay *remote.Client) *ownerSource {
	client := remote.Track(relay.Folder, &remote.UnavailableError{Err: remote.ErrNotRunning})
	owner, _ := admin.Adapt(client)
	return &ownerSource{Owner: owner, relay: relay}
}

// open fetches the stream. It fails if the relay has no scan.
func (s *ownerSource) open(ctx context.Context, ref console.StreamRef) error {
	s.token = s.currentToken()
	stream, err := persist(ctx, s, func() (console.Stream, error) { return s.Stream(ctx, ref) })
	if err != nil {
		return err
	}

	s.stream = stream
	_, err = s.Scan(ctx, admin.ScanQuery{Stream: admin.StreamName(ref), Before: 1})
	return err
}

// currentToken returns the token of the relay or link that runs now, or "". A restart changes it.
func (s *ownerSource) currentToken() string {
	run, _ := remote.ReadRunFile(s.relay.Folder) // the next request reports the error
	if run == nil {
		return ""
	}
	return run.Token
}

// persist calls read until it succeeds or fails for good. After an outage or a restart, which may
// have been a restore, it also checks the stream's history.
func persist[T any](ctx context.Context, s *ownerSource, read func() (T, error)) (T, error) {
	result, err := read()

	s.mu.Lock()
	defer s.mu.Unlock()
	if !remote.IsRetryable(err) && s.currentToken() == s.token {
		return result, err
	}

	err = s.relay.Retry(ctx, func() (err error) {
		token := s.currentToken()
		if err := s.checkHistory(ctx); err != nil {
			return err
		}
		s.token = token

		result, err = read()
		return err
	})
	return result, err
}

// checkHistory returns a [*historyError] unless the stream still has the head that it had at the start.
func (s *ownerSource) checkHistory(ctx context.Context) error {
	if s.stream.Head == 0 {
		return nil
	}

	head := fmt.Sprintf("%d.%s.%s", s.stream.Head, s.stream.Identity, s.stream.Link)
	verdict, err := s.Check(ctx, s.stream.StreamRef, head)
	changed := &historyError{stream: s.stream.Name, reason: string(verdict.Answer), cursor: protocol.Cursor{Seq: s.stream.Head}}
	switch {
	case errors.Is(err, console.ErrNotFound):
		return changed
	case err != nil || verdict.Answer == console.AnswerEntries:
		return err
	default:
		changed.found.Seq = verdict.Head
		return changed
	}
}

// Scan implements [admin.Scanner].
func (s *ownerSource) Scan(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	return persist(ctx, s, func() (admin.ScanResult, error) { return s.Owner.Scan(ctx, q) })
}

// PositionAt implements [admin.Scanner].
func (s *ownerSource) PositionAt(ctx context.Context, q admin.TimeQuery) (uint64, error) {
	return persist(ctx, s, func() (uint64, error) { return s.Owner.PositionAt(ctx, q) })
}

// Reduce implements [admin.Reducer].
func (s *ownerSource) Reduce(ctx context.Context, q admin.ReduceQuery) (admin.Reduction, error) {
	return persist(ctx, s, func() (admin.Reduction, error) { return s.Owner.Reduce(ctx, q) })
}

// EntryData implements [browse.Source].
func (s *ownerSource) EntryData(ctx context.Context, ref console.StreamRef, position uint64) ([]byte, error) {
	return persist(ctx, s, func() ([]byte, error) { return s.Owner.EntryData(ctx, ref, position) })
}

// Keys implements [admin.Reader]. CSV output names the writers.
func (s *ownerSource) Keys(ctx context.Context) ([]console.Key, error) {
	return persist(ctx, s, func() ([]console.Key, error) { return s.Owner.Keys(ctx) })
}
