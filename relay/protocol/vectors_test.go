package protocol_test

import (
	"encoding/hex"
	"encoding/json"
	"os"
	"testing"

	"hearth/relay/protocol"
)

// vectors holds golden data from the reference relay and client, efema 0.9.0. A missing
// field means an absent option or false.
type vectors struct {
	Genesis []struct{ Stream, Link hexBytes }
	Long    hexBytes // input for Link vectors whose Data is "long"
	Link    []struct {
		Previous hexBytes
		Seq      uint64
		Epoch    uint32
		Data     string
		Link     hexBytes
	}
	Cursor []struct {
		Seq          uint64
		Stream, Hash hexBytes
		Text         string
	}
	CursorRefused []string `json:"cursor_refused"`
	Name          []string
	NameRefused   []string `json:"name_refused"`
	Watch         []struct {
		Text, Stream string
		Cursor       *string
	}
	WatchRefused []string      `json:"watch_refused"`
	BatchKey     []batchVector `json:"batch_key"`
	Batch        []batchVector `json:"cbor_batch"`
	Written      []struct {
		Stream      hexBytes
		Epoch       uint32
		First, Last uint64
		Repeated    bool
		CBOR        hexBytes
	} `json:"cbor_written"`
	Page []struct {
		Stream  hexBytes
		Epoch   uint32
		Head    uint64
		Entries []struct {
			Seq        uint64
			Epoch      uint32
			Hash, Data hexBytes
			EndsBatch  bool `json:"ends_batch"`
		}
		CBOR hexBytes
	} `json:"cbor_page"`
	Heads []struct {
		Heads []struct {
			Stream string
			ID     hexBytes
			Head   uint64
		}
		CBOR hexBytes
	} `json:"cbor_heads"`
	Problem []struct {
		Code, Message      string
		Head, Limit, Retry *uint64
		Epoch              *uint32
		CBOR               hexBytes
	} `json:"cbor_problem"`
	Limits []struct {
		Write             bool
		Body, Entry       uint64
		Quota, Used, Rate *uint64
		PageEntries       uint64 `json:"page_entries"`
		PageEntriesMax    uint64 `json:"page_entries_max"`
		PageBytes         uint64 `json:"page_bytes"`
		WaitMax           uint64 `json:"wait_max"`
		Watches           uint64
		CBOR              hexBytes
	} `json:"cbor_limits"`
	Decode []struct {
		Why             string
		CBOR, Reencoded hexBytes
		Decodes         bool
	} `json:"cbor_batch_decode"`
	Stream struct {
		Stream  hexBytes
		Batches []batchVector
		Links   []hexBytes
		Page    hexBytes
	}
}

type batchVector struct {
	Epoch   uint32
	Entries []hexBytes
	Stream  hexBytes
	First   *uint64
	CBOR    hexBytes
	Key     hexBytes
}

// batch returns the batch that the vector describes.
func (v batchVector) batch() protocol.Batch {
	var data [][]byte
	for _, entry := range v.Entries {
		data = append(data, entry)
	}
	b := protocol.Batch{Epoch: v.Epoch, Entries: protocol.NewEntries(data...), First: v.First}
	if v.Stream != nil {
		id := protocol.Identity(v.Stream)
		b.Stream = &id
	}
	return b
}

// hexBytes is a byte slice that unmarshals from hexadecimal.
type hexBytes []byte

func (o *hexBytes) UnmarshalText(text []byte) (err error) {
	*o, err = hex.AppendDecode([]byte{}, text)
	return err
}

func readVectors(tb testing.TB) *vectors {
	tb.Helper()
	text, err := os.ReadFile("testdata/relay-v1.json")
	if err != nil {
		tb.Fatal(err)
	}
	v := new(vectors)
	if err := json.Unmarshal(text, v); err != nil {
		tb.Fatal(err)
	}
	return v
}
