//go:build unix

package faulttest_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/testutil/needtest"
	"hearth/relay/relaytest"
)

const (
	// totalPolls is the number of concurrent long polls.
	totalPolls = 10_000

	// remainingPolls are still open at shutdown. The relay must answer them within the
	// drain timeout, even under the race detector on a busy machine.
	remainingPolls = 500
)

// TestTenThousandWaits holds long polls on separate streams. A write wakes only its own
// poll, disconnected polls are released, and shutdown answers the rest with no heads.
func TestTenThousandWaits(t *testing.T) {
	needtest.Long(t, "slow")
	p := startProcess(t, t.TempDir())
	conns := make([]net.Conn, totalPolls)
	defer func() {
		for _, c := range conns {
			if c != nil {
				_ = c.Close()
			}
		}
	}()
	for i := range conns {
		c, err := net.Dial("tcp", p.address)
		if err != nil {
			t.Fatalf("client %d: %v", i, err)
		}
		conns[i] = c
		if _, err := fmt.Fprintf(c, "GET /v1/wait?watch=stream-%d&timeout=60 HTTP/1.1\r\nHost: localhost\r\n\r\n", i); err != nil {
			t.Fatal(err)
		}
	}
	transport := &http.Transport{}
	defer transport.CloseIdleConnections()
	c := &http.Client{Transport: transport}
	gauge := func(name string) (n float64) {
		response, err := c.Get("http://" + p.address + "/metrics")
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		for lines := bufio.NewScanner(response.Body); lines.Scan(); {
			if _, err := fmt.Sscanf(lines.Text(), name+" %g", &n); err == nil {
				return n
			}
		}
		t.Fatalf("no metric %s", name)
		return 0
	}
	waiting := func() float64 { return gauge("hearth_waiting") }
	until := func(n float64) {
		for waiting() != n {
			time.Sleep(50 * time.Millisecond) // bounded by the test timeout
		}
	}
	until(totalPolls)

	const target = 123
	body, err := cbor.Marshal(relaytest.Batch{Epoch: 1, Entries: [][]byte{{}}})
	if err != nil {
		t.Fatal(err)
	}
	var written relaytest.Written
	if status, err := relaytest.Request(c, http.MethodPost, fmt.Sprintf("http://%s/v1/streams/stream-%d/entries", p.address, target), body, &written); err != nil || status != http.StatusOK {
		t.Fatalf("status %d, %v", status, err)
	}
	if heads := readHeads(t, conns[target]); len(heads.Heads) != 1 || heads.Heads[0].Head != 1 {
		t.Fatalf("woken long poll = %+v, want head 1", heads)
	}
	if n := waiting(); n != totalPolls-1 {
		t.Fatalf("%v long polls remain after waking one", n)
	}

	for _, conn := range conns[remainingPolls:] {
		_ = conn.Close()
	}
	until(remainingPolls - 1)

	// A released poll still has to close its connection, and that work would use up the drain
	// timeout. An open poll has two goroutines.
	for gauge("go_goroutines") > 3*remainingPolls {
		time.Sleep(50 * time.Millisecond)
	}
	if err := p.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	var readers sync.WaitGroup
	for i, conn := range conns[:remainingPolls] {
		if i != target {
			readers.Go(func() {
				if heads := readHeads(t, conn); len(heads.Heads) != 0 {
					t.Errorf("client %d got %+v at shutdown, want no heads", i, heads)
				}
			})
		}
	}
	readers.Wait()
	if err := p.cmd.Wait(); err != nil {
		t.Errorf("relay exited with %v", err)
	}
}

// readHeads reads a long poll response.
func readHeads(t *testing.T, c net.Conn) (heads relaytest.Heads) {
	response, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		t.Error(err)
		return heads
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil {
		err = cbor.Unmarshal(body, &heads)
	}
	if err != nil || response.StatusCode != http.StatusOK {
		t.Errorf("status %d, %v", response.StatusCode, err)
	}
	return heads
}
