package streamhttp_test

import (
	"bytes"
	"maps"
	"net/http"
	"testing"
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
	if testing.Short() {
		t.Skip("reads a 15 MiB page nine times")
	}
	r := start(t)
	r.open.Store(true)
	r.write(t, "films", batch{Epoch: 1, Entries: [][]byte{data(15 << 20)}})
	for range 8 {
		c := r.dial(t)
		c.send(t, "GET "+path("films")+" HTTP/1.1\r\nHost: localhost\r\n\r\n")
	}
	remote := http.Header{"X-Forwarded-For": {"198.51.100.7"}}
	if a := r.do(t, http.MethodGet, path("films"), remote, nil); a.status != http.StatusOK || len(a.body) < 15<<20 {
		t.Errorf("got status %d with %d bytes, want 200 with the whole page", a.status, len(a.body))
	}
}
