package protocol_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"
	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"hearth/relay/protocol"
)

// plainBatch is a batch in a form that the cbor library can encode.
type plainBatch struct {
	Epoch   uint32             `cbor:"0,keyasint"`
	Entries [][]byte           `cbor:"1,keyasint"`
	Stream  *protocol.Identity `cbor:"2,keyasint,omitempty"`
	First   *uint64            `cbor:"3,keyasint,omitempty"`
}

func plain(b protocol.Batch) plainBatch {
	entries := [][]byte{}
	for data := range b.Entries.All() {
		entries = append(entries, data)
	}
	return plainBatch{b.Epoch, entries, b.Stream, b.First}
}

// equateBytes compares byte slices directly. Diffing long ones would dominate the test
// time.
var equateBytes = cmp.Comparer(bytes.Equal)

var genBatch = rapid.Custom(func(t *rapid.T) plainBatch {
	p := plainBatch{
		Epoch:   uint32(genNumber.Draw(t, "epoch")),
		Entries: rapid.SliceOfN(genData, 0, 10).Draw(t, "entries"),
	}
	if rapid.Bool().Draw(t, "has stream") {
		id := genIdentity.Draw(t, "stream")
		p.Stream = &id
	}
	if rapid.Bool().Draw(t, "has first") {
		first := genNumber.Draw(t, "first")
		p.First = &first
	}
	return p
})

// Encoding and keys match the reference client, and decoding round-trips.
func TestBatchVectors(t *testing.T) {
	v := readVectors(t)
	for _, v := range slices.Concat(v.Batch, v.Stream.Batches) {
		want := v.batch()
		if got := want.Append(nil); !bytes.Equal(got, v.CBOR) {
			t.Errorf("Append = %x, want %x", got, v.CBOR)
		}
		got, err := protocol.DecodeBatch(v.CBOR)
		if err != nil {
			t.Errorf("DecodeBatch(%x): %v", v.CBOR, err)
			continue
		}
		if diff := cmp.Diff(plain(want), plain(got)); diff != "" {
			t.Errorf("DecodeBatch(%x) (-want +got):\n%s", v.CBOR, diff)
		}
		if key := got.Key(); !bytes.Equal(key[:], v.Key) {
			t.Errorf("Key of %x = %x, want %x", v.CBOR, key, v.Key)
		}
	}
}

// The key matches the vectors and ignores Stream and First.
func TestBatchKeyVectors(t *testing.T) {
	for _, v := range readVectors(t).BatchKey {
		b := v.batch()
		if key := b.Key(); !bytes.Equal(key[:], v.Key) {
			t.Errorf("Key of epoch %d, %x = %x, want %x", v.Epoch, v.Entries, key, v.Key)
		}
		b.Stream, b.First = new(protocol.Identity{1}), new(uint64(7))
		if key := b.Key(); !bytes.Equal(key[:], v.Key) {
			t.Errorf("Key of epoch %d, %x with Stream and First = %x, want %x", v.Epoch, v.Entries, key, v.Key)
		}
	}
}

// DecodeBatch accepts the same bodies as the reference relay, with the same results.
func TestDecodeBatchVectors(t *testing.T) {
	for _, v := range readVectors(t).Decode {
		t.Run(v.Why, func(t *testing.T) {
			b, err := protocol.DecodeBatch(v.CBOR)
			switch {
			case v.Decodes && err != nil:
				t.Errorf("DecodeBatch(%x): %v", v.CBOR, err)
			case v.Decodes:
				if got := b.Append(nil); !bytes.Equal(got, v.Reencoded) {
					t.Errorf("DecodeBatch(%x) encodes to %x, want %x", v.CBOR, got, v.Reencoded)
				}
			default:
				if _, ok := errors.AsType[*protocol.DecodeError](err); !ok {
					t.Errorf("DecodeBatch(%x): %v, want a *DecodeError", v.CBOR, err)
				}
			}
		})
	}
}

// Errors state the reason and the offset.
func TestDecodeBatchErrors(t *testing.T) {
	tests := []struct {
		body []byte
		want string
	}{
		{nil, "unexpected end of body at byte 0"},
		{[]byte{0x80}, "expected a map at byte 0"},
		{[]byte{0xa2, 0x00, 0xf6}, "expected an unsigned integer of at most 4294967295 at byte 2"},
		{[]byte{0xa2, 0x00, 0x01, 0x01, 0x9f, 0xff}, "expected a definite-length array at byte 4"},
		{[]byte{0xa2, 0x00, 0x01, 0x01, 0x81, 0x60}, "expected a definite-length byte string at byte 5"},
		{[]byte{0xa3, 0x00, 0x01, 0x01, 0x80, 0x02, 0x41, 0x00}, "invalid identity length 1 at byte 6"},
		{
			append([]byte{0xa3, 0x00, 0x01, 0x01, 0x80, 0x02, 0x51}, make([]byte, 17)...),
			"invalid identity length 17 at byte 6",
		},
		{[]byte{0xa3, 0x00, 0x01, 0x01, 0x80, 0x61, 'a', 0x00}, "map key is not a 64-bit integer at byte 5"},
		{[]byte{0xa3, 0x00, 0x01, 0x01, 0x80, 0xff}, "map key is not a 64-bit integer at byte 5"},
		{[]byte{0xa3, 0x00, 0x01, 0x01, 0x80, 0x18, 99, 0xff}, "unexpected break code at byte 7"},
		{[]byte{0xa2, 0x00, 0x01, 0x01, 0x80, 0x00}, "trailing data at byte 5"},
		{[]byte{0xa1, 0x00, 0x01}, "missing epoch or entries at byte 3"},
	}
	for _, test := range tests {
		if _, err := protocol.DecodeBatch(test.body); err == nil || err.Error() != test.want {
			t.Errorf("DecodeBatch(%x): %v, want %s", test.body, err, test.want)
		}
	}
}

// Append matches an independent encoder, and DecodeBatch inverts it.
func TestBatchRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := genBatch.Draw(t, "batch")
		want, err := cbor.Marshal(p)
		if err != nil {
			t.Fatal(err)
		}
		b := protocol.Batch{
			Epoch: p.Epoch, Entries: protocol.NewEntries(p.Entries...), Stream: p.Stream, First: p.First,
		}
		if got := b.Append([]byte("before")); !bytes.Equal(got, append([]byte("before"), want...)) {
			t.Fatalf("Append = %x, want %x", got, want)
		}
		decoded, err := protocol.DecodeBatch(want)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(p, plain(decoded), equateBytes); diff != "" {
			t.Fatalf("read back (-want +got):\n%s", diff)
		}
		size := len(slices.Concat(p.Entries...))
		for _, e := range []protocol.Entries{b.Entries, decoded.Entries} {
			if e.Len() != len(p.Entries) || e.Bytes() != size {
				t.Fatalf("%d entries of %d bytes, want %d of %d", e.Len(), e.Bytes(), len(p.Entries), size)
			}
		}
		if b.Key() != decoded.Key() {
			t.Fatal("key changed in the round trip")
		}
	})
}

// The iterator is reusable and supports early exit.
func TestEntriesAll(t *testing.T) {
	all := protocol.NewEntries([]byte("a"), []byte("b"), []byte("c")).All()
	for range 2 {
		var got []string
		for data := range all {
			if got = append(got, string(data)); len(got) == 2 {
				break
			}
		}
		if diff := cmp.Diff([]string{"a", "b"}, got); diff != "" {
			t.Errorf("All (-want +got):\n%s", diff)
		}
	}
}

// Next yields entries in order and updates Len and Bytes.
func TestEntriesNext(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := rapid.SliceOfN(genData, 0, 10).Draw(t, "entries")
		rest := protocol.NewEntries(want...)
		for i := range want {
			if left := len(slices.Concat(want[i:]...)); rest.Len() != len(want)-i || rest.Bytes() != left {
				t.Fatalf("%d entries of %d bytes are left, want %d of %d", rest.Len(), rest.Bytes(), len(want)-i, left)
			}
			var got []byte
			if got, rest = rest.Next(); !bytes.Equal(got, want[i]) {
				t.Fatalf("entry %d = %x, want %x", i, got, want[i])
			}
		}
		if rest.Len() != 0 || rest.Bytes() != 0 {
			t.Fatalf("%d entries of %d bytes are left, want none", rest.Len(), rest.Bytes())
		}
	})
}

// Appending to one entry does not overwrite the next.
func TestEntriesDoNotOverlap(t *testing.T) {
	body := protocol.Batch{Entries: protocol.NewEntries([]byte("a"), []byte("b"))}.Append(nil)
	b, err := protocol.DecodeBatch(body)
	if err != nil {
		t.Fatal(err)
	}
	for data := range b.Entries.All() {
		_ = append(data, 0xff, 0xff)
	}
	if diff := cmp.Diff([][]byte{[]byte("a"), []byte("b")}, plain(b).Entries); diff != "" {
		t.Errorf("entries (-want +got):\n%s", diff)
	}
}

func TestSealed(t *testing.T) {
	v := readVectors(t)
	for i, b := range v.Stream.Batches {
		if !b.batch().Entries.Sealed() {
			t.Errorf("reference batch %d: Sealed = false, want true", i)
		}
	}
	tests := []struct {
		name    string
		entries []string
		want    bool
	}{
		{"none", nil, false},
		{"sealed", []string{"S\x01…"}, true},
		{"lock", []string{"L\x01…"}, true},
		{"both", []string{"L\x01", "S\x01"}, true},
		{"unknown version", []string{"S\x02…"}, false},
		{"missing version", []string{"S"}, false},
		{"empty", []string{""}, false},
		{"plain text", []string{"hello"}, false},
		{"last entry unsealed", []string{"S\x01…", "hello"}, false},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var data [][]byte
			for _, entry := range test.entries {
				data = append(data, []byte(entry))
			}
			if got := protocol.NewEntries(data...).Sealed(); got != test.want {
				t.Errorf("Sealed = %t, want %t", got, test.want)
			}
		})
	}
}
