package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"hearth/relay/protocol"
)

// fixedEntry is the entry size of the canned pages. It matches the fixtures.
const fixedEntry = smallEntry

// ceilingServer returns canned responses without parsing or storing requests.
type ceilingServer struct {
	written []byte
	heads   []byte

	mu       sync.Mutex
	pages    map[string][]byte // by limit parameter
	woken    bool              // appended is closed
	appended chan struct{}     // closed by the first write after a page is read
}

// serveCeiling serves on address until ctx is done.
func serveCeiling(ctx context.Context, address string) error {
	s := &ceilingServer{
		written:  protocol.Encode(protocol.Written{Epoch: 1, First: 1, Last: 1}),
		heads:    protocol.Encode(protocol.Heads{Heads: []protocol.Head{{Stream: "bench", ID: new(protocol.Identity), Head: 1}}}),
		pages:    make(map[string][]byte),
		appended: make(chan struct{}),
	}
	server := &http.Server{Addr: address, Handler: s} //nolint:gosec // timeouts add overhead, and the benchmark is the only client
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// ServeHTTP implements [http.Handler].
func (s *ceilingServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var resp []byte
	switch {
	case r.Method == http.MethodPost:
		_, _ = io.Copy(io.Discard, r.Body) // the client reports its own errors
		s.wake()
		resp = s.written
	case r.URL.Path == "/health":
	case r.URL.Path == "/v1/wait":
		s.wait(r.Context().Done())
		resp = s.heads
	default:
		_, limit, _ := strings.Cut(r.URL.RawQuery, "limit=")
		resp = s.page(limit)
	}
	header := w.Header()
	header.Set("Content-Type", protocol.MediaType)
	header.Set("Content-Length", strconv.Itoa(len(resp)))
	_, _ = w.Write(resp)
}

// wait blocks until there is a write after the last page read, or the client disconnects.
// On a loaded machine, that write can arrive before the long poll.
func (s *ceilingServer) wait(done <-chan struct{}) {
	s.mu.Lock()
	appended := s.appended
	s.mu.Unlock()
	select {
	case <-appended:
	case <-done:
	}
}

// wake completes all long polls.
func (s *ceilingServer) wake() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.woken {
		s.woken = true
		close(s.appended)
	}
}

// page returns the first limit entries of a stream with a valid chain.
func (s *ceilingServer) page(limit string) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.woken {
		s.woken, s.appended = false, make(chan struct{})
	}
	if page := s.pages[limit]; page != nil {
		return page
	}
	entries, _ := strconv.Atoi(limit) // the client detects an empty page
	var stream protocol.Identity
	chain := protocol.NewChain(0, protocol.Genesis(stream))
	data := bytes.Repeat([]byte{'S', 1}, fixedEntry/2)
	page := protocol.AppendPage(nil, stream, 1, uint64(entries), entries)
	for range entries {
		link := chain.Next(1, data)
		page = protocol.Entry{
			Seq: chain.Seq(), Epoch: 1, Link: link, Data: data, EndsBatch: chain.Seq()%batchEntries == 0,
		}.Append(page)
	}
	s.pages[limit] = page
	return page
}
