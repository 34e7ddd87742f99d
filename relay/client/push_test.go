package client

import (
	"bytes"
	"crypto/rand"
	"net/http"
	"strings"
	"testing"

	"hearth/relay"
	"hearth/relay/relaytest"
)

func TestLargeItems(t *testing.T) {
	s := open(t, newFixture(t).options("p"))
	wantMessage(t, s.Push(nil, make([]byte, MaxItem+1)), "limit")
	wantQueued(t, s, 0)
	noise := make([]byte, batchBytes)
	rand.Read(noise)
	items := []string{"first", string(noise), strings.Repeat("x", MaxItem), "last"}
	send(t, s, items...)
	receive(t, s, items...)
}

func TestProxyBodyLimit(t *testing.T) {
	f := newFixture(t)
	o := f.options("p")
	o.DisableCompression = true
	s := open(t, o)
	f.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.ContentLength > 200 {
			http.Error(w, "<html>", http.StatusRequestEntityTooLarge)
			return
		}
		next.ServeHTTP(w, r)
	})
	large := strings.Repeat("x", 200)
	check(t, s.Push(bytes.Fields([]byte("a b c d e f "+large))...))
	check(t, s.Push([]byte("g")))
	wantMessage(t, s.Flush(t.Context()), "higher size limit")
	wantQueued(t, s, 2)
	f.heal()
	send(t, s, "h")
	receive(t, s, "a", "b", "c", "d", "e", "f", large, "g", "h")
}

func TestQuota(t *testing.T) {
	f := newFixture(t)
	f.relay.Store(relaytest.StartWith(t, t.TempDir(), relay.Options{Quotas: map[string]uint64{"default": 200}}))
	s := open(t, f.options("p"))
	check(t, s.Push(nil))
	wantError(t, s.Flush(t.Context()), ErrQuota)
	wantQueued(t, s, 1)
}

func TestAppendAfter(t *testing.T) {
	s := open(t, newFixture(t).options("p"))
	send(t, s, "first")
	cursor := receive(t, s, "first")[0].Cursor
	check(t, s.AppendAfter(t.Context(), cursor, []byte("second")))
	wantError(t, s.AppendAfter(t.Context(), cursor, []byte("late")), ErrOutOfPlace)
	wantMessage(t, s.AppendAfter(t.Context(), cursor, make([]byte, MaxItem+1)), "limit")
	receive(t, s, "second")
}

func TestOnlyTheCreatorWritesInitialItems(t *testing.T) {
	f := newFixture(t)
	options := func(item string) Options {
		o := f.options("p")
		o.Initial = [][]byte{[]byte(item)}
		return o
	}

	f.beforeNextAppend(func() { open(t, options("winner")) })
	s := open(t, options("loser"))
	receive(t, s, "winner")

	f.wipe()
	check(t, s.Reset(t.Context()))
	receive(t, s, "loser")
}
