package client

import (
	"bytes"
	"errors"
	"io"
	"iter"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"hearth/internal/testutil/fasttest"
	"hearth/relay"
	"hearth/relay/relaytest"
)

func init() {
	fasttest.UseCheapKeys()
	fasttest.CopyDatabases()
}

type middleware func(w http.ResponseWriter, r *http.Request, next http.Handler)

// fixture is a replaceable relay behind a proxy that can inject faults.
type fixture struct {
	t     *testing.T
	url   string
	relay atomic.Pointer[relaytest.Server]
	fault atomic.Pointer[middleware]
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t}
	f.wipe()
	proxy := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			target, _ := url.Parse(f.relay.Load().URL)
			r.SetURL(target)
		},
		Transport:    &http.Transport{DisableKeepAlives: true},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// A fast response must not close the request body while the proxy still reads it.
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		if fault := f.fault.Load(); fault != nil {
			(*fault)(w, r, proxy)
		} else {
			proxy.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	f.url = server.URL
	return f
}

func (f *fixture) inject(m middleware) { f.fault.Store(&m) }
func (f *fixture) heal()               { f.fault.Store(nil) }
func (f *fixture) wipe()               { f.relay.Store(relaytest.Start(f.t, f.t.TempDir())) }

func offline(http.ResponseWriter, *http.Request, http.Handler) { panic(http.ErrAbortHandler) }

func loseResponse(_ http.ResponseWriter, r *http.Request, next http.Handler) {
	next.ServeHTTP(httptest.NewRecorder(), r)
	panic(http.ErrAbortHandler)
}

// beforeNextAppend runs do just before the next append reaches the relay.
func (f *fixture) beforeNextAppend(do func()) {
	f.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method == http.MethodPost {
			f.heal()
			do()
		}
		next.ServeHTTP(w, r)
	})
}

// backUp returns a function that restores the relay's current data.
func (f *fixture) backUp() func() {
	file := f.relay.Load().BackUp(f.t)
	return func() {
		dir := f.t.TempDir()
		relaytest.Restore(f.t, relay.Restore{File: file}, dir)
		f.relay.Store(relaytest.Start(f.t, dir))
	}
}

// options returns the options of a new device.
func (f *fixture) options(passphrase string) Options {
	return Options{
		Relay: Relay{URL: f.url}, Stream: "notes", State: filepath.Join(f.t.TempDir(), "state"),
		Passphrase: passphrase, Create: true, KDF: KDF{19 << 10, 2, 1},
	}
}

// withKey returns the options of a new device that has only the key of s.
func (f *fixture) withKey(s *Stream) Options {
	o := f.options("")
	o.Key = s.Key()
	return o
}

func open(t *testing.T, o Options) *Stream {
	t.Helper()
	s, err := Open(t.Context(), o)
	check(t, err)
	t.Cleanup(func() { check(t, s.Close()) })
	return s
}

// tryOpen opens and closes a stream.
func tryOpen(t *testing.T, o Options) error {
	s, err := Open(t.Context(), o)
	if err != nil {
		return err
	}
	return s.Close()
}

func check(t *testing.T, err error) {
	t.Helper()
	wantError(t, err, nil)
}

func wantError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("error = %v, want %v", got, want)
	}
}

func wantMessage(t *testing.T, got error, want string) {
	t.Helper()
	if got == nil || !strings.Contains(got.Error(), want) {
		t.Errorf("error = %v, want one with %q", got, want)
	}
}

func send(t *testing.T, s *Stream, texts ...string) {
	t.Helper()
	var items [][]byte
	for _, text := range texts {
		items = append(items, []byte(text))
	}
	check(t, s.Push(items...))
	check(t, s.Flush(t.Context()))
}

// expect checks that seq yields the items and then ends with wantErr.
func expect(t *testing.T, seq iter.Seq2[Entry, error], wantErr error, want ...string) (entries []Entry) {
	t.Helper()
	var got []string
	var last error
	for e, err := range seq {
		if last = err; err == nil {
			entries, got = append(entries, e), append(got, string(e.Data))
		}
	}
	wantError(t, last, wantErr)
	if !slices.Equal(got, want) {
		t.Fatalf("items = %.20q, want %.20q", got, want)
	}
	return entries
}

// receive pulls and acknowledges the given items.
func receive(t *testing.T, s *Stream, want ...string) []Entry {
	t.Helper()
	entries := expect(t, s.Pull(t.Context()), nil, want...)
	if len(entries) > 0 {
		check(t, s.Ack(entries[len(entries)-1].Cursor))
	}
	return entries
}

func wantQueued(t *testing.T, s *Stream, want int) {
	t.Helper()
	if got, size, err := s.Queued(); got != want || (size > 0) != (want > 0) || err != nil {
		t.Fatalf("Queued = %d, %d, %v; want %d items", got, size, err, want)
	}
}
