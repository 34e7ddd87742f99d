package eventmcp

import (
	"context"

	"hearth/internal/base/cause"
	"hearth/relay/automation"
	"hearth/relay/store"
)

// StreamLister is the part of [store.Store] that list_streams uses.
type StreamLister interface {
	Streams(ctx context.Context, after store.Ref, limit int) ([]store.Stream, error)
}

// listStreams lists the event streams of the caller's space. Other clients than the owner
// must know a stream's name, as in the other protocols.
func listStreams(a *toolRequest, in Names) (any, error) {
	if !a.caller.Owner {
		return nil, &automation.Rejection{Type: automation.Forbidden, Cause: cause.OwnerOnly, Message: "only the relay's owner can list streams: ask the user for the stream's name"}
	}
	if a.options.Streams == nil {
		return nil, &automation.Rejection{Type: automation.InvalidState, Message: "this relay cannot list streams"}
	}
	limit, err := pageSize("limit", in.Limit)
	if err != nil {
		return nil, err
	}

	found := []StreamSummary{}
	after := store.Ref{Space: a.caller.Space, Name: in.After}
	for len(found) <= limit && after.Space == a.caller.Space {
		list, err := a.options.Streams.Streams(a.ctx, after, maxLimit)
		if err != nil {
			return nil, err
		}
		if len(list) == 0 {
			break
		}

		for _, s := range list {
			if s.Space == a.caller.Space && s.Kind == store.Events {
				found = append(found, StreamSummary{StreamID: s.Name, Head: s.Head, WrittenAt: s.WrittenAt})
			}
		}
		after = list[len(list)-1].Ref
	}

	page, next := paginate(found, func(s StreamSummary) string { return s.StreamID }, "", limit)
	return Streams{page, next}, nil
}
