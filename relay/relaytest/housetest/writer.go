package housetest

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/data/seal"
	"hearth/relay/automation"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// maxPending is the number of events of a stream that wait for one write. They take about 2 MB.
const maxPending = 5000

// owner publishes through the pipes, and installs the rules.
var owner = automation.Actor{Kind: automation.User, ID: "owner"}

// mark is the random part of the event IDs.
var mark = store.Mark{0x5e, 0x1f, 0xa7, 0x3c, 0x90, 0xd4}

// writer imports events as a restore does, which keeps their times and gives each its own row.
type writer struct {
	db      *sqlite.Store
	pending map[string][]Event // by stream
	sealer  seal.Sealer
	notes   *store.ChainVerifier // derives the dedup keys of the notes; nil before the first note
}

func newWriter(db *sqlite.Store) *writer {
	return &writer{db: db, pending: make(map[string][]Event), sealer: seal.Sealer{Key: seal.GenerateKey(), Epoch: 1}}
}

func streamRef(name string) store.Ref { return store.Ref{Space: automation.DefaultSpace, Name: name} }

// add queues an event, and flushes if its stream's queue is full.
func (w *writer) add(ctx context.Context, e Event) error {
	w.pending[e.Stream] = append(w.pending[e.Stream], e)
	if len(w.pending[e.Stream]) < maxPending {
		return nil
	}
	return w.flush(ctx)
}

// flush writes the queued events.
func (w *writer) flush(ctx context.Context) error {
	for _, name := range []string{MQTT, Radio, Weather, Notes} {
		events := w.pending[name]
		if len(events) == 0 {
			continue
		}

		if err := w.write(ctx, name, events); err != nil {
			return fmt.Errorf("write to %s: %w", name, err)
		}
		w.pending[name] = events[:0]
	}
	return nil
}

// write appends events to a stream, which it creates if needed.
func (w *writer) write(ctx context.Context, name string, events []Event) error {
	stream, err := w.db.Stream(ctx, streamRef(name))
	if cause.Has[*store.NotFoundError](err) {
		stream = w.newStream(name, events[0].Time)
	} else if err != nil {
		return err
	}

	t := newTail(stream)
	if name == Notes {
		err = w.sealNotes(t, events)
	} else {
		err = wrapEvents(t, events)
	}
	if err != nil {
		return err
	}
	return w.db.Restore(ctx, t.request())
}

func (w *writer) newStream(name string, created time.Time) store.Stream {
	s := store.Stream{Ref: streamRef(name), Kind: store.Events, CreatedAt: created}
	if name == Notes {
		s.Kind = store.Entries
		s.Epoch = w.sealer.Epoch
	}

	rand.Read(s.Identity[:]) // never fails
	s.Link = protocol.Genesis(s.Identity)
	return s
}

// sealNotes adds encrypted notes to t. The key entry precedes the first note.
func (w *writer) sealNotes(t *tail, notes []Event) error {
	if w.notes == nil {
		w.notes = store.NewChainVerifier(t.stream.Ref, t.stream.Kind, t.stream.Identity)
		key := seal.NewKeyEntry(w.sealer.Key, Passphrase, seal.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1}, w.sealer.Epoch)
		t.add(notes[0].Time, key[:])
	}

	for _, note := range notes {
		t.add(note.Time, w.sealer.Seal(note.JSON))
	}
	return t.index(w.notes)
}

// wrapEvents adds the envelopes of events to t.
func wrapEvents(t *tail, events []Event) error {
	actor := owner
	if t.stream.Name == Weather {
		actor = automation.Actor{Kind: automation.Source, Name: Weather} // the hook
	}
	origin, err := automation.Origin(t.stream.Name, actor, nil)
	if err != nil {
		return err
	}

	// A rule may have written the last event. The stream has its time only to the millisecond.
	earliest := t.stream.WrittenAt.Add(time.Millisecond)

	var id, ts, envelope []byte
	for _, e := range events {
		if e.Time.Before(earliest) {
			e.Time = earliest
		}

		seq := t.stream.Head + 1
		id = store.AppendID(id[:0], string(mark.AppendID(nil, seq)))
		ts = store.AppendTime(ts[:0], e.Time)
		envelope = store.AppendEnvelope(envelope[:0], seq, id, ts, origin, id, e.JSON)
		t.add(e.Time, envelope)
	}
	return nil
}
