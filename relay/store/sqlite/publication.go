package sqlite

import (
	"bytes"
	"errors"
	"fmt"

	"hearth/relay/store"
)

// envelopeOverhead estimates the bytes of an entry apart from its event, origin and
// client-supplied IDs: the rest of the envelope, a generated ID twice, and the wire
// framing.
const envelopeOverhead = 110 + 2*25 + 50

// newPublishOp validates and prepares a request outside the writer goroutine.
func newPublishOp(p store.Publish) (*publishOp, error) {
	if err := checkPublish(p); err != nil {
		return nil, err
	}
	op := prepareEvents(p)
	var chain []byte
	if p.Chain != "" {
		chain = store.AppendID(nil, p.Chain)
	}
	for i := range op.events {
		op.events[i].origin, op.events[i].chain = p.Origin, chain
	}
	op.size += len(p.Events) * len(p.Origin)
	if p.Command != nil {
		op.command = p.Command.Key()
	}
	return op, nil
}

// newAutomationEventsOp prepares automation events for a single transaction. Each has its
// own origin and chain.
func newAutomationEventsOp(ref store.Ref, facts []store.Fact) (*publishOp, error) {
	p := store.Publish{Ref: ref, Events: make([]store.Event, len(facts))}
	for i, f := range facts {
		p.Events[i] = store.Event{ID: f.ID, JSON: f.JSON}
		if err := errors.Join(checkEvent(p.Events[i]), checkOrigin(ref, f.Origin)); err != nil {
			return nil, err
		}
	}
	op := prepareEvents(p)
	op.singleStep = true
	for i, f := range facts {
		op.size += len(f.Origin)
		op.events[i].origin = f.Origin
		if f.Chain != "" {
			op.events[i].chain = store.AppendID(nil, f.Chain)
		}
	}
	return op, nil
}

// prepareEvents estimates the request's size, encodes its IDs and finds duplicates within
// it.
func prepareEvents(p store.Publish) *publishOp {
	op := &publishOp{Publish: p, events: make([]pendingEvent, len(p.Events))}
	var ids []byte
	var firsts map[string]int // index of the first event with each ID
	for i, e := range p.Events {
		op.size += len(e.JSON) + envelopeOverhead
		op.events[i].firstIndex = i
		if e.ID == "" {
			continue
		}
		op.size += 2 * len(e.ID)
		op.clientIDs++
		start := len(ids)
		ids = store.AppendID(ids, e.ID)
		key := store.IDKey(e.ID)
		op.events[i].id, op.events[i].key = ids[start:len(ids):len(ids)], truncateKey(key)
		if len(p.Events) == 1 {
			continue
		}
		if firsts == nil {
			firsts = make(map[string]int, len(p.Events))
		}
		if first, ok := firsts[e.ID]; ok {
			op.events[i].firstIndex = first
		} else {
			firsts[e.ID] = i
		}
	}
	return op
}

// checkPublish rejects requests that would produce unreadable envelopes.
func checkPublish(p store.Publish) error {
	if len(p.Events) == 0 {
		return errors.New("nothing to publish")
	}
	if p.Command != nil && len(p.Events) != 1 {
		return fmt.Errorf("a command must publish one event, got %d", len(p.Events))
	}
	if c := p.Command; c != nil && (store.Ref{Space: c.Space, Name: c.Stream}) != p.Ref {
		return fmt.Errorf("a command for stream %q cannot publish to %q", c.Stream, p.Name)
	}
	for _, e := range p.Events {
		if err := checkEvent(e); err != nil {
			return err
		}
	}
	// All events share the origin, so one check is enough.
	return checkOrigin(p.Ref, p.Origin)
}

func checkEvent(e store.Event) error {
	if e.ID != "" && !store.ValidID(e.ID) {
		return fmt.Errorf("invalid event ID %.80q", e.ID)
	}
	if !bytes.HasPrefix(e.JSON, []byte(`{"type":"`)) || !bytes.HasSuffix(e.JSON, []byte("}")) {
		return fmt.Errorf("event must be a JSON object that starts with its type, got %.80q", e.JSON)
	}
	return nil
}

// checkOrigin checks that origin yields a valid envelope for the stream.
func checkOrigin(ref store.Ref, origin []byte) error {
	one := store.AppendEnvelope(nil, 1, []byte(`""`), []byte("1970-01-01T00:00:00Z"), origin, []byte(`""`), []byte(`{"type":""}`))
	e, err := store.ReadEnvelope(one)
	if err != nil {
		return err
	}
	if stream, err := store.Text(e.StreamID); err != nil || stream != ref.Name {
		return fmt.Errorf("an event of stream %.80s cannot be published to %q", e.StreamID, ref.Name)
	}
	return nil
}

// eventResult returns the result for event i.
func (p *publishOp) eventResult(i int, mark store.Mark) store.Published {
	e := p.events[i]
	if e.firstIndex != i {
		e.seq = p.events[e.firstIndex].seq
	}
	id := p.Events[i].ID
	if id == "" {
		var buf [32]byte // fits any valid position
		id = string(mark.AppendID(buf[:0], e.seq))
	}
	return store.Published{Seq: e.seq, ID: id, Duplicate: e.duplicate}
}

// result returns the result of the committed operation.
func (p *publishOp) result() store.Publication {
	if p.earlier != nil {
		return store.Publication{Earlier: p.earlier}
	}
	return p.resultAt(p.saved)
}

// resultAt returns the result for the given progress.
func (p *publishOp) resultAt(at publishProgress) store.Publication {
	done := store.Publication{Stream: p.stream, Events: make([]store.Published, len(p.events))}
	for i := range p.events {
		done.Events[i] = p.eventResult(i, at.mark)
		if e := done.Events[i]; !e.Duplicate {
			done.First, done.Last = at.first, e.Seq
		}
	}
	return done
}
