package automation

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"hearth/relay/access"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// MaxEvent is the maximum size of an event in bytes: the maximum entry size, minus space
// for an envelope whose strings all have maximum length and are fully escaped.
const MaxEvent = protocol.MaxBody - 8<<10

// MaxDepth is the maximum number of runs in an event's causal chain. It allows deliberate
// chains, but ends accidental loops quickly.
const MaxDepth = 8

// Publish atomically appends events to a stream, in order, and returns their positions
// and IDs.
func (s *Service) Publish(ctx context.Context, c Caller, stream string, p Publication) ([]store.Published, error) {
	if c.ReadOnly {
		return nil, access.ErrReadOnly
	}
	if err := checkStream(stream); err != nil {
		return nil, err
	}
	if len(p.Events) == 0 {
		return []store.Published{}, nil
	}
	done, err := s.publish(ctx, c, stream, p, nil)
	return done.Events, err
}

// publish validates and stores events. command may be nil.
func (s *Service) publish(ctx context.Context, c Caller, stream string, p Publication, command *store.Command) (store.Publication, error) {
	if stream == RelayStream {
		return store.Publication{}, &Rejection{
			Type:    Forbidden,
			Message: fmt.Sprintf("stream %s is reserved for system events", RelayStream),
		}
	}
	if err := s.check(ctx, c.Space, p); err != nil {
		return store.Publication{}, err
	}
	if c.Cause != nil && c.Cause.Depth > MaxDepth {
		return store.Publication{}, &Rejection{
			Type: DepthExceeded, Depth: c.Cause.Depth, Limit: MaxDepth,
			Message: fmt.Sprintf("this event was caused by a chain of %d runs; the limit is %d", c.Cause.Depth, MaxDepth),
		}
	}
	origin, err := Origin(stream, c.Actor, c.Cause)
	if err != nil {
		return store.Publication{}, err
	}
	events := make([]store.Event, len(p.Events))
	for i, e := range p.Events {
		events[i] = store.Event{ID: e.ID, JSON: e.Event.JSON}
	}
	ref := store.Ref{Space: c.Space, Name: stream}
	if c.Cause != nil {
		s.caused(ref, *c.Cause) // first, because the commit notifies subscribers immediately
	}
	return s.store.Publish(ctx, store.Publish{
		Ref: ref, Writer: c.Key, Origin: origin,
		Chain: cmp.Or(p.CorrelationID, c.Chain), Events: events, Command: command,
	})
}

// check validates the type, size and schema of each event.
func (s *Service) check(ctx context.Context, space string, p Publication) error {
	for _, e := range p.Events {
		switch {
		case store.IsReservedType(e.Event.Type):
			return &Rejection{
				Type:    Forbidden,
				Message: fmt.Sprintf("event type %q is reserved for the relay", e.Event.Type),
			}
		case len(e.Event.JSON) > MaxEvent:
			return &Rejection{
				Type: TooLarge, Limit: MaxEvent,
				Message: fmt.Sprintf("event of %d bytes exceeds the limit of %d", len(e.Event.JSON), MaxEvent),
			}
		}
	}
	return s.schemas.check(ctx, space, p)
}

// Origin encodes the envelope fields stream_id, actor and causation as JSON without
// braces. It fails if the actor is invalid.
func Origin(stream string, a Actor, c *Causation) ([]byte, error) {
	origin := append(store.AppendID([]byte(`"stream_id":`), stream), `,"actor":`...)
	actor, err := a.MarshalJSON()
	if err != nil {
		return nil, err
	}
	causation, err := json.Marshal(c)
	if err != nil {
		return nil, fmt.Errorf("encode causation: %w", err)
	}
	origin = append(append(origin, actor...), `,"causation":`...)
	return append(origin, causation...), nil
}

// loc returns the path of event i in the original request.
func (p Publication) loc(i int) []string {
	switch p.form {
	case formBare:
		return []string{}
	case formSingle:
		return []string{"event"}
	case formCommand:
		return []string{"command", "event"}
	}

	if _, isBare := slices.BinarySearch(p.bare, i); isBare {
		return []string{"events", strconv.Itoa(i)}
	}
	return []string{"events", strconv.Itoa(i), "event"}
}
