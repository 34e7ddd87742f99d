package faulttest_test

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/relaytest"
)

// TestTenThousandConnections holds connections from another process. Other clients must
// be unaffected, unfinished headers must time out, and idle connections must stay open.
func TestTenThousandConnections(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	p := startProcess(t, t.TempDir())
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	child := exec.CommandContext(t.Context(), self)
	child.Env = append(os.Environ(), envHoldConns+"="+p.address)
	child.Stderr = os.Stderr
	in, err := child.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := child.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	output := bufio.NewReader(out)
	expectLine := func(want string) {
		t.Helper()
		if line, err := output.ReadString('\n'); strings.TrimSpace(line) != want {
			t.Fatalf("child printed %q, %v; want %q", line, err, want)
		}
	}
	expectLine("held")
	n := &notesClient{t: t, base: "http://" + p.address}
	for range 20 {
		n.write("")
	}
	n.check()
	var heads relaytest.Heads
	if status, err := relaytest.Request(http.DefaultClient, http.MethodGet, n.base+"/v1/wait?watch=notes", nil, &heads); err != nil || len(heads.Heads) != 1 {
		t.Errorf("long poll: status %d, %v, %+v", status, err, heads)
	}
	expectLine("dropped")
	n.write("")
	memory, err := peakMemory(p.cmd.Process.Pid)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("peak memory: %.0f MiB", memory)
	if err := in.Close(); err != nil {
		t.Fatal(err)
	}
	if err := child.Wait(); err != nil {
		t.Error(err)
	}
	n.check()
}

// The WAL stays bounded despite slow readers and continuous verification. After shutdown,
// the database file alone holds all data.
func TestWALIsBoundedWithSlowReaders(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	const (
		largest = 15 << 20
		batches = 7 // enough to exceed the WAL limit
		limit   = 64<<20 + 2*largest
	)
	write := func() {
		t.Helper()
		if status := srv.Append(t, "large", 1, make([]byte, largest)); status != http.StatusOK {
			t.Fatalf("status %d", status)
		}
	}
	write()
	done := make(chan struct{})
	var background sync.WaitGroup
	var readers []net.Conn
	for i := range 4 {
		c, err := net.Dial("tcp", srv.URL[len("http://"):])
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		readers = append(readers, c)
		if _, err := io.WriteString(c, "GET /v1/streams/large/entries HTTP/1.1\r\nHost: localhost\r\n\r\n"); err != nil {
			t.Fatal(err)
		}
		if i%2 == 0 {
			continue // this client never reads
		}
		background.Go(func() {
			for piece := make([]byte, 4<<10); ; {
				if _, err := c.Read(piece); err != nil {
					return
				}
				time.Sleep(10 * time.Millisecond)
			}
		})
	}
	checks := 0
	background.Go(func() {
		for ; ; checks++ {
			v, err := srv.Owner().Verify(t.Context(), admin.StreamRef{}, nil)
			if err != nil || !v.Sound() {
				t.Errorf("Verify = %+v, %v", v, err)
			}
			select {
			case <-done:
				return
			case <-time.After(250 * time.Millisecond): // lets writes progress in slow builds
			}
		}
	})
	for range batches {
		write()
		wal, err := os.Stat(filepath.Join(dir, "hearth.db-wal"))
		if err != nil {
			t.Fatal(err)
		}
		if wal.Size() > limit {
			t.Errorf("WAL grew to %d bytes", wal.Size())
		}
	}
	close(done)
	for _, c := range readers {
		_ = c.Close() // may already be closing
	}
	background.Wait()
	t.Logf("%d verifications", checks)
	if err := srv.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}

	alone := t.TempDir()
	data, err := os.ReadFile(filepath.Join(dir, "hearth.db"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(alone, "hearth.db"), data, 0o600); err != nil {
		t.Fatal(err)
	}
	again := relaytest.Start(t, alone)
	v, err := again.Owner().Verify(t.Context(), admin.StreamRef{}, nil)
	if err != nil || !v.Sound() || v.Entries != batches+1 {
		t.Errorf("Verify of the copied file = %+v, %v", v, err)
	}
}
