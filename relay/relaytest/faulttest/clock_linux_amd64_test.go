package faulttest_test

import (
	"bufio"
	"bytes"
	"debug/elf"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/testutil/needtest"
	"hearth/relay/relaytest"
)

// clockCode replaces clock_gettime. It makes the system call and adds an offset in
// seconds, stored after the code, to the wall clock. The arguments are in edi and rsi.
var clockCode = []byte{
	0xb8, 228, 0, 0, 0, // mov eax, clock_gettime
	0x0f, 0x05, // syscall
	0x85, 0xff, // test edi, edi: 0 is CLOCK_REALTIME
	0x75, 0x0a, // jnz to the end
	0x48, 0x8b, 0x0d, 6, 0, 0, 0, // mov rcx, offset
	0x48, 0x01, 0x0e, // add [rsi], rcx
	0xc3,       // ret
	0xcc, 0xcc, // padding to align the offset
	0, 0, 0, 0, 0, 0, 0, 0,
}

// clock controls the wall clock of a child process.
type clock struct {
	t          *testing.T
	memory     *os.File
	offsetAddr int64 // address of the offset
}

// patchClock installs clockCode in the vDSO of a child process.
func patchClock(t *testing.T, p *process) *clock {
	t.Helper()
	proc := fmt.Sprintf("/proc/%d", p.cmd.Process.Pid)
	maps, err := os.ReadFile(filepath.Join(proc, "maps"))
	if err != nil {
		t.Fatal(err)
	}
	var from, to int64
	for line := range strings.Lines(string(maps)) {
		if strings.HasSuffix(line, "[vdso]\n") {
			if _, err := fmt.Sscanf(line, "%x-%x", &from, &to); err != nil {
				t.Fatal(err)
			}
		}
	}
	memory, err := os.OpenFile(filepath.Join(proc, "mem"), os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = memory.Close() })
	page := make([]byte, to-from)
	if _, err := memory.ReadAt(page, from); err != nil {
		t.Fatal(err)
	}
	library, err := elf.NewFile(bytes.NewReader(page))
	if err != nil {
		t.Fatal(err)
	}
	symbols, err := library.DynamicSymbols()
	if err != nil {
		t.Fatal(err)
	}
	c := &clock{t: t, memory: memory}
	for _, s := range symbols {
		if s.Name != "__vdso_clock_gettime" {
			continue
		}
		at := from + int64(s.Value)
		pause(t, p, from, to)
		if _, err := memory.WriteAt(clockCode, at); err != nil {
			t.Fatal(err)
		}
		if err := p.cmd.Process.Signal(syscall.SIGCONT); err != nil {
			t.Fatal(err)
		}
		c.offsetAddr = at + int64(len(clockCode)) - 8
		return c
	}
	t.Fatal("the vDSO has no clock_gettime")
	return nil
}

// pause stops a process while none of its threads executes in an address range.
func pause(t *testing.T, p *process, from, to int64) {
	t.Helper()
	for {
		if err := p.cmd.Process.Signal(syscall.SIGSTOP); err != nil {
			t.Fatal(err)
		}
		if isOutside(t, p, from, to) {
			return
		}
		if err := p.cmd.Process.Signal(syscall.SIGCONT); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Millisecond) // bounded by the test timeout
	}
}

// isOutside reports whether all threads are stopped outside an address range.
func isOutside(t *testing.T, p *process, from, to int64) bool {
	t.Helper()
	threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/syscall", p.cmd.Process.Pid))
	if err != nil {
		t.Fatal(err)
	}
	for _, thread := range threads {
		state, err := os.ReadFile(thread)
		if err != nil {
			return false
		}
		fields := strings.Fields(string(state)) // the last field is the program counter
		var at int64
		if _, err := fmt.Sscanf(fields[len(fields)-1], "0x%x", &at); err != nil || at >= from && at < to {
			return false
		}
	}
	return len(threads) > 0
}

// set sets the clock's offset from real time.
func (c *clock) set(offset time.Duration) {
	c.t.Helper()
	if _, err := c.memory.WriteAt(binary.LittleEndian.AppendUint64(nil, uint64(int64(offset/time.Second))), c.offsetAddr); err != nil {
		c.t.Fatal(err)
	}
}

// TestClockSteps steps a running relay's clock forward and back. Batches stay ordered,
// long polls keep their timeout and active requests complete.
func TestClockSteps(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	p := startProcess(t, t.TempDir())
	c := patchClock(t, p)
	n := &notesClient{t: t, base: "http://" + p.address}
	n.write("")
	body, err := cbor.Marshal(relaytest.Batch{Epoch: 1, Entries: [][]byte{[]byte("begun before")}})
	if err != nil {
		t.Fatal(err)
	}
	// The earliest step reaches 1970, the lower limit of system clocks.
	const day, year = 24 * time.Hour, 365 * 24 * time.Hour
	for _, step := range []time.Duration{time.Hour, -day, 100 * year, -40 * year, -56 * year, 0} {
		half, err := net.Dial("tcp", p.address)
		if err != nil {
			t.Fatal(err)
		}
		defer half.Close()
		if _, err := fmt.Fprintf(half, "POST /v1/streams/slow/entries HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/cbor\r\nContent-Length: %d\r\n\r\n", len(body)); err != nil {
			t.Fatal(err)
		}
		waited := make(chan error, 1)
		go func() { waited <- pollUntilTimeout(n.base) }()

		c.set(step)
		if date := dateOf(t, n.base); date.Sub(time.Now().Add(step)).Abs() > time.Hour/2 {
			t.Fatalf("offset %v had no effect: relay time is %v", step, date)
		}
		n.write("")
		n.check()
		var heads relaytest.Heads
		if status, err := relaytest.Request(http.DefaultClient, http.MethodGet, n.base+"/v1/wait?watch=notes", nil, &heads); err != nil || len(heads.Heads) != 1 {
			t.Errorf("long poll on existing entries: status %d, %v", status, err)
		}
		if _, err := half.Write(body); err != nil {
			t.Fatal(err)
		}
		answer, err := http.ReadResponse(bufio.NewReader(half), nil)
		if err != nil || answer.StatusCode != http.StatusOK {
			t.Fatalf("append across the step to %v: %+v, %v", step, answer, err)
		}
		if _, err := io.Copy(io.Discard, answer.Body); err != nil {
			t.Error(err)
		}
		if err := answer.Body.Close(); err != nil {
			t.Error(err)
		}
		if err := <-waited; err != nil {
			t.Errorf("long poll across the step to %v: %v", step, err)
		}
	}
	c.set(10 * year)
	n.write("")
	p.kill()
	p = startProcess(t, p.dir) // back to real time, ten years earlier
	n.base = "http://" + p.address
	n.check()
	n.write("")
	n.check()
}

// pollUntilTimeout checks that a long poll on an idle stream lasts its full timeout.
func pollUntilTimeout(base string) error {
	const seconds = 1
	begin := time.Now()
	var heads relaytest.Heads
	status, err := relaytest.Request(http.DefaultClient, http.MethodGet, fmt.Sprintf("%s/v1/wait?watch=none&timeout=%d", base, seconds), nil, &heads)
	if took := time.Since(begin); err != nil || status != http.StatusOK || len(heads.Heads) != 0 || took < seconds*time.Second {
		return fmt.Errorf("status %d after %v, %+v, %w", status, took, heads, err)
	}
	return nil
}

// dateOf returns the time in a relay's Date header.
func dateOf(t *testing.T, base string) time.Time {
	t.Helper()
	response, err := http.Get(base + "/health")
	if err != nil {
		t.Fatal(err)
	}
	if err := response.Body.Close(); err != nil {
		t.Error(err)
	}
	date, err := http.ParseTime(response.Header.Get("Date"))
	if err != nil {
		t.Fatal(err)
	}
	return date
}
