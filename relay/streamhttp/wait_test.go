package streamhttp_test

import (
	"bytes"
	"context"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/waittest"
	"hearth/relay/protocol"
)

// With timeout 0, a poll immediately returns the streams that differ from their cursors,
// in request order.
func TestWaitZeroTimeout(t *testing.T) {
	r := start(t)
	a := r.writeEntries(t, "a", "1", "2")
	b := r.writeEntries(t, "b", "1")
	link := r.read(t, "a", "").Entries[1].Hash
	other := bytes.Repeat([]byte{7}, 16)
	genesis := protocol.Genesis(protocol.Identity(a.Stream))
	for _, tt := range []struct {
		name  string
		query string
		want  []head
	}{
		{"no cursor", "watch=a", []head{{"a", a.Stream, 2}}},
		{"up to date", "watch=a:" + cursor(2, a.Stream, link), []head{}},
		{"a wrong link at the head", "watch=a:" + cursor(2, a.Stream, genesis[:]), []head{}},
		{"behind", "watch=a:" + cursor(1, a.Stream, link), []head{{"a", a.Stream, 2}}},
		{"at the start", "watch=a:" + cursor(0, a.Stream, genesis[:]), []head{{"a", a.Stream, 2}}},
		{"ahead", "watch=a:" + cursor(9, a.Stream, link), []head{{"a", a.Stream, 2}}},
		{"another identity", "watch=a:" + cursor(2, other, link), []head{{"a", a.Stream, 2}}},
		{"missing", "watch=none:" + cursor(2, other, link), []head{{"none", nil, 0}}},
		{"missing at 0", "watch=none:" + cursor(0, other, link), []head{{"none", nil, 0}}},
		{"unknown stream", "watch=none", []head{}},
		{
			"several", "watch=b&watch=none&watch=a:" + cursor(2, a.Stream, link) + "&watch=c:" + cursor(1, other, link),
			[]head{{"b", b.Stream, 1}, {"c", nil, 0}},
		},
		{"escaped", "w%61tch=a%3A" + cursor(1, a.Stream, link), []head{{"a", a.Stream, 2}}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if diff := cmp.Diff(tt.want, r.wait(t, tt.query+"&timeout=0")); diff != "" {
				t.Error(diff)
			}
		})
	}
	waittest.Eventually(t, time.Millisecond, "all polls to finish", func() bool {
		return r.records.waiting.Load() == 0 && r.hub.Topics() == 0
	})
}

// A poll returns immediately if a stream differs, and returns no heads on timeout or
// shutdown.
func TestWaitEnds(t *testing.T) {
	t.Parallel()
	r := start(t)
	w := r.writeEntries(t, "a", "1")
	if got := r.wait(t, "watch=a"); len(got) != 1 || got[0].Head != w.Last {
		t.Errorf("got %+v, want the head of a", got)
	}
	start := time.Now()
	if got := r.wait(t, "watch=none&timeout=%2B01"); len(got) != 0 {
		t.Errorf("got %+v, want no heads", got)
	}
	if waited := time.Since(start); waited < time.Second {
		t.Errorf("returned after %v, want at least 1s", waited)
	}
	r.hub.Close()
	if got := r.wait(t, "watch=none&timeout=60"); len(got) != 0 {
		t.Errorf("got %+v, want no heads", got)
	}
	if got := r.wait(t, "watch=a&timeout=60"); len(got) != 1 {
		t.Errorf("during shutdown: got %+v, want the head of a", got)
	}
}

// startWait starts a long poll on a new connection.
func (r *relay) startWait(t *testing.T, query string) *conn {
	t.Helper()
	c := r.dial(t)
	c.send(t, "GET /v1/wait?timeout=60&"+query+" HTTP/1.1\r\nHost: localhost\r\n\r\n")
	return c
}

// An append wakes only the polls on its stream. The others return no heads at shutdown.
func TestManyWaiters(t *testing.T) {
	r := start(t)
	each := 1000
	if needtest.Short(t) {
		each = 100
	}
	var moved, idle []*conn
	for i := range each {
		moved = append(moved, r.startWait(t, "watch=a&watch=s"+strconv.Itoa(i)))
		idle = append(idle, r.startWait(t, "watch=b"))
	}
	waittest.Eventually(t, time.Millisecond, "all polls to subscribe", func() bool {
		return r.records.waiting.Load() == int64(2*each) && r.hub.Topics() == each+2
	})
	w := r.writeEntries(t, "a", "1")
	want := []head{{"a", w.Stream, 1}}
	for _, c := range moved {
		if diff := cmp.Diff(want, decode[heads](t, c.receive(t, http.MethodGet).body).Heads); diff != "" {
			t.Fatal(diff)
		}
	}
	waittest.Eventually(t, time.Millisecond, "the woken polls to finish", func() bool {
		return r.records.waiting.Load() == int64(each) && r.hub.Topics() == 1
	})
	r.hub.Close()
	for _, c := range idle {
		if got := decode[heads](t, c.receive(t, http.MethodGet).body).Heads; len(got) != 0 {
			t.Fatalf("got %+v, want no heads", got)
		}
	}
	waittest.Eventually(t, time.Millisecond, "all polls to finish", func() bool {
		return r.records.waiting.Load() == 0 && r.hub.Topics() == 0
	})
}

// A poll on an unknown stream returns when the stream is created.
func TestWaitForFirstBatch(t *testing.T) {
	r := start(t)
	c := r.startWait(t, "watch=new")
	waittest.Eventually(t, time.Millisecond, "the poll to subscribe", func() bool { return r.hub.Topics() == 1 })
	w := r.writeEntries(t, "new", "1", "2")
	if diff := cmp.Diff([]head{{"new", w.Stream, 2}}, decode[heads](t, c.receive(t, http.MethodGet).body).Heads); diff != "" {
		t.Error(diff)
	}
}

// A disconnect removes the poll and its subscription.
func TestWaitCancelled(t *testing.T) {
	r := start(t)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	go func() {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+r.addr+"/v1/wait?watch=never&timeout=60", http.NoBody)
		if err != nil {
			done <- err
			return
		}
		resp, err := r.client.Do(req)
		if err == nil {
			err = resp.Body.Close()
		}
		done <- err
	}()
	waittest.Eventually(t, time.Millisecond, "the poll to subscribe", func() bool { return r.hub.Topics() == 1 })
	cancel()
	if err := <-done; err == nil {
		t.Error("got a response, want a cancellation error")
	}
	waittest.Eventually(t, time.Millisecond, "all polls to finish", func() bool {
		return r.records.waiting.Load() == 0 && r.hub.Topics() == 0
	})
	if recorded := r.records.takeRefusals(); len(recorded) != 0 {
		t.Errorf("got refusals %+v, want none", recorded)
	}
}

// A poll on the maximum number of streams returns only the changed stream.
func TestWaitOnManyStreams(t *testing.T) {
	r := start(t)
	query := ""
	for i := range protocol.MaxWatches {
		query += "&watch=s" + strconv.Itoa(i)
	}
	c := r.startWait(t, query[1:])
	waittest.Eventually(t, time.Millisecond, "the poll to subscribe", func() bool { return r.hub.Topics() == protocol.MaxWatches })
	w := r.writeEntries(t, "s63", "1")
	if diff := cmp.Diff([]head{{"s63", w.Stream, 1}}, decode[heads](t, c.receive(t, http.MethodGet).body).Heads); diff != "" {
		t.Error(diff)
	}
}
