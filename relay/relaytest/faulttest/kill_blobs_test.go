//go:build unix

package faulttest_test

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
)

const (
	killBlobWriters = 2

	// killBlobsPerRound limits each writer, so that a soak test needs at most 2 GB.
	killBlobsPerRound = 16
)

// blobOracle tracks the blobs that TestKill has sent.
type blobOracle struct {
	dir  string
	path string // of the stream's blobs

	mu   sync.Mutex
	sent map[protocol.BlobID]bool // true if acknowledged
	read map[protocol.BlobID]bool
}

// put sends a random blob and records the result.
func (o *blobOracle) put(c *http.Client, base string) error {
	data := make([]byte, 16+mathrand.IntN(1<<mathrand.IntN(20)))
	rand.Read(data)
	id := protocol.BlobID(sha256.Sum256(data))

	status, err := relaytest.Request(c, http.MethodPut, base+o.path+"/"+id.String(), data, new(protocol.BlobInfo))
	o.mu.Lock()
	defer o.mu.Unlock()
	o.sent[id] = status == http.StatusOK
	return err
}

// check requires that every acknowledged blob is listed, that every listed blob is complete,
// and that no temporary file remains. Unless it is the final check, it reads only new blobs.
func (o *blobOracle) check(t *testing.T, c *http.Client, base string, final bool) {
	t.Helper()
	if o.path == "" {
		var w relaytest.Written
		batch := protocol.Batch{Entries: protocol.NewEntries([]byte("x"))}.Append(nil)
		if status, err := relaytest.Request(c, http.MethodPost, base+"/v1/streams/folder/entries", batch, &w); status != http.StatusOK || err != nil {
			t.Fatalf("creating the stream: status %d, %v", status, err)
		}
		o.path = fmt.Sprintf("/blobs/v1/streams/folder/%x", w.Stream)
	}
	if left, _ := os.ReadDir(filepath.Join(o.dir, "blobs", "tmp")); len(left) > 0 {
		t.Fatalf("temporary files remain: %v", left)
	}

	listed := make(map[protocol.BlobID]bool)
	for after, more := "", true; more; {
		var page protocol.BlobPage
		if status, err := relaytest.Request(c, http.MethodGet, base+o.path+"?after="+after, nil, &page); status != http.StatusOK || err != nil {
			t.Fatalf("listing blobs: status %d, %v", status, err)
		}
		for _, b := range page.Blobs {
			listed[b.ID] = true
			after = b.ID.String()
			if final || !o.read[b.ID] {
				checkBlob(t, c, base+o.path, b)
			}
		}
		more = page.More
	}
	o.read = listed

	for id, acknowledged := range o.sent {
		if acknowledged && !listed[id] {
			t.Fatalf("the acknowledged blob %s is lost", id)
		}
	}
	if final {
		t.Logf("%d blobs sent, %d stored", len(o.sent), len(listed))
		if len(listed) == 0 && !needtest.Short(t) {
			t.Error("no blob was stored")
		}
	}
}

func checkBlob(t *testing.T, c *http.Client, url string, b protocol.BlobInfo) {
	t.Helper()
	resp, err := c.Get(url + "/" + b.ID.String())
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	if err != nil || sha256.Sum256(data) != b.ID || int64(len(data)) != b.Size {
		t.Fatalf("blob %s: status %d, %d of %d bytes, %v", b.ID, resp.StatusCode, len(data), b.Size, err)
	}
}
