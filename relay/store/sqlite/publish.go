package sqlite

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Publish implements [store.Store].
func (s *Store) Publish(ctx context.Context, p store.Publish) (store.Publication, error) {
	op, err := newPublishOp(p)
	if err != nil {
		return store.Publication{}, err
	}
	if err := s.writer.do(ctx, op); err != nil {
		return store.Publication{}, err
	}
	return op.result(), nil
}

// publishOp appends events to a stream.
type publishOp struct {
	store.Publish
	size       int
	singleStep bool // use one transaction regardless of size
	events     []pendingEvent
	clientIDs  int      // events with a client-supplied ID
	command    [16]byte // command key, if Command is set

	stream  protocol.Identity
	earlier []byte // saved result of a repeated command

	// Committed progress, and progress including the open transaction. A large request
	// spans several transactions.
	saved, staged publishProgress
}

// pendingEvent is the prepared form of one event of a request.
type pendingEvent struct {
	id         []byte // JSON string; nil if it is generated
	key        int64  // dedup key
	firstIndex int    // first event in the request with this ID; usually itself
	origin     []byte
	chain      []byte // correlation ID, a JSON string; nil starts a chain

	// Set by the duplicate check or the write.
	seq       uint64
	duplicate bool
}

// publishProgress tracks the two phases of a publishOp: finding duplicates, then writing
// the other events.
type publishProgress struct {
	started   bool // preconditions have passed
	checked   int  // events checked for duplicates
	writing   bool // writing has started
	next      int  // index of the next event to write
	remaining int  // events left to write
	bytes     int  // envelope bytes written
	first     uint64
	mark      store.Mark
}

// lookupCost is the budget charged for an ID lookup: the bytes that could be written in
// the same time.
const lookupCost = 400

func (p *publishOp) ref() store.Ref { return p.Ref }

func (p *publishOp) large() bool { return p.size > maxSmall && !p.singleStep }

func (p *publishOp) committed() bool {
	p.saved = p.staged
	return p.saved.writing
}

func (p *publishOp) step(t *transaction) (finished bool, err error) {
	p.staged = p.saved
	large := p.large()
	if large && t.budget <= 0 {
		return false, nil
	}

	if p.Command != nil && !p.saved.started {
		if p.earlier, err = t.commandResult(p.command); err != nil || p.earlier != nil {
			return true, err
		}
	}

	s, err := t.stream(p.Ref)
	if err != nil {
		return false, err
	}

	if !p.saved.started {
		if err := p.begin(t, s); err != nil {
			return false, err
		}
	}

	if !p.staged.writing {
		if known, err := p.findDuplicates(t, s); err != nil || !known {
			return false, err
		}
		if p.staged.remaining == 0 {
			p.stream = s.id
			return true, p.saveResult(t)
		}
		if s, err = p.start(t, s); err != nil {
			return false, err
		}
	}

	if err := p.write(t, s); err != nil || p.staged.remaining > 0 {
		return false, err
	}

	s.head = s.tail
	s.headLink = s.tailLink
	s.advanced = true
	s.bytes += uint64(p.staged.bytes)
	p.stream = s.id
	if err := p.index(t, s); err != nil {
		return false, err
	}

	return true, p.saveResult(t)
}

// begin checks the request's preconditions.
func (p *publishOp) begin(t *transaction, s *txStream) error {
	if err := t.checkErased(p.Ref); err != nil && !p.singleStep { // automations check their own
		return err
	}
	if s != nil && s.kind != store.Events {
		return &store.WrongKindError{Ref: p.Ref, Kind: s.kind}
	}
	if p.Chain != "" {
		if err := p.checkChain(t, s); err != nil {
			return err
		}
	}
	p.staged.started = true
	p.staged.remaining = len(p.events)
	return nil
}

// checkChain checks that Chain is the ID of the first event of a chain.
func (p *publishOp) checkChain(t *transaction, s *txStream) error {
	if s == nil {
		return &store.UnknownChainError{Ref: p.Ref, ID: p.Chain}
	}

	key := store.IDKey(p.Chain)
	first, found, err := t.findEvent(s, p.Chain, truncateKey(key))
	if err != nil {
		return err
	}
	if !found {
		return &store.UnknownChainError{Ref: p.Ref, ID: p.Chain}
	}

	chain, err := store.Text(first.CorrelationID)
	if err != nil {
		return t.w.corruption.record(&store.CorruptError{Ref: p.Ref, Seq: first.Seq, Reason: err.Error()})
	}
	if chain != p.Chain {
		return &store.NotFirstError{Ref: p.Ref, ID: p.Chain, Chain: chain}
	}
	return nil
}

// findDuplicates looks up the client-supplied IDs and reports whether it has finished.
func (p *publishOp) findDuplicates(t *transaction, s *txStream) (bool, error) {
	if p.clientIDs == 0 {
		p.staged.checked = len(p.events)
	}

	for ; p.staged.checked < len(p.events); p.staged.checked++ {
		i := p.staged.checked
		e := &p.events[i]
		e.duplicate = false
		switch {
		case e.id == nil:
		case e.firstIndex != i:
			e.duplicate = true
			p.staged.remaining--
		case s != nil:
			if p.large() {
				if t.budget <= 0 {
					return false, nil
				}
				t.budget -= lookupCost
			}
			existing, found, err := t.findEvent(s, p.Events[i].ID, e.key)
			if err != nil {
				return false, err
			}
			e.seq = existing.Seq
			e.duplicate = found
			if found {
				p.staged.remaining--
			}
		}
	}
	return true, nil
}

// start enters the write phase and creates the stream if needed.
func (p *publishOp) start(t *transaction, s *txStream) (_ *txStream, err error) {
	if !p.singleStep { // automation events are part of a larger write, which must not fail halfway
		if err := t.admit(p); err != nil {
			return nil, err
		}
	}

	for i, e := range p.events {
		if e.id == nil || e.duplicate {
			continue
		}
		if _, mark, ok := store.ParseGeneratedID(p.Events[i].ID); ok && mark == t.w.eventIDMark {
			t.w.eventIDMark = randomMark() // avoid a collision with a future generated ID
		}
	}

	if s == nil {
		if s, err = t.create(p.Ref, store.Events, nil, 0); err != nil {
			return nil, err
		}
	}

	if uint64(p.staged.remaining) > maxPosition-s.tail {
		return nil, &store.FullError{Err: fmt.Errorf("a stream holds at most %d entries", uint64(maxPosition))}
	}

	p.staged.writing = true
	p.staged.first = s.tail + 1
	p.staged.mark = t.w.eventIDMark
	return s, nil
}

func randomMark() (m store.Mark) {
	rand.Read(m[:]) // never fails
	return m
}

// write adds events at the stream's tail: all of a small request, or as much of a large
// one as the budget allows.
func (p *publishOp) write(t *transaction, s *txStream) error {
	large := p.large()
	if large {
		// Start a new segment, so that all rows of this request stay past the head until
		// it is complete.
		if err := t.flush(s); err != nil {
			return err
		}
	}

	ts, err := t.timestamp(s)
	if err != nil {
		return err
	}

	chain := t.w.chain
	w := t.w
	chain.Move(s.tail, s.tailLink)
	for ; p.staged.remaining > 0 && (!large || t.budget > 0); p.staged.next++ {
		e := &p.events[p.staged.next]
		if e.duplicate {
			continue
		}

		e.seq = chain.Seq() + 1
		id := e.id
		if id == nil {
			w.id = append(p.staged.mark.AppendID(append(w.id[:0], '"'), e.seq), '"')
			id = w.id
		}

		correlationID := id
		if e.chain != nil {
			correlationID = e.chain
		}

		w.envelope = store.AppendEnvelope(w.envelope[:0], e.seq, id, ts, e.origin, correlationID, p.Events[p.staged.next].JSON)
		p.staged.remaining--
		entry := protocol.Entry{Seq: e.seq, Data: w.envelope, EndsBatch: p.staged.remaining == 0}
		entry.Link = chain.Next(0, w.envelope)
		if err := t.put(s, entry, p.Writer); err != nil {
			return err
		}

		p.staged.bytes += len(w.envelope)
		if large {
			t.budget -= entry.Size()
		}
	}

	s.tail = chain.Seq()
	s.tailLink = chain.Link()
	if cap(w.envelope) > maxPooled {
		w.envelope = nil
	}
	if large {
		return t.flush(s)
	}
	return nil
}

// index adds the new IDs to the dedup index, unless they encode their position.
func (p *publishOp) index(t *transaction, s *txStream) error {
	if p.clientIDs == 0 {
		return nil
	}
	for i, e := range p.events {
		if e.id != nil && !e.duplicate && !store.EncodesPosition(p.Events[i].ID, e.seq) {
			if err := t.addDedupEntry(s, e.key, e.seq); err != nil {
				return err
			}
		}
	}
	return nil
}

// saveResult saves the result if the request is a command.
func (p *publishOp) saveResult(t *transaction) error {
	if p.Command == nil {
		return nil
	}
	return t.saveCommandResult(p.command, p.eventResult(0, p.staged.mark).Result())
}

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
		op.events[i].origin = p.Origin
		op.events[i].chain = chain
	}

	op.size += len(p.Events) * len(p.Origin)
	if p.Command != nil {
		op.command = p.Command.Key()
	}
	return op, nil
}

// newAutomationEventsOp prepares automation events for a single transaction. Each has its
// own origin and chain.
func newAutomationEventsOp(ref store.Ref, reserved []store.ReservedEvent) (*publishOp, error) {
	p := store.Publish{Ref: ref, Events: make([]store.Event, len(reserved))}
	for i, f := range reserved {
		p.Events[i] = store.Event{ID: f.ID, JSON: f.JSON}
		if err := errors.Join(checkEvent(p.Events[i]), checkOrigin(ref, f.Origin)); err != nil {
			return nil, err
		}
	}

	op := prepareEvents(p)
	op.singleStep = true
	for i, f := range reserved {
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
		op.events[i].id = ids[start:len(ids):len(ids)]
		op.events[i].key = truncateKey(key)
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
