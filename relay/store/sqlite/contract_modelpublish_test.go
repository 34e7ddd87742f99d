package sqlite_test

import (
	"bytes"
	"fmt"

	"hearth/relay/protocol"
	"hearth/relay/store"

	"pgregory.net/rapid"
)

// id draws an event ID: empty, from a small set, in the generated format, or already in
// the stream.
func (d *modelDriver) id(rt *rapid.T, ref store.Ref) string {
	ids := []string{"", "", "1", "2", "3", "evt_000000000000_2", "evt_000000000000_5"}
	if s := d.model.streams[ref]; s != nil && s.kind == store.Events {
		e, _ := store.ReadEnvelope(s.entries[rapid.IntRange(0, len(s.entries)-1).Draw(rt, "event")].Data)
		ids = append(ids, e.ID, e.ID)
	}
	return rapid.SampledFrom(ids).Draw(rt, "id")
}

// publishRequest draws a request.
func (d *modelDriver) publishRequest(rt *rapid.T, ref store.Ref) store.Publish {
	count := rapid.IntRange(1, 4).Draw(rt, "events")
	p := publishTo(ref)
	if rapid.Bool().Draw(rt, "command") {
		count = 1
		p.Command = &store.Command{Space: ref.Space, Stream: ref.Name, ID: rapid.SampledFrom([]string{"1", "2", "3"}).Draw(rt, "command")}
	}
	for i := range count {
		size := rapid.SampledFrom([]int{0, 1, 100, 40_000, 300_000}).Draw(rt, "size")
		p.Events = append(p.Events, newEvent(fmt.Sprint(i)+string(bytes.Repeat([]byte{'x'}, size)), d.id(rt, ref)))
	}
	if rapid.IntRange(0, 3).Draw(rt, "in a chain") == 0 {
		p.Chain = d.id(rt, ref)
	}
	return p
}

// publish publishes events and compares the result with the model.
func (d *modelDriver) publish(rt *rapid.T) {
	p := d.publishRequest(rt, d.ref(rt))
	got, err := d.Publish(d.ctx, p)
	want, refusal := d.model.publish(p)
	matchError(rt, refusal, err)
	if refusal != nil {
		return
	}
	if want.Earlier == nil {
		d.adopt(rt, p, got.Stream, want)
		for i, e := range got.Events {
			if p.Events[i].ID == "" {
				want.Events[i].ID = e.ID
			}
		}
		want.Stream = got.Stream
		if p.Command != nil {
			d.model.commands[*p.Command] = got.Events[0].Result()
		}
	}
	if diff := diffValues(want, got); diff != "" {
		rt.Fatalf("Publish (-want +got):\n%s", diff)
	}
}

// adopt checks the written events and copies them into the model, which cannot predict
// timestamps and generated IDs.
func (d *modelDriver) adopt(rt *rapid.T, p store.Publish, id protocol.Identity, want store.Publication) {
	if want.First == 0 {
		return
	}
	before := want.First - 1
	d.moves = append(d.moves, store.Moved{
		Ref: p.Ref, Stream: id, Head: want.Last, Kind: store.Events, Before: before,
	})
	s := d.model.events(p.Ref, id)
	page, err := d.Page(d.ctx, store.Read{Ref: p.Ref, Behind: before, Entries: noLimit, Bytes: noLimit})
	if err != nil || page.Last != want.Last || page.Count != int(want.Last-before) {
		rt.Fatalf("unexpected page of %d entries ending at %d, %v", page.Count, page.Last, err)
	}
	chain := protocol.NewChain(before, s.link(before))
	written := page.All()
	next := before
	for entry, err := range written {
		if err != nil {
			rt.Fatal(err)
		}
		e, err := store.ReadEnvelope(entry.Data)
		if err != nil {
			rt.Fatal(err)
		}
		next++
		i := indexWrittenAt(want, next)
		correlationID := p.Chain
		if correlationID == "" {
			correlationID = e.ID
		}
		_, known := s.ids[e.ID]
		if p.Events[i].ID != "" && e.ID != p.Events[i].ID || known || e.ID == "" || !bytes.Equal(e.Event, p.Events[i].JSON) ||
			string(e.CorrelationID) != string(store.AppendID(nil, correlationID)) || e.TS.Before(s.ts) ||
			entry.EndsBatch != (next == want.Last) || entry.Link != chain.Next(0, entry.Data) || entry.Seq != chain.Seq() {
			rt.Fatalf("%+v was written as %.300s", want.Events[i], entry.Data)
		}
		s.ts = e.TS
		s.entries = append(s.entries, entry)
		s.writers = append(s.writers, p.Writer)
		s.ids[e.ID] = entry.Seq
	}
}

// indexWrittenAt returns the index of the event that was written at seq, or -1.
func indexWrittenAt(p store.Publication, seq uint64) int {
	for i, e := range p.Events {
		if e.Seq == seq && !e.Duplicate {
			return i
		}
	}
	return -1
}

// find compares Find with the model.
func (d *modelDriver) find(rt *rapid.T) {
	ref := d.ref(rt)
	id := d.id(rt, ref)
	got, err := d.Find(d.ctx, ref, id)
	s := d.model.streams[ref]
	switch {
	case s == nil:
		matchError(rt, &store.NotFoundError{Ref: ref}, err)
	case s.ids[id] == 0:
		matchError(rt, &store.NotFoundError{Ref: ref, ID: id}, err)
	default:
		matchError(rt, nil, err)
		d.compareRecord(rt, s, s.ids[id], got)
	}
}

// commandResults compares SaveResult and SavedResult with the model.
func (d *modelDriver) commandResults(rt *rapid.T) {
	ref := d.ref(rt)
	c := store.Command{
		Space: ref.Space, Stream: ref.Name, ID: rapid.SampledFrom([]string{"1", "2", "3"}).Draw(rt, "command"),
	}
	want := d.model.commands[c]
	if rapid.IntRange(0, 3).Draw(rt, "settle") == 0 {
		if want == nil {
			want = []byte(`{"rejection":{}}`)
			d.model.commands[c] = want
		}
		first, err := d.SaveResult(d.ctx, c, []byte(`{"rejection":{}}`))
		if err != nil || !bytes.Equal(first, want) {
			rt.Fatalf("Settle(%+v) = %s, %v, want %s", c, first, err, want)
		}
	}
	result, found, err := d.SavedResult(d.ctx, c)
	if err != nil || found != (want != nil) || !bytes.Equal(result, want) {
		rt.Fatalf("Recall(%+v) = %s, %v, want %s", c, result, err, want)
	}
}
