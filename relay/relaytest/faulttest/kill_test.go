//go:build unix

package faulttest_test

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	mathrand "math/rand/v2"
	"net/http"
	"os"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/base/wake"
	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
)

const (
	// envKills overrides defaultKills.
	envKills = "HEARTH_KILLS"

	// defaultKills is enough to hit every phase of a commit within a minute.
	defaultKills = 50

	// killWriters write concurrently, so that commits hold several batches.
	killWriters = 8
)

var killStreams = []string{"calendar", "notes", "photos-index"}

// digest stands in for an entry, since a soak test sends too much to keep in memory.
type digest = [sha256.Size]byte

// sentBatch is a batch that was sent to the relay.
type sentBatch struct {
	stream  string
	entries []digest
	first   uint64 // acknowledged position; 0 if unacknowledged
	found   uint64 // observed position; 0 if not yet read
}

// oracle tracks sent and acknowledged batches.
type oracle struct {
	mu   sync.Mutex
	sent map[digest]*sentBatch // keyed by the first entry, which is unique

	readers []*relaytest.Follower // one per stream, at the last checked position
}

func newOracle() *oracle {
	o := &oracle{sent: make(map[digest]*sentBatch)}
	o.rewind()
	return o
}

// rewind makes the next check read from the start.
func (o *oracle) rewind() {
	o.readers = nil
	for _, stream := range killStreams {
		o.readers = append(o.readers, &relaytest.Follower{Stream: stream})
	}
	for _, b := range o.sent {
		b.found = 0
	}
}

// write sends a random batch and records the result.
func (o *oracle) write(c *http.Client, base string) error {
	b := &sentBatch{stream: killStreams[mathrand.IntN(len(killStreams))]}
	var entries [][]byte
	for range 1 + mathrand.IntN(6) {
		entry := make([]byte, 16+mathrand.IntN(2000))
		rand.Read(entry)
		entries = append(entries, entry)
		b.entries = append(b.entries, sha256.Sum256(entry))
	}
	body, err := cbor.Marshal(relaytest.Batch{Epoch: 1, Entries: entries})
	if err != nil {
		return err
	}
	o.mu.Lock()
	o.sent[b.entries[0]] = b
	o.mu.Unlock()
	var written relaytest.Written
	status, err := relaytest.Request(c, http.MethodPost, base+"/v1/streams/"+b.stream+"/entries", body, &written)
	if err != nil {
		return err
	}
	if status != http.StatusOK || written.Last-written.First+1 != uint64(len(b.entries)) {
		return fmt.Errorf("status %d, written %+v", status, written)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	b.first = written.First
	return nil
}

// acknowledged returns the number of acknowledged batches.
func (o *oracle) acknowledged() (n int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, b := range o.sent {
		if b.first > 0 {
			n++
		}
	}
	return n
}

// check reads the entries added since the last check. Every batch must be complete or
// absent, and acknowledged batches must be at their positions.
func (o *oracle) check(t *testing.T, c *http.Client, base string) {
	t.Helper()
	for _, r := range o.readers {
		first := r.Seq + 1
		for entries := r.CatchUp(t, c, base); len(entries) > 0; {
			b := o.sent[sha256.Sum256(entries[0].Data)]
			if b == nil || b.stream != r.Stream || len(b.entries) > len(entries) {
				t.Fatalf("%s: entry %d does not start a batch sent to this stream", r.Stream, first)
			}
			for i, want := range b.entries {
				if e := entries[i]; sha256.Sum256(e.Data) != want || e.EndsBatch != (i == len(b.entries)-1) {
					t.Fatalf("%s: partial batch at %d", r.Stream, e.Seq)
				}
			}
			if b.found != 0 {
				t.Fatalf("%s: duplicate batch at %d and %d", r.Stream, b.found, first)
			}
			b.found = first
			first += uint64(len(b.entries))
			entries = entries[len(b.entries):]
		}
	}
	for _, b := range o.sent {
		if b.first > 0 && b.found != b.first {
			t.Fatalf("batch acknowledged at %d of %s is at %d", b.first, b.stream, b.found)
		}
	}
}

// killCount returns how often to kill the relay.
func killCount(t *testing.T) int {
	text, given := os.LookupEnv(envKills)
	if !given {
		if needtest.Short(t) {
			return 3
		}
		return defaultKills
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("%s = %q, want a positive number", envKills, text)
	}
	return n
}

// TestKill repeatedly kills a relay under write load. Acknowledged batches must survive
// at their positions, no batch may be partial, and cursors must stay valid. The same
// holds for blobs. Finally it rereads all streams and blobs.
func TestKill(t *testing.T) {
	kills := killCount(t)
	dir := t.TempDir()
	o := newOracle()
	blobs := &blobOracle{dir: dir, sent: make(map[protocol.BlobID]bool)}
	for range kills {
		p := startProcess(t, dir)
		transport := &http.Transport{MaxIdleConnsPerHost: killWriters}
		c := &http.Client{Transport: transport}
		base := "http://" + p.address
		o.check(t, c, base)
		blobs.check(t, c, base, false)
		first := make(chan struct{}, killWriters)
		var writers sync.WaitGroup
		for range killBlobWriters {
			writers.Go(func() {
				for range killBlobsPerRound {
					if blobs.put(c, base) != nil {
						return
					}
				}
			})
		}
		for range killWriters {
			writers.Go(func() {
				for o.write(c, base) == nil { // until the relay is killed
					wake.Signal(first)
				}
				wake.Signal(first) // avoids a hang if every write fails
			})
		}
		<-first
		var moment [2]byte
		rand.Read(moment[:])
		time.Sleep(time.Duration(binary.BigEndian.Uint16(moment[:])) * time.Microsecond) // up to 65 ms
		p.kill()
		writers.Wait()
		transport.CloseIdleConnections()
	}
	p := startProcess(t, dir)
	transport := &http.Transport{}
	defer transport.CloseIdleConnections()
	o.rewind()
	o.check(t, &http.Client{Transport: transport}, "http://"+p.address)
	blobs.check(t, &http.Client{Transport: transport}, "http://"+p.address, true)
	acknowledged := o.acknowledged()
	if acknowledged < kills {
		t.Fatalf("only %d batches were acknowledged in %d rounds", acknowledged, kills)
	}
	t.Logf("%d kills, %d batches sent, %d acknowledged", kills, len(o.sent), acknowledged)
}
