package interop

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
)

// vector is a case of docs/entry-vectors.json.
type vector struct {
	Name, Entry, Data, Error string
	Epoch                    uint32
	Repeat                   int
}

func unhex(t *testing.T, text string) []byte {
	b, err := hex.DecodeString(text)
	check(t, err)
	return b
}

// store appends the entry of v as it is.
func (r relay) store(t *testing.T, stream string, v vector) {
	batch := protocol.Batch{Epoch: v.Epoch, Entries: protocol.NewEntries(unhex(t, v.Entry))}
	url := r.URL + "/v1/streams/" + stream + "/entries"
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, bytes.NewReader(batch.Append(nil)))
	check(t, err)
	request.Header.Set("Authorization", "Bearer "+r.AccessKey)
	request.Header.Set("Content-Type", "application/cbor")

	response, err := http.DefaultClient.Do(request)
	check(t, err)
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Fatalf("append: %s", response.Status)
	}
}

// The crate opens entries only when it pulls them, so each vector gets a stream.
func TestRustPassesVectors(t *testing.T) {
	needtest.Target(t, "interop", *deviceProgram)
	r := startRelay(t, "hearth", t.TempDir())
	text, err := os.ReadFile("../../../../docs/entry-vectors.json")
	check(t, err)

	var all struct {
		Passphrase string
		KeyEntries []vector `json:"key_entries"`
		Items      []vector
	}
	check(t, json.Unmarshal(text, &all))

	streams := 0
	run := func(name string, keyEntry, item vector) {
		t.Run(name, func(t *testing.T) {
			streams++
			stream := fmt.Sprint("vector-", streams)
			r.store(t, stream, keyEntry)
			r.store(t, stream, item)

			got, _, err := rustDevice(t.Context(), r.options(t, stream, all.Passphrase), command{})
			if failure := keyEntry.Error + item.Error; failure != "" {
				if err == nil {
					t.Fatalf("read %d items, want the error %q", len(got), failure)
				}
				t.Log(err)
				return
			}
			check(t, err)
			wantItems(t, itemsOf(got, false), strings.Repeat(string(unhex(t, item.Data)), max(item.Repeat, 1)))
		})
	}

	for _, v := range all.KeyEntries {
		run("key entry/"+v.Name, v, all.Items[0])
	}
	for _, v := range all.Items {
		run("item/"+v.Name, all.KeyEntries[1], v)
	}
}
