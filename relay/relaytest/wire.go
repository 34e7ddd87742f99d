package relaytest

import (
	"bytes"
	"context"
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
	// Batch is an append request.
	Batch struct {
		Epoch   uint32   `cbor:"0,keyasint"`
		Entries [][]byte `cbor:"1,keyasint"`
		Stream  []byte   `cbor:"2,keyasint,omitempty"`
	}
	// Written is an append response.
	Written struct {
		Stream []byte `cbor:"0,keyasint"`
		Epoch  uint32 `cbor:"1,keyasint"`
		First  uint64 `cbor:"2,keyasint"`
		Last   uint64 `cbor:"3,keyasint"`
	}
	// Entry is an entry of a Page.
	Entry struct {
		Seq       uint64 `cbor:"0,keyasint"`
		Epoch     uint32 `cbor:"1,keyasint"`
		Hash      []byte `cbor:"2,keyasint"`
		Data      []byte `cbor:"3,keyasint"`
		EndsBatch bool   `cbor:"4,keyasint,omitempty"`
	}
	// Page is a read response.
	Page struct {
		Stream  []byte  `cbor:"0,keyasint"`
		Epoch   uint32  `cbor:"1,keyasint"`
		Head    uint64  `cbor:"2,keyasint"`
		Entries []Entry `cbor:"3,keyasint"`
	}
	// Heads is a long poll response.
	Heads struct {
		Heads []struct {
			Stream string `cbor:"0,keyasint"`
			ID     []byte `cbor:"1,keyasint"`
			Head   uint64 `cbor:"2,keyasint"`
		} `cbor:"0,keyasint"`
	}
)

func send(c *http.Client, method, url, contentType string, body io.Reader) (*http.Response, error) {
	request, err := http.NewRequestWithContext(context.Background(), method, url, body)
	if err != nil {
		return nil, err
	}
	if contentType != "" {
		request.Header.Set("Content-Type", contentType)
	}
	return c.Do(request)
}

// Request sends a CBOR request and decodes the response into result if the status is 200.
func Request(c *http.Client, method, url string, body []byte, result any) (status int, err error) {
	response, err := send(c, method, url, "application/cbor", bytes.NewReader(body))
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
func ReadNotes(t *testing.T, c *http.Client, base string) []Entry {
	t.Helper()
	return (&Follower{Stream: "notes"}).CatchUp(t, c, base)
}

// Follower reads a stream and keeps its cursor.
type Follower struct {
	Stream   string
	identity []byte // nil until the first page
	Seq      uint64
	link     []byte
}

// Cursor returns the cursor after the last entry read.
func (f *Follower) Cursor() string { return fmt.Sprintf("%d.%x.%x", f.Seq, f.identity, f.link) }

// CatchUp reads up to the head and verifies the hash chain. It returns nil for a stream
// that does not exist.
func (f *Follower) CatchUp(t *testing.T, c *http.Client, base string) (list []Entry) {
	t.Helper()
	for {
		var page Page
		url := base + "/v1/streams/" + f.Stream + "/entries?limit=777"
		if f.identity != nil {
			url += "&after=" + f.Cursor()
		}
		status, err := Request(c, http.MethodGet, url, nil, &page)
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
			f.Seq++
			if e.Seq != f.Seq {
				t.Fatalf("%s: got position %d, want %d", f.Stream, e.Seq, f.Seq)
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
		if f.Seq == page.Head {
			return list
		}
		if len(page.Entries) == 0 {
			t.Fatalf("%s: empty page at %d before head %d", f.Stream, f.Seq, page.Head)
		}
	}
}
