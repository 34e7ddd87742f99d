package automation_test

import (
	"errors"
	"math"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/automation"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// A client resumes at its position, or restarts with a reason if its history differs.
func TestResume(t *testing.T) {
	p := newService(t)
	p.publish(t, "build", listBody(5, smallEvent))
	p.publish(t, "other", listBody(9, smallEvent))
	at := func(stream string, seq uint64) protocol.Cursor {
		ref := store.Ref{Space: "default", Name: stream}
		s, err := p.store.Stream(t.Context(), ref)
		if err != nil {
			t.Fatal(err)
		}
		c := protocol.Cursor{Stream: s.Identity, Seq: seq, Link: protocol.Genesis(s.Identity)}
		if seq > 0 {
			r, err := p.store.Record(t.Context(), ref, seq)
			if err != nil {
				t.Fatal(err)
			}
			c.Link = r.Link
		}
		return c
	}
	diverged := func(c protocol.Cursor) string {
		c.Link[0]++
		return c.String()
	}
	far := at("build", 5)
	far.Seq = 6
	for name, tt := range map[string]struct {
		stream string
		hello  automation.Hello
		want   []uint64 // positions, and 0 for the end of the replay
		reason string
	}{
		"from the start":                {"build", automation.Hello{}, []uint64{1, 2, 3, 4, 5, 0}, ""},
		"from a position":               {"build", automation.Hello{ResumeAfterSeq: new(uint64(3))}, []uint64{4, 5, 0}, ""},
		"from the head":                 {"build", automation.Hello{FromHead: true}, []uint64{0}, ""},
		"up to date":                    {"build", automation.Hello{ResumeAfterSeq: new(uint64(5))}, []uint64{0}, ""},
		"ahead":                         {"build", automation.Hello{ResumeAfterSeq: new(uint64(6))}, []uint64{1, 2, 3, 4, 5, 0}, automation.CursorAhead},
		"far ahead":                     {"build", automation.Hello{ResumeAfterSeq: new(uint64(math.MaxUint64))}, []uint64{1, 2, 3, 4, 5, 0}, automation.CursorAhead},
		"cursor":                        {"build", automation.Hello{ResumeCursor: at("build", 3).String()}, []uint64{4, 5, 0}, ""},
		"cursor at the start":           {"build", automation.Hello{ResumeCursor: at("build", 0).String()}, []uint64{1, 2, 3, 4, 5, 0}, ""},
		"cursor at the head":            {"build", automation.Hello{ResumeCursor: at("build", 5).String()}, []uint64{0}, ""},
		"cursor after the position":     {"build", automation.Hello{ResumeCursor: at("build", 4).String(), ResumeAfterSeq: new(uint64(2))}, []uint64{3, 4, 5, 0}, ""},
		"cursor before the position":    {"build", automation.Hello{ResumeCursor: at("build", 2).String(), ResumeAfterSeq: new(uint64(4))}, []uint64{5, 0}, ""},
		"cursor, but no event yet":      {"build", automation.Hello{ResumeCursor: at("build", 5).String(), ResumeAfterSeq: new(uint64(0))}, []uint64{1, 2, 3, 4, 5, 0}, ""},
		"cursor and ahead":              {"build", automation.Hello{ResumeCursor: at("build", 2).String(), ResumeAfterSeq: new(uint64(9))}, []uint64{1, 2, 3, 4, 5, 0}, automation.CursorAhead},
		"cursor and head":               {"build", automation.Hello{ResumeCursor: at("build", 2).String(), FromHead: true}, []uint64{0}, ""},
		"cursor of another stream":      {"build", automation.Hello{ResumeCursor: at("other", 3).String()}, []uint64{1, 2, 3, 4, 5, 0}, automation.StreamReplaced},
		"far cursor of another stream":  {"build", automation.Hello{ResumeCursor: at("other", 9).String()}, []uint64{1, 2, 3, 4, 5, 0}, automation.StreamReplaced},
		"cursor past the head":          {"build", automation.Hello{ResumeCursor: far.String()}, []uint64{1, 2, 3, 4, 5, 0}, automation.CursorAhead},
		"diverged cursor":               {"build", automation.Hello{ResumeCursor: diverged(at("build", 3))}, []uint64{1, 2, 3, 4, 5, 0}, automation.CursorDiverged},
		"diverged cursor, at the head":  {"build", automation.Hello{ResumeCursor: diverged(at("build", 5)), FromHead: true}, []uint64{1, 2, 3, 4, 5, 0}, automation.CursorDiverged},
		"diverged cursor, at the start": {"build", automation.Hello{ResumeCursor: diverged(at("build", 0))}, []uint64{1, 2, 3, 4, 5, 0}, automation.CursorDiverged},
		"missing stream":                {"none", automation.Hello{}, []uint64{0}, ""},
		"missing stream, from the head": {"none", automation.Hello{FromHead: true}, []uint64{0}, ""},
		"missing stream, ahead":         {"none", automation.Hello{ResumeAfterSeq: new(uint64(1))}, []uint64{0}, automation.CursorAhead},
		"missing stream, cursor":        {"none", automation.Hello{ResumeCursor: at("build", 3).String()}, []uint64{0}, automation.CursorAhead},
	} {
		t.Run(name, func(t *testing.T) {
			f, err := p.follow(t.Context(), automation.Follower{Stream: tt.stream, Hello: tt.hello})
			if err != nil {
				t.Fatal(err)
			}
			defer f.Stop()
			if f.welcome.Reason != tt.reason || f.welcome.Reset != (tt.reason != "") {
				t.Errorf("got welcome %+v, want reason %q", f.welcome, tt.reason)
			}
			if err := f.until(t.Context(), f.Live); err != nil {
				t.Fatal(err)
			}
			f.want(t, tt.want)
		})
	}
}

// want checks the positions of the received frames.
func (f *follower) want(t testing.TB, want []uint64) {
	t.Helper()
	frames, err := f.frames()
	if err != nil {
		t.Fatal(err)
	}
	var got []uint64
	for _, one := range frames {
		got = append(got, one.seq)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestFollowBeforeCreation(t *testing.T) {
	p := newService(t)
	for stream, write := range map[string]func(){
		"events":  func() { p.publish(t, "events", listBody(3, smallEvent)) },
		"entries": func() { p.append(t, "entries", "a", "b", "c") },
	} {
		t.Run(stream, func(t *testing.T) {
			f, err := p.follow(t.Context(), automation.Follower{Stream: stream})
			if err != nil {
				t.Fatal(err)
			}
			defer f.Stop()
			if f.welcome.HeadSeq != 0 || f.welcome.Cursor != "" {
				t.Errorf("got welcome %+v, want head 0 and no cursor", f.welcome)
			}
			if err := f.until(t.Context(), f.Live); err != nil {
				t.Fatal(err)
			}
			write()
			if err := f.until(t.Context(), func() bool { return f.Events() == 3 }); err != nil {
				t.Fatal(err)
			}
			f.want(t, []uint64{0, 1, 2, 3})
		})
	}
}

func TestConcurrentFollowers(t *testing.T) {
	p := newService(t)
	p.publish(t, "build", listBody(3, smallEvent))
	const followers, events = 50, 200
	var wg sync.WaitGroup
	for range followers {
		f, err := p.follow(t.Context(), automation.Follower{Stream: "build", Hello: automation.Hello{FromHead: true}})
		if err != nil {
			t.Fatal(err)
		}
		wg.Go(func() {
			defer f.Stop()
			if err := f.until(t.Context(), func() bool { return f.Events() == events }); err != nil {
				t.Error(err)
				return
			}
			want := []uint64{0}
			for i := range uint64(events) {
				want = append(want, 4+i)
			}
			f.want(t, want)
		})
	}
	for range events {
		p.publish(t, "build", smallEvent)
	}
	wg.Wait()
}

// Follow rejects an invalid name, and subscriptions fail once the hub is closed.
func TestFollowErrors(t *testing.T) {
	p := newService(t)
	_, err := p.follow(t.Context(), automation.Follower{Stream: "Build"})
	if r, ok := errors.AsType[*automation.Rejection](err); !ok || r.Type != automation.ValidationFailed {
		t.Errorf("got %v, want validation_failed", err)
	}
	f, err := p.follow(t.Context(), automation.Follower{Stream: "_relay"})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Stop()
	p.hub.Close()
	if err := f.until(t.Context(), func() bool { return false }); !errors.Is(err, store.ErrClosed) {
		t.Errorf("got %v, want ErrClosed", err)
	}
	late, err := p.follow(t.Context(), automation.Follower{Stream: "_relay"})
	if err != nil {
		t.Fatal(err)
	}
	defer late.Stop()
	if err := late.until(t.Context(), func() bool { return false }); !errors.Is(err, store.ErrClosed) {
		t.Errorf("got %v, want ErrClosed", err)
	}
}
