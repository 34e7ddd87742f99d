package eventscmd

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"hearth/app/internal/attach"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// ownerSource is a [browse.Source] that uses the relay's scan, and waits out an outage.
type ownerSource struct {
	admin.Owner
	relay  *attach.Client
	stream admin.Stream // as it was at the start; zero until open has returned
	outage sync.Mutex   // lets one of the concurrent scans retry and report, while the others wait
}

// newOwnerSource returns a source that is not yet open. It keeps no connection between requests.
func newOwnerSource(relay *attach.Client) *ownerSource {
	client := attach.Track(relay.Folder, &attach.UnavailableError{Err: attach.ErrNotRunning})
	return &ownerSource{Owner: client, relay: relay}
}

// open fetches the stream. It fails if the relay has no scan.
func (s *ownerSource) open(ctx context.Context, ref admin.StreamRef) error {
	stream, err := persist(ctx, s, func() (admin.Stream, error) { return s.Stream(ctx, ref) })
	if err != nil {
		return err
	}

	_, err = s.Scan(ctx, admin.ScanQuery{Stream: ref, Before: 1})
	s.stream = stream
	return err
}

// persist calls read until it succeeds or fails for good. The relay may have been restored since the
// last request, even without an error in between, so persist checks the history beside each read.
func persist[T any](ctx context.Context, s *ownerSource, read func() (T, error)) (result T, err error) {
	attempt := func() error {
		checked := make(chan error, 1)
		go func() { checked <- s.checkHistory(ctx) }()
		result, err = read()
		return cmp.Or(<-checked, err)
	}
	if err := attempt(); !attach.IsRetryable(err) {
		return result, err
	}

	s.outage.Lock()
	defer s.outage.Unlock()
	err = s.relay.Retry(ctx, attempt)
	return result, err
}

// checkHistory returns a [*historyError] unless the stream still has the head that it had at the start.
func (s *ownerSource) checkHistory(ctx context.Context) error {
	if s.stream.Head == 0 {
		return nil
	}

	verdict, err := s.Check(ctx, s.stream.StreamRef, admin.HeadCursor(s.stream))
	changed := &historyError{stream: s.stream.Name, reason: string(verdict.Answer), cursor: protocol.Cursor{Seq: s.stream.Head}}
	switch {
	case errors.Is(err, admin.ErrNotFound):
		return changed
	case err != nil || verdict.Answer == admin.AnswerEntries:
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
func (s *ownerSource) EntryData(ctx context.Context, ref admin.StreamRef, position uint64) ([]byte, error) {
	return persist(ctx, s, func() ([]byte, error) { return s.Owner.EntryData(ctx, ref, position) })
}

// Keys implements [admin.Reader]. CSV output names the writers.
func (s *ownerSource) Keys(ctx context.Context) ([]admin.Key, error) {
	return persist(ctx, s, func() ([]admin.Key, error) { return s.Owner.Keys(ctx) })
}
