package adminhttp

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"

	"hearth/relay/admin"
)

// listRelay serves lists that a test changes between requests.
type listRelay struct {
	admin.Owner
	streams  []admin.Stream
	refusals []admin.Refusal
}

func (r *listRelay) Streams(context.Context, admin.StreamRef, int) ([]admin.Stream, error) {
	return r.streams, nil
}

func (r *listRelay) Refusals(context.Context) ([]admin.Refusal, error) { return r.refusals, nil }

// serveLists returns a client for r, and the bytes of its digests and responses.
func serveLists(t *testing.T, r *listRelay) (*Client, *atomic.Int64) {
	moved := new(atomic.Int64)
	handler := Handler(r, func(*http.Request) error { return nil })
	s := httptest.NewTestServer(t, http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, req)
		moved.Add(int64(len(req.Header.Get(knownHeader)) + response.Body.Len()))
		w.Write(response.Body.Bytes())
	}))
	return clientOf(s), moved
}

// clientOf returns a client of a server that works in memory.
func clientOf(s *httptest.Server) *Client {
	transport := s.Client().Transport // sets the URL
	c := NewClient(At(s.URL, ""))
	c.http.Transport = transport
	return c
}

func TestKnownListFollowsAnyChange(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	r := new(listRelay)
	c, _ := serveLists(t, r)
	for range 100 {
		// Few values cause repeated and reordered elements, and the text needs escapes.
		r.streams = make([]admin.Stream, random.IntN(6))
		r.refusals = make([]admin.Refusal, random.IntN(6))
		for i := range r.streams {
			r.streams[i].Head = random.Uint64N(4)
		}
		for i := range r.refusals {
			r.refusals[i].Stream = fmt.Sprint("<\u2028ü&", random.IntN(4))
		}

		streams, err := c.Streams(t.Context(), admin.StreamRef{}, 1000)
		if err != nil || !slices.Equal(streams, r.streams) {
			t.Fatalf("got %v and %v, want %v", streams, err, r.streams)
		}
		refusals, err := c.Refusals(t.Context())
		if err != nil || !slices.Equal(refusals, r.refusals) {
			t.Fatalf("got %v and %v, want %v", refusals, err, r.refusals)
		}
	}
}

// A window reloads its lists about twenty times as often as that of 0.9 at 300 ms.
func TestKnownElementsAreNotSentAgain(t *testing.T) {
	r := new(listRelay)
	for i := range 1000 {
		r.streams = append(r.streams, admin.Stream{Name: fmt.Sprint("s", i), Link: fmt.Sprintf("%064d", i)})
		r.refusals = append(r.refusals, admin.Refusal{Stream: fmt.Sprintf("<%064d>", i)})
	}
	c, moved := serveLists(t, r)
	reload := func() int64 {
		moved.Store(0)
		_, streamsErr := c.Streams(t.Context(), admin.StreamRef{}, 1000)
		_, refusalsErr := c.Refusals(t.Context())
		if streamsErr != nil || refusalsErr != nil {
			t.Fatal(streamsErr, refusalsErr)
		}
		return moved.Load()
	}

	reload()
	r.streams[500].Head++
	r.refusals = slices.Insert(r.refusals[:999], 0, admin.Refusal{Stream: "new"})
	if got, most := reload(), int64(2*1000*13); got > most {
		t.Errorf("a reload moves %d bytes, want at most %d", got, most)
	}
}

func FuzzDecodeKnown(f *testing.F) {
	for _, body := range []string{`[]`, `[0,{"head":2},0]`, `[1]`, `[-1]`, `[null]`, `[18446744073709551616]`} {
		f.Add(body)
	}
	known := []knownElement[admin.Stream]{{admin.Stream{Head: 1}, "AAAAAAAA"}}
	f.Fuzz(func(t *testing.T, body string) {
		list, _ := decodeKnown([]byte(body), known)
		for _, e := range list {
			if len(e.digest) != digestLen {
				t.Errorf("got the digest %q", e.digest)
			}
		}
	})
}
