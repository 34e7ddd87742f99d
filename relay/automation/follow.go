package automation

import (
	"context"
	"encoding/json"
	"errors"

	"hearth/relay/guard"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Follower holds the parameters of [Service.Follow].
type Follower struct {
	Caller Caller
	Stream string
	Hello  Hello // from DecodeHello

	WithoutData bool        // omit the data of opaque entries
	OpaqueOnly  bool        // refuse a stream of events, also one that is created later
	Lead        FrameHeader // writes the transport's frame header
	Room        guard.Room  // the client's memory budget for outgoing frames
}

// Follow subscribes to a stream, which need not exist yet, and returns the welcome frame.
// The caller must Stop the subscription. Errors are *Rejection, *store.CorruptError,
// store.ErrClosed, guard.ErrBusy or the context's.
func (s *Service) Follow(ctx context.Context, f Follower) (_ *Subscription, _ Welcome, err error) {
	if err := checkStream(f.Stream); err != nil {
		return nil, Welcome{}, err
	}
	ref := store.Ref{Space: f.Caller.Space, Name: f.Stream}
	var types []string // nil selects all
	if f.Hello.Types != nil {
		types = *f.Hello.Types
	}
	unwatch := s.WatchMoves(ctx, f.Stream, types)

	// Join before reading the head, so that no append is missed.
	feed := s.feeds.join(feedKey{ref, f.WithoutData})
	defer func() {
		if err != nil {
			feed.leave()
			unwatch()
		}
	}()
	stream, err := s.store.Stream(ctx, ref)
	if _, missing := errors.AsType[*store.NotFoundError](err); err != nil && !missing {
		return nil, Welcome{}, err
	}
	if stream.Damage != nil {
		return nil, Welcome{}, stream.Damage
	}
	if f.OpaqueOnly && stream.Kind == store.Events {
		return nil, Welcome{}, errNotOpaque
	}
	feed.advance(stream.Head)
	from, reason, err := s.resumePosition(ctx, f.Hello, ref, stream)
	if err != nil {
		return nil, Welcome{}, err
	}
	if s.isFetch(f.Caller, f.WithoutData) && !f.Hello.FromHead {
		s.presented(ctx, f.Caller.Key, ref, protocol.Cursor{Stream: stream.Identity, Seq: from}, from < stream.Head)
	}

	w := Welcome{
		Type: welcomeType, Protocol: Protocol, StreamID: f.Stream, HeadSeq: stream.Head,
		Reset: reason != "", Reason: reason, Cursor: cursorOf(stream),
	}
	complete, err := json.Marshal(ReplayComplete{Type: replayCompleteType, UpToSeq: stream.Head, Cursor: w.Cursor})
	if err != nil {
		return nil, Welcome{}, err
	}
	sub := &Subscription{
		store: s.store, ref: ref, withoutData: f.WithoutData,
		feed: feed, pages: s.feeds.pages, budget: f.Room, header: f.Lead,
		upTo: stream.Head, complete: complete, filter: newFilter(types), unwatchMoves: unwatch,
		fetched: s.fetchReporter(ctx, f, stream),
	}
	if f.OpaqueOnly && stream.Head == 0 {
		sub.admit = func(ctx context.Context) error { return s.requireOpaque(ctx, ref) }
	}
	sub.moveTo(from)
	return sub, w, nil
}

var errNotOpaque = &Rejection{
	Type:    Forbidden,
	Message: "this origin may follow only opaque streams: for events, add it to allowed_origins in settings.json",
}

func (s *Service) requireOpaque(ctx context.Context, ref store.Ref) error {
	stream, err := s.store.Stream(ctx, ref)
	if err == nil && stream.Kind == store.Events {
		return errNotOpaque
	}
	return err
}

// cursorOf returns the cursor at the head of s, or "" if s does not exist.
func cursorOf(s store.Stream) string {
	if s.Head == 0 {
		return ""
	}
	return protocol.Cursor{Stream: s.Identity, Seq: s.Head, Link: s.Link}.String()
}

// resumePosition returns the position after which the replay starts. If the client's
// history differs from the stream's, it returns 0 and the reset reason.
func (s *Service) resumePosition(ctx context.Context, h Hello, ref store.Ref, now store.Stream) (from uint64, reason string, err error) {
	if h.ResumeAfterSeq != nil {
		from = *h.ResumeAfterSeq
	}
	if h.ResumeCursor != "" {
		cursor, err := protocol.ParseCursor(h.ResumeCursor)
		if err != nil {
			return 0, "", invalid("", fieldError(err.Error(), badValue, "resume_cursor"))
		}
		if reason, err := s.historyMismatch(ctx, cursor, ref, now); reason != "" || err != nil {
			return 0, reason, err
		}
		if h.ResumeAfterSeq == nil { // an explicit 0 means that the client has a cursor but no events
			from = cursor.Seq
		}
	}
	switch {
	case h.FromHead:
		return now.Head, "", nil
	case from > now.Head:
		return 0, CursorAhead, nil
	}
	return from, "", nil
}

// historyMismatch returns the reset reason if c does not match the stream's history.
func (s *Service) historyMismatch(ctx context.Context, c protocol.Cursor, ref store.Ref, now store.Stream) (reason string, err error) {
	if now.Head == 0 {
		return CursorAhead, nil
	}
	reservation, err := s.feeds.pages.Reserve(ctx, readReservation)
	if err != nil {
		return "", err
	}
	defer reservation.Release()
	page, err := s.store.Page(ctx, store.Read{Ref: ref, After: &c, Entries: 1, Bytes: readBytes})
	page.Release()
	if reason, ok := resetReason(err); ok {
		return reason, nil
	}
	return "", err
}
