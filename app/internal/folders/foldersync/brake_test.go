package foldersync

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/folders/flowcontrol"
	"hearth/internal/base/wake"
)

// brake holds a computer's transfers before their work and after it, until a test lets one go on.
type brake struct {
	mu      sync.Mutex
	off     chan struct{} // closed while nothing is held
	started map[context.Context]bool

	start, worked, end chan struct{}
}

// newBrake gives c a brake, which is off.
func (c *machine) newBrake() {
	c.brake = &brake{
		off: make(chan struct{}), started: make(map[context.Context]bool),
		start: make(chan struct{}), worked: make(chan struct{}, 1), end: make(chan struct{}),
	}
	c.brake.release()
	c.reopen()
}

func (b *brake) delay(ctx context.Context) {
	b.mu.Lock()
	off, next := b.off, b.start
	if b.started[ctx] {
		next = b.end
		wake.Signal(b.worked)
	}
	b.started[ctx] = true
	b.mu.Unlock()

	select {
	case <-next:
	case <-off:
	case <-ctx.Done():
	}
}

func (b *brake) engage() {
	b.mu.Lock()
	defer b.mu.Unlock()
	select {
	case <-b.off:
		b.off = make(chan struct{})
	default:
	}
}

// release lets all transfers run. b may be nil.
func (b *brake) release() {
	if b == nil {
		return
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	select {
	case <-b.off:
	default:
		close(b.off)
	}
}

// work lets a held transfer move its content, if there is one.
func (b *brake) work() {
	select {
	case <-b.worked:
	default:
	}

	select {
	case b.start <- struct{}{}:
		b.awaitWork()
	default:
	}
}

// awaitWork waits until a transfer has worked. If that takes long, it lets others end, because a
// follower waits for a leader that has uploaded the same content.
func (b *brake) awaitWork() {
	for {
		select {
		case <-b.worked:
			return
		case <-time.After(500 * time.Millisecond):
		}

		wake.Signal(b.end)
	}
}

// endTransfer lets a transfer that has moved its content end, if there is one.
func (c *machine) endTransfer() {
	select {
	case <-c.transfers.ended:
	default:
	}

	select {
	case c.brake.end <- struct{}{}:
		<-c.transfers.ended
	default:
	}
}

// pass runs one pass as [Folder.Run] does, which leaves transfers running. It scans the given
// paths.
func (c *machine) pass(dirty ...string) Status {
	c.t.Helper()
	set := make(map[string]bool)
	for _, name := range dirty {
		set[name] = true
	}

	c.queue.running = true
	defer func() { c.queue.running = false }()
	check(c.t, c.sync(c.t.Context(), set, func(string) {}))
	return c.status
}

// narrow gives c a connection whose windows hold one or two chunks, as on a slow network.
func (c *machine) narrow() {
	connections.Store(c.relay.URL, flowcontrol.NewConnection(flowcontrol.Limits{Memory: connectionMemory, Least: 1 << 20, Up: 1 << 20, Down: 1 << 20}))
}

// stall describes the large requests of a computer, which hang once some have passed.
type stall struct {
	passing, hanging, canceled atomic.Int64
	resume                     func()
}

func (c *machine) stallAfter(requests int64) *stall {
	c.narrow()
	resumed := make(chan struct{})
	s := &stall{resume: sync.OnceFunc(func() { close(resumed) })}
	s.passing.Store(requests)
	c.t.Cleanup(s.resume)

	c.intercept(func(_ http.ResponseWriter, req *http.Request) bool {
		var first, last int64
		fmt.Sscanf(req.Header.Get("Range"), "bytes=%d-%d", &first, &last)
		if max(req.ContentLength, last-first) < minChunk2 || s.passing.Add(-1) >= 0 {
			return false
		}

		body, _ := io.ReadAll(req.Body) // only then does the server notice a closed connection
		req.Body = io.NopCloser(bytes.NewReader(body))
		s.hanging.Add(1)
		defer s.hanging.Add(-1)
		select {
		case <-resumed:
			return false
		case <-req.Context().Done():
			s.canceled.Add(1)
			return true
		}
	})
	return s
}

// stallAfterChunks is like stallAfter, with one request at a time, so that the first chunks pass.
func (c *machine) stallAfterChunks(chunks int64) *stall {
	s := c.stallAfter(chunks)
	connections.Store(c.relay.URL, flowcontrol.NewConnection(flowcontrol.Limits{Memory: connectionMemory, Least: minChunk2, Up: minChunk2, Down: minChunk2}))
	return s
}

func (s *stall) await(t *testing.T) {
	t.Helper()
	apptest.Eventually(t, "a request hangs", func() bool { return s.hanging.Load() > 0 && s.passing.Load() < 0 })
}

// write writes files that seem to have been complete for a while.
func (c *machine) write(changes files) {
	c.t.Helper()
	for name, content := range changes {
		temp := filepath.Join(c.o.Data, "written")
		check(c.t, os.WriteFile(temp, []byte(content), 0o644))
		check(c.t, os.Chtimes(temp, time.Time{}, time.Now().Add(-time.Hour)))
		check(c.t, os.MkdirAll(filepath.Dir(c.path(name)), 0o755))
		check(c.t, os.Rename(temp, c.path(name)))
	}
}

func (c *machine) await(want files) {
	c.t.Helper()
	apptest.Eventually(c.t, "the files arrive", func() bool { return maps.Equal(userFiles(c), want) })
}
