package streamhttp_test

import (
	"bytes"
	"maps"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// One client's slow uploads occupy only its share of the budget.
func TestTricklingBodies(t *testing.T) {
	r := start(t)
	r.open.Store(true)
	for range 8 {
		c := r.dial(t)
		c.send(t, postHead+"Content-Length: 16777216\r\n\r\n\xa2\x00")
	}
	remote := maps.Clone(cborHeader)
	remote.Set("X-Forwarded-For", "198.51.100.7")
	body := encode(t, batch{Epoch: 1, Entries: [][]byte{data(8 << 20)}})
	if a := r.do(t, http.MethodPost, path("films"), remote, bytes.NewReader(body)); a.status != http.StatusOK {
		t.Errorf("got status %d, want 200", a.status)
	}
}

// One client's slow downloads occupy only its share of the budget.
func TestSlowReaders(t *testing.T) {
	needtest.Long(t, "reads a 15 MiB page nine times")
	// The fake clock keeps the time spent reading from counting as a wait for memory.
	inBubble(t, func(b *bubble) {
		b.open.Store(true)
		if _, err := b.store.Append(b.t.Context(), store.Append{
			Space: "default", Name: "films", Batch: protocol.Batch{Entries: protocol.NewEntries(data(15 << 20))},
		}); err != nil {
			b.t.Fatal(err)
		}
		get := "GET " + path("films") + " HTTP/1.1\r\nHost: localhost\r\n"
		for range 8 {
			b.dial().send(b.t, get+"\r\n")
		}
		synctest.Wait()
		remote, begin := b.dial(), time.Now()
		remote.send(b.t, get+"X-Forwarded-For: 198.51.100.7\r\n\r\n")
		if a := remote.receive(b.t, http.MethodGet); a.status != http.StatusOK || len(a.body) < 15<<20 {
			b.t.Errorf("got status %d with %d bytes, want 200 with the whole page", a.status, len(a.body))
		}
		if waited := time.Since(begin); waited > 0 {
			b.t.Errorf("waited %v for the slow client", waited)
		}
	})
}
