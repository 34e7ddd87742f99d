package client

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"hearth/relay/admin/refusal"
	"hearth/relay/protocol"
)

func listBlobs(t *testing.T, s *Stream) (list []Blob) {
	t.Helper()
	for b, err := range s.Blobs(t.Context()) {
		check(t, err)
		list = append(list, b)
	}
	return list
}

func TestBlobs(t *testing.T) {
	t.Parallel()
	f, ctx := newFixture(t), t.Context()
	s := open(t, f.options("secret"))
	wantStreams := func(want ...BlobStream) {
		t.Helper()
		if got, err := BlobStreams(ctx, Relay{URL: f.url}); err != nil || !slices.Equal(got, want) {
			t.Errorf("BlobStreams = %v, %v, want %v", got, err, want)
		}
	}
	wantStreams()
	if list := listBlobs(t, s); len(list) > 0 {
		t.Errorf("a new stream has blobs: %v", list)
	}
	for range 2 {
		check(t, s.EnableBlobs(ctx))
		wantStreams(BlobStream{Name: "notes"})
	}

	sizes := make(map[BlobID]int64)
	for _, data := range [][]byte{nil, []byte("0123456789"), []byte("0123456789"), bytes.Repeat([]byte("abcd"), protocol.MaxBlob/4)} {
		id, err := s.PutBlob(ctx, data)
		if err != nil || id != sha256.Sum256(data) {
			t.Fatalf("PutBlob = %v, %v", id, err)
		}
		sizes[id] = int64(len(data))

		got := make([]byte, len(data)/2)
		check(t, s.ReadBlob(ctx, id, got, int64(len(data)/2)))
		if !bytes.Equal(got, data[len(data)/2:]) {
			t.Errorf("read %.20q from a blob of %d bytes", got, len(data))
		}
	}

	// Short pages, and a proxy that drops the range.
	f.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.URL.RawQuery != "" {
			r.URL.RawQuery += "&limit=1"
		}
		r.Header.Del("Range")
		next.ServeHTTP(w, r)
	})
	list := listBlobs(t, s)
	for _, b := range list {
		if size, ok := sizes[b.ID]; !ok || size != b.Size || time.Since(b.Stored).Abs() > time.Hour {
			t.Errorf("unexpected blob %+v", b)
		}
	}
	if len(list) != len(sizes) {
		t.Errorf("listed %d blobs, want %d", len(list), len(sizes))
	}
	digits, part := sha256.Sum256([]byte("0123456789")), make([]byte, 3)
	if err := s.ReadBlob(ctx, digits, part, 4); err != nil || string(part) != "456" {
		t.Errorf("read %q, %v, want 456", part, err)
	}

	f.heal()
	wantError(t, s.ReadBlob(ctx, digits, part, 8), ErrCorrupt)
	wantError(t, s.ReadBlob(ctx, digits, part, 10), ErrCorrupt)
	wantError(t, s.ReadBlob(ctx, BlobID{1}, part, 0), ErrBlobNotFound)
	_, err := s.PutBlob(ctx, make([]byte, protocol.MaxBlob+1))
	wantMessage(t, err, fmt.Sprint(protocol.MaxBlob))

	f.wipe()
	wantError(t, s.ReadBlob(ctx, digits, part, 0), ErrNotFound)
	open(t, f.options("another"))
	_, err = s.PutBlob(ctx, part)
	wantError(t, err, ErrReplaced)
}

func TestPutBlobRetriesOnceWhenBusy(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	s := open(t, f.options("secret"))
	var refusals atomic.Int64
	f.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if refusals.Add(-1) < 0 {
			next.ServeHTTP(w, r)
			return
		}
		w.WriteHeader(http.StatusServiceUnavailable)
		w.Write(protocol.Encode(protocol.Problem{Code: protocol.Busy, Retry: new(uint64(1))}))
	})

	refusals.Store(1)
	_, err := s.PutBlob(t.Context(), []byte("x"))
	check(t, err)

	refusals.Store(2)
	_, err = s.PutBlob(t.Context(), []byte("y"))
	wantError(t, err, ErrUnavailable)
}

func TestRelayWithoutBlobs(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	s := open(t, f.options("secret"))
	for _, fault := range []middleware{
		func(w http.ResponseWriter, r *http.Request, _ http.Handler) { http.NotFound(w, r) },
		func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			r.URL.Path = "/unknown"
			next.ServeHTTP(w, r)
		},
	} {
		f.inject(fault)
		_, err := BlobStreams(t.Context(), Relay{URL: f.url})
		wantError(t, err, ErrNoBlobs)
		_, err = s.PutBlob(t.Context(), []byte("x"))
		wantError(t, err, ErrNoBlobs)
		wantError(t, s.EnableBlobs(t.Context()), ErrNoBlobs)
		wantError(t, s.ReadBlob(t.Context(), BlobID{}, make([]byte, 1), 0), ErrNoBlobs)
	}

	f.inject(offline)
	_, err := BlobStreams(t.Context(), Relay{URL: f.url})
	wantError(t, err, ErrUnavailable)
}

// FuzzBlobPage checks that a list ends and stays ordered, whatever the relay repeats.
func FuzzBlobPage(f *testing.F) {
	f.Add(protocol.Encode(protocol.BlobPage{Blobs: []protocol.BlobInfo{{ID: BlobID{1}}, {ID: BlobID{2}}}, More: true}))
	f.Add(protocol.Encode(protocol.BlobPage{More: true}))
	f.Add(protocol.Encode(protocol.BlobStreams{Names: []string{"a", "b&c"}}))
	var response atomic.Pointer[[]byte]
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write(*response.Load()) }))
	f.Cleanup(server.Close)
	r, err := newRemote(Relay{URL: server.URL}, "notes")
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(r.close)

	f.Fuzz(func(t *testing.T, body []byte) {
		response.Store(&body)
		last := ""
		for b, err := range (&Stream{remote: r}).Blobs(t.Context()) {
			if err == nil && b.ID.String() <= last {
				t.Fatalf("%s follows %s", b.ID, last)
			}
			last = b.ID.String()
		}
	})
}

// A body that stalls or is cut off on the way says nothing against the request.
func TestIncompleteBodyIsTemporary(t *testing.T) {
	f := newFixture(t)
	s := open(t, f.options("secret"))
	f.inject(func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
		conn, err := net.Dial("tcp", strings.TrimPrefix(f.relay.Load().URL, "http://"))
		check(t, err)
		defer conn.Close()

		var request bytes.Buffer
		check(t, r.Write(&request))
		_, err = conn.Write(request.Bytes()[:request.Len()-1])
		check(t, err)
		check(t, conn.(*net.TCPConn).CloseWrite())

		resp, err := http.ReadResponse(bufio.NewReader(conn), r)
		check(t, err)
		defer resp.Body.Close()
		w.WriteHeader(resp.StatusCode)
		_, err = io.Copy(w, resp.Body)
		check(t, err)
	})

	_, putErr := s.PutBlob(t.Context(), make([]byte, 1000))
	appendErr := s.remote.call(t.Context(), http.MethodPost, s.remote.entriesPath(), make([]byte, 1000), nil)
	for _, err := range []error{putErr, appendErr} {
		if !errors.Is(err, ErrUnavailable) || !strings.Contains(err.Error(), "incomplete") {
			t.Errorf("got %v, want an incomplete body as ErrUnavailable", err)
		}
	}

	rows, err := f.relay.Load().Owner().Refusals(t.Context())
	if err != nil || len(rows) < 2 || !refusal.Explain(rows[0]).Routine || !refusal.Explain(rows[1]).Routine {
		t.Errorf("got %+v, %v; want two routine refusals", rows, err)
	}

	invalid := newRefusal(http.StatusBadRequest, protocol.Encode(protocol.Problem{Code: protocol.BadRequest, Message: "invalid batch"}))
	if errors.Is(invalid, ErrUnavailable) {
		t.Errorf("%v counts as temporary", invalid)
	}
}
