package faulttest_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"hearth/relay/protocol"
	"hearth/relay/relaytest"
)

const (
	// floodClients concurrently send bodies of the maximum size.
	floodClients = 64

	// floodWriters append small batches during the flood.
	floodWriters = 4
)

// floods holds maximum-size bodies that each stress a different part of the relay.
var floods = map[string]func() protocol.Entries{
	"one entry": func() protocol.Entries {
		return protocol.NewEntries(make([]byte, protocol.MaxBody-64))
	},
	"entries of 1 KiB": func() protocol.Entries {
		return protocol.NewEntries(slices.Repeat([][]byte{make([]byte, 1<<10)}, 16_000)...)
	},
	"empty entries": func() protocol.Entries {
		return protocol.NewEntries(make([][]byte, protocol.MaxBody-64)...)
	},
}

// BenchmarkFlood measures small-write latency, peak memory and busy refusals during a
// flood of maximum-size bodies. clients=0 is the baseline.
func BenchmarkFlood(b *testing.B) {
	for name, entries := range floods {
		batch := protocol.Batch{Epoch: 1, Entries: entries()}
		for _, clients := range []int{0, 6, floodClients} {
			b.Run(fmt.Sprintf("of=%s/clients=%d", name, clients), func(b *testing.B) {
				for b.Loop() {
					flood(b, batch, clients)
				}
			})
		}
	}
}

func flood(b *testing.B, batch protocol.Batch, clients int) {
	p := startProcess(b, b.TempDir())
	defer p.kill()
	done := make(chan struct{})
	var small, large sync.WaitGroup
	took := make([][]time.Duration, floodWriters)
	for i := range floodWriters {
		c := relaytest.Dial(b, p.address)
		request := relaytest.AppendRequest(fmt.Sprintf("small-%d", i), protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(make([]byte, 256))})
		small.Go(func() {
			for {
				start := time.Now()
				if status, err := c.Do(request); err != nil || status != http.StatusOK {
					b.Errorf("small batch: status %d, %v", status, err)
					return
				}
				took[i] = append(took[i], time.Since(start))
				select {
				case <-done:
					return
				default:
				}
			}
		})
	}
	begin := time.Now()
	statuses := make([]int, clients)
	body := batch.Append(nil)
	for i := range clients {
		c := relaytest.Dial(b, p.address)
		large.Go(func() {
			// A refusal can arrive before the body is sent, so write and read
			// concurrently.
			go func() {
				head := fmt.Appendf(nil, "POST /v1/streams/large-%d/entries HTTP/1.1\r\nHost: localhost\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n",
					i, protocol.MediaType, len(body))
				if _, err := c.Conn.Write(head); err == nil {
					_, _ = c.Conn.Write(body)
				}
			}()
			var err error
			if statuses[i], err = c.Do(nil); err != nil {
				b.Error(err)
			}
		})
	}
	large.Wait()
	if clients == 0 {
		time.Sleep(3 * time.Second)
	}
	elapsed := time.Since(begin)
	close(done)
	small.Wait()
	all := slices.Sorted(slices.Values(slices.Concat(took...)))
	taken := 0
	for _, status := range statuses {
		if status == http.StatusOK {
			taken++
		} else if status != http.StatusServiceUnavailable {
			b.Errorf("large batch: status %d", status)
		}
	}
	for name, part := range map[string]float64{"p50-ms": 0.5, "p99-ms": 0.99, "worst-ms": 1} {
		at := min(int(part*float64(len(all))), len(all)-1)
		b.ReportMetric(float64(all[at].Microseconds())/1e3, name)
	}
	b.ReportMetric(float64(len(all))/elapsed.Seconds(), "small/s")
	b.ReportMetric(float64(taken*len(body))/(1<<20)/elapsed.Seconds(), "MiB/s")
	b.ReportMetric(float64(clients-taken), "busy")
	memory, err := peakMemory(p.cmd.Process.Pid)
	if err != nil {
		b.Error(err)
	}
	b.ReportMetric(memory, "MiB-peak")
}

// peakMemory returns the peak resident memory of a process in MiB.
func peakMemory(pid int) (mib float64, err error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	for line := range bytes.Lines(status) {
		if _, err := fmt.Sscanf(string(line), "VmHWM: %g kB", &mib); err == nil {
			return mib / 1024, nil
		}
	}
	return 0, errors.New("process status has no VmHWM")
}
