package hooks

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/store"
)

// sender is the scope within which an event ID identifies a redelivery.
type sender struct {
	participant string
	source      string // the CloudEvents attribute, if any
}

func senderOf(actor automation.Actor, event []byte) sender {
	return sender{actor.Participant(), field(event, "cloudevent.source")}
}

// qualify returns a variant of id that is specific to the sender.
func (s sender) qualify(id string) string {
	sum := sha256.Sum256([]byte(s.participant + "\x00" + s.source))
	return eventID(fmt.Sprintf("%s@%x", id, sum[:8]))
}

// publishDistinct publishes the events that are not redeliveries.
//
// The store compares IDs across a stream, but each sender chooses its own. An event whose ID
// belongs to another sender is therefore published in a second write, with a qualified ID. A
// redelivery takes the same steps and is a duplicate of that event.
func (s *Handler) publishDistinct(ctx context.Context, spec *admin.HookSpec, events []automation.NewEvent) ([]store.Published, error) {
	caller := automation.Caller{Space: spec.Space, Actor: automation.Actor{Kind: automation.Source, Name: spec.Name}}
	published, err := s.options.Service.Publish(ctx, caller, spec.Stream, automation.Publication{Events: events})
	if err != nil {
		return nil, err
	}
	var collided []automation.NewEvent
	var indexes []int
	owners := make(map[uint64]sender) // a batch may repeat the ID of one large event
	for i, p := range published {
		if !p.Duplicate {
			continue
		}
		if _, known := owners[p.Seq]; !known {
			if owners[p.Seq], err = s.senderAt(ctx, store.Ref(spec.Ref()), p.Seq); err != nil {
				return nil, err
			}
		}
		if from := senderOf(caller.Actor, events[i].Event.JSON); from != owners[p.Seq] {
			collided = append(collided, automation.NewEvent{Event: events[i].Event, ID: from.qualify(p.ID)})
			indexes = append(indexes, i)
		}
	}
	if len(collided) == 0 {
		return published, nil
	}
	qualified, err := s.options.Service.Publish(ctx, caller, spec.Stream, automation.Publication{Events: collided})
	for i, p := range qualified {
		published[indexes[i]] = p
	}
	return published, err
}

// senderAt returns the sender of a stored event.
func (s *Handler) senderAt(ctx context.Context, ref store.Ref, seq uint64) (sender, error) {
	record, err := s.options.Registry.store.Record(ctx, ref, seq)
	if err != nil {
		return sender{}, err
	}
	envelope, err := store.ReadEnvelope(record.Data)
	if err != nil {
		return sender{}, err
	}
	var actor automation.Actor
	if err := json.Unmarshal(envelope.Actor, &actor); err != nil {
		return sender{}, err
	}
	return senderOf(actor, envelope.Event), nil
}
