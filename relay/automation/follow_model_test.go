package automation_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"hearth/relay/automation"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// followModel tracks a stream's entries and its followers.
type followModel struct {
	*testService
	stream    string
	opaque    bool
	types     []string // the type of each entry, in order
	bodies    []string
	followers []*modelFollower
}

// modelFollower is a follower with its start position and filter.
type modelFollower struct {
	*follower
	after uint64
	types *[]string
}

// write appends a random batch.
func (m *followModel) write(t *rapid.T) {
	// Some shapes exceed the feed's buffer or the send batch size.
	shape := rapid.SampledFrom([]struct{ entries, size int }{
		{1, 0}, {1, 0}, {2, 0}, {3, 0}, {3, 10_000}, {2, 70_000}, {40, 0}, {1, 1_200_000}, {1100, 0},
	}).Draw(t, "shape")
	n, size := shape.entries, shape.size
	batch := make([]store.Event, n)
	data := make([][]byte, n)
	for i := range n {
		kind := []string{"one", `tw"o`, "three"}[i*i%3]
		body := fmt.Sprintf(`{"type":%q,"n":%d,"text":"%s"}`, kind, len(m.types)+1, strings.Repeat("x", size)) //nolint:gocritic // %q is slow on megabytes of padding
		batch[i], data[i] = store.Event{JSON: []byte(body)}, []byte(body)
		if m.opaque {
			kind = "entry"
		}
		m.types, m.bodies = append(m.types, kind), append(m.bodies, body)
	}
	ref := store.Ref{Space: "default", Name: m.stream}
	var err error
	if m.opaque {
		_, err = m.store.Append(context.Background(), store.Append{Ref: ref, Batch: protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(data...)}})
	} else {
		_, err = m.store.Publish(context.Background(), store.Publish{
			Ref: ref, Origin: fmt.Appendf(nil, `"stream_id":%q,"actor":{"kind":"system","name":"a"},"causation":null`, m.stream), Events: batch,
		})
	}
	if err != nil {
		t.Fatal(err)
	}
}

// join adds a follower with a random position and filter.
func (m *followModel) join(t *rapid.T) {
	w := &modelFollower{}
	head := uint64(len(m.types))
	hello := automation.Hello{}
	switch rapid.IntRange(0, 3).Draw(t, "from") {
	case 0:
		hello.FromHead, w.after = true, head
	case 1: // the start
	default:
		w.after = rapid.Uint64Range(0, head+2).Draw(t, "resume")
		hello.ResumeAfterSeq = new(w.after)
		if w.after > head {
			w.after = 0
		}
	}
	w.types = rapid.SampledFrom([]*[]string{nil, nil, {}, {"one"}, {`tw"o`, "never"}, {"entry", "three"}}).Draw(t, "types")
	hello.Types = w.types
	var err error
	w.follower, err = m.follow(context.Background(), automation.Follower{Stream: m.stream, Hello: hello})
	if err != nil {
		t.Fatal(err)
	}
	if w.welcome.HeadSeq != head || w.welcome.Reset != (hello.ResumeAfterSeq != nil && *hello.ResumeAfterSeq > head) {
		t.Fatalf("at head %d: unexpected welcome %+v", head, w.welcome)
	}
	m.followers = append(m.followers, w)
}

// take makes a random follower consume some of its pending bytes.
func (m *followModel) take(t *rapid.T) {
	if len(m.followers) == 0 {
		t.Skip("no followers")
	}
	w := rapid.SampledFrom(m.followers).Draw(t, "follower")
	select {
	case <-w.News():
	default:
		return
	}
	err := w.step(context.Background(), func(n int) int { return rapid.OneOf(rapid.Just(n), rapid.IntRange(0, n)).Draw(t, "bytes") })
	if err != nil {
		t.Fatal(err)
	}
}

// leave finishes and removes a random follower.
func (m *followModel) leave(t *rapid.T) {
	if len(m.followers) == 0 {
		t.Skip("no followers")
	}
	i := rapid.IntRange(0, len(m.followers)-1).Draw(t, "follower")
	m.finish(t, m.followers[i])
	m.followers = slices.Delete(m.followers, i, i+1)
}

// finish drains a follower and checks everything it received.
func (m *followModel) finish(t *rapid.T, w *modelFollower) {
	defer w.Stop()
	head := uint64(len(m.types))
	wants := func(kind string) bool { return w.types == nil || slices.Contains(*w.types, kind) }
	var want []uint64 // positions, and 0 for the end of the replay
	for seq := w.after + 1; ; seq++ {
		if seq == w.welcome.HeadSeq+1 {
			want = append(want, 0)
		}
		if seq > head {
			break
		}
		if wants(m.types[seq-1]) {
			want = append(want, seq)
		}
	}
	err := w.until(context.Background(), func() bool {
		return w.Live() && !w.Begun() && w.Events() == uint64(len(want)-1)
	})
	if err != nil {
		t.Fatalf("at %d of %d, with %d of %d events: %v", w.after, head, w.Events(), len(want)-1, err)
	}
	got, err := w.frames()
	if err != nil {
		t.Fatal(err)
	}
	var seqs []uint64
	stream, err := m.store.Stream(context.Background(), store.Ref{Space: "default", Name: m.stream})
	if err != nil && head > 0 {
		t.Fatal(err)
	}
	for _, f := range got {
		seqs = append(seqs, f.seq)
		m.check(t, w, f, stream)
	}
	if !slices.Equal(seqs, want) {
		t.Fatalf("got %v, want %v", seqs, want)
	}
}

// check checks one frame against the stream's current state.
func (m *followModel) check(t *rapid.T, w *modelFollower, f frame, now store.Stream) {
	if f.kind == "replay_complete" {
		if f.upTo != w.welcome.HeadSeq || f.cursor != w.welcome.Cursor {
			t.Fatalf("replay_complete %+v does not match welcome %+v", f, w.welcome)
		}
		return
	}
	if live := f.seq > w.welcome.HeadSeq; live != strings.HasPrefix(f.cursor, fmt.Sprintf("%d.", f.seq)) {
		t.Fatalf("event %d: unexpected cursor %q", f.seq, f.cursor)
	} else if live {
		c, err := protocol.ParseCursor(f.cursor)
		if err != nil || c.Stream != now.Identity || c.Seq == now.Head && c.Link != now.Link {
			t.Fatalf("event %d: cursor %q (%v) does not match stream %s", f.seq, f.cursor, err, now.Identity)
		}
	}
	body := f.event
	if m.opaque {
		_, data, _ := strings.Cut(string(body), `"data":"`)
		body, _ = base64.StdEncoding.DecodeString(strings.TrimSuffix(data, `"}`))
	}
	if string(body) != m.bodies[f.seq-1] {
		t.Fatalf("event %d: unexpected body %.100s", f.seq, body)
	}
}

// Under any interleaving of appends, joins, leaves and partial writes, each follower
// receives its matching events exactly once and in order, with one replay_complete
// between replayed and live events.
func TestFollowModel(t *testing.T) {
	p := newService(t)
	streams := 0
	rapid.Check(t, func(t *rapid.T) {
		streams++
		m := &followModel{testService: p, stream: fmt.Sprintf("s%d", streams), opaque: rapid.Bool().Draw(t, "opaque")}
		defer func() {
			for _, w := range m.followers {
				w.Stop()
			}
		}()
		t.Repeat(map[string]func(*rapid.T){
			"write": m.write, "join": m.join, "take": m.take, "take more": m.take, "leave": m.leave,
		})
		for len(m.followers) > 0 {
			w := m.followers[0]
			m.followers = m.followers[1:]
			m.finish(t, w)
		}
	})
}
