package relay_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"testing"

	"github.com/fxamacker/cbor/v2"
)

// The v1 messages are declared independently of package protocol, as a third-party client
// would.
type (
	testBatch struct {
		Epoch   uint32   `cbor:"0,keyasint"`
		Entries [][]byte `cbor:"1,keyasint"`
		Stream  []byte   `cbor:"2,keyasint,omitempty"`
	}
	testWritten struct {
		Stream []byte `cbor:"0,keyasint"`
		Epoch  uint32 `cbor:"1,keyasint"`
		First  uint64 `cbor:"2,keyasint"`
		Last   uint64 `cbor:"3,keyasint"`
	}
	testEntry struct {
		Seq       uint64 `cbor:"0,keyasint"`
		Epoch     uint32 `cbor:"1,keyasint"`
		Hash      []byte `cbor:"2,keyasint"`
		Data      []byte `cbor:"3,keyasint"`
		EndsBatch bool   `cbor:"4,keyasint,omitempty"`
	}
	testPage struct {
		Stream  []byte      `cbor:"0,keyasint"`
		Epoch   uint32      `cbor:"1,keyasint"`
		Head    uint64      `cbor:"2,keyasint"`
		Entries []testEntry `cbor:"3,keyasint"`
	}
	testHeads struct {
		Heads []struct {
			Stream string `cbor:"0,keyasint"`
			ID     []byte `cbor:"1,keyasint"`
			Head   uint64 `cbor:"2,keyasint"`
		} `cbor:"0,keyasint"`
	}
)

// Request sends a CBOR request and decodes the response into result if the status is 200.
func testRequest(c *http.Client, method, url string, body []byte, result any) (status int, err error) {
	request, err := http.NewRequest(method, url, bytes.NewReader(body))
	if err != nil {
		return 0, err
	}
	request.Header.Set("Content-Type", "application/cbor")
	response, err := c.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		return response.StatusCode, err
	}
	return response.StatusCode, cbor.Unmarshal(text, result)
}

// ReadNotes reads the whole stream "notes".
func testReadNotes(t *testing.T, c *http.Client, base string) []testEntry {
	t.Helper()
	return (&testFollower{Stream: "notes"}).CatchUp(t, c, base)
}

// Follower reads a stream and keeps its cursor.
type testFollower struct {
	Stream   string
	identity []byte // nil until the first page
	seq      uint64
	link     []byte
}

// CatchUp reads up to the head and verifies the hash chain. It returns nil for a stream
// that does not exist.
func (f *testFollower) CatchUp(t *testing.T, c *http.Client, base string) (list []testEntry) {
	t.Helper()
	for {
		var page testPage
		url := base + "/v1/streams/" + f.Stream + "/entries?limit=777"
		if f.identity != nil {
			url += fmt.Sprintf("&after=%d.%x.%x", f.seq, f.identity, f.link)
		}
		status, err := testRequest(c, http.MethodGet, url, nil, &page)
		if status == http.StatusNotFound && f.identity == nil {
			return nil
		}
		if err != nil || status != http.StatusOK {
			t.Fatalf("reading %s: status %d, %v", url, status, err)
		}
		if f.identity == nil {
			genesis := sha256.Sum256(append([]byte("efema/chain/v1/genesis"), page.Stream...))
			f.identity, f.link = page.Stream, genesis[:]
		}
		for _, e := range page.Entries {
			f.seq++
			if e.Seq != f.seq {
				t.Fatalf("%s: got position %d, want %d", f.Stream, e.Seq, f.seq)
			}
			head := binary.BigEndian.AppendUint64(bytes.Clone(f.link), e.Seq)
			head = binary.BigEndian.AppendUint32(head, e.Epoch)
			head = binary.BigEndian.AppendUint64(head, uint64(len(e.Data)))
			next := sha256.Sum256(append(head, e.Data...))
			if f.link = next[:]; !bytes.Equal(f.link, e.Hash) {
				t.Fatalf("%s: wrong link at position %d", f.Stream, e.Seq)
			}
			list = append(list, e)
		}
		if f.seq == page.Head {
			return list
		}
		if len(page.Entries) == 0 {
			t.Fatalf("%s: empty page at %d before head %d", f.Stream, f.seq, page.Head)
		}
	}
}
