package relay_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"hearth/relay/console"
)

// envHoldConns makes the test binary run holdConnections against an address.
const envHoldConns = "HEARTH_TEST_BESIEGE"

const (
	// idleClients complete one request and keep their connection.
	idleClients = 5_000

	// slowClients never finish their headers. Half send a byte per second; the others
	// stall.
	slowClients = 5_000
)

// holdConnections opens the idle and slow connections. It prints "held" when all are open
// and "dropped" when the relay has closed the slow ones. When stdin closes, it checks
// that the idle ones still work.
func holdConnections(address string) error {
	var idle []net.Conn
	for range idleClients {
		c, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		if err := checkHealth(c); err != nil {
			return err
		}
		idle = append(idle, c)
	}
	var slow sync.WaitGroup
	var dropped atomic.Int64
	for i := range slowClients {
		c, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		if _, err := io.WriteString(c, "GET /health HTTP/1.1\r\nHost: local"); err != nil {
			return err
		}
		slow.Go(func() {
			if _, err := io.Copy(io.Discard, c); err == nil || !errors.Is(err, os.ErrDeadlineExceeded) {
				dropped.Add(1)
			}
		})
		if i%2 == 0 {
			go func() {
				for err := error(nil); err == nil; time.Sleep(time.Second) {
					_, err = io.WriteString(c, "l")
				}
			}()
		}
	}
	fmt.Println("held")
	slow.Wait()
	if dropped.Load() == slowClients {
		fmt.Println("rid")
	}
	if _, err := io.Copy(io.Discard, os.Stdin); err != nil {
		return err
	}
	for _, c := range idle {
		if err := checkHealth(c); err != nil {
			return fmt.Errorf("reuse idle connection: %w", err)
		}
	}
	return nil
}

func checkHealth(c net.Conn) error {
	if _, err := io.WriteString(c, "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n"); err != nil {
		return err
	}
	response, err := http.ReadResponse(bufio.NewReaderSize(c, 1024), nil)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("status %d", response.StatusCode)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return errors.Join(err, response.Body.Close())
}

// TestTenThousandConnections holds connections from another process. Other clients must
// be unaffected, unfinished headers must time out, and idle connections must stay open.
func TestTenThousandConnections(t *testing.T) {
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
	var heads testHeads
	if status, err := testRequest(http.DefaultClient, http.MethodGet, n.base+"/v1/wait?watch=notes", nil, &heads); err != nil || len(heads.Heads) != 1 {
		t.Errorf("long poll: status %d, %v, %+v", status, err, heads)
	}
	expectLine("rid")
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
	t.Parallel()
	dir := t.TempDir()
	h := testStart(t, dir)
	const (
		largest = 15 << 20
		batches = 7 // enough to exceed the WAL limit
		limit   = 64<<20 + 2*largest
	)
	write := func() {
		t.Helper()
		if status := h.Append(t, "large", 1, make([]byte, largest)); status != http.StatusOK {
			t.Fatalf("status %d", status)
		}
	}
	write()
	done := make(chan struct{})
	var background sync.WaitGroup
	var readers []net.Conn
	for i := range 4 {
		c, err := net.Dial("tcp", h.URL[len("http://"):])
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
			v, err := h.Console().Verify(t.Context(), console.StreamRef{}, nil)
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
	if err := h.Shutdown(t.Context()); err != nil {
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
	again := testStart(t, alone)
	v, err := again.Console().Verify(t.Context(), console.StreamRef{}, nil)
	if err != nil || !v.Sound() || v.Entries != batches+1 {
		t.Errorf("Verify of the copied file = %+v, %v", v, err)
	}
}
