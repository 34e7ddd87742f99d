package protocol_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/testutil/alloctest"
	"hearth/relay/protocol"
)

// FuzzDecodeBatch checks that allocation is linear in the body size and that accepted
// batches round-trip.
func FuzzDecodeBatch(f *testing.F) {
	v := readVectors(f)
	for _, v := range v.Decode {
		f.Add([]byte(v.CBOR))
	}
	for _, v := range slices.Concat(v.Batch, v.Stream.Batches) {
		f.Add([]byte(v.CBOR))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		var b protocol.Batch
		var err error
		// One input byte can push a 24-byte stack element, and slice growth multiplies
		// that. The constant covers the fuzzer's own allocations.
		if used := alloctest.Bytes(func() { b, err = protocol.DecodeBatch(body) }); used > uint64(256*len(body)+1<<20) {
			t.Fatalf("DecodeBatch allocated %d bytes for %d", used, len(body))
		}
		if err != nil {
			if e, ok := errors.AsType[*protocol.DecodeError](err); !ok || e.Offset < 0 || e.Offset > len(body) {
				t.Fatalf("DecodeBatch(%x): %v, want a *DecodeError within the body", body, err)
			}
			return
		}
		encoded := b.Append(nil)
		decoded, err := protocol.DecodeBatch(encoded)
		if err != nil {
			t.Fatalf("%x encodes to %x, which does not decode: %v", body, encoded, err)
		}
		if diff := cmp.Diff(plain(b), plain(decoded), equateBytes); diff != "" {
			t.Fatalf("round trip of %x (-want +got):\n%s", body, diff)
		}
		if !bytes.Equal(decoded.Append(nil), encoded) || decoded.Key() != b.Key() {
			t.Fatalf("%x encodes to %x, and again to %x", body, encoded, decoded.Append(nil))
		}
	})
}

// FuzzDecodeEntry checks that only canonical entries are accepted.
func FuzzDecodeEntry(f *testing.F) {
	v := readVectors(f)
	for _, page := range v.Page {
		for _, e := range page.Entries {
			f.Add(protocol.Entry{
				Seq: e.Seq, Epoch: e.Epoch, Link: protocol.Link(e.Hash), Data: e.Data, EndsBatch: e.EndsBatch,
			}.Append(nil))
		}
	}
	f.Fuzz(func(t *testing.T, b []byte) { checkEntry(t, b) })
}

// FuzzParseCursor checks that only canonical cursors are accepted.
func FuzzParseCursor(f *testing.F) {
	v := readVectors(f)
	for _, v := range v.Cursor {
		f.Add(v.Text)
	}
	for _, text := range v.CursorRefused {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		c, err := protocol.ParseCursor(text)
		if err == nil && c.String() != text || err != nil && !errors.Is(err, protocol.ErrCursor) {
			t.Fatalf("ParseCursor(%q) = %s, %v", text, c, err)
		}
	})
}

// FuzzParseWatch checks that accepted watches are canonical and have valid names.
func FuzzParseWatch(f *testing.F) {
	v := readVectors(f)
	for _, v := range v.Watch {
		f.Add(v.Text)
	}
	for _, text := range v.WatchRefused {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		w, err := protocol.ParseWatch(text)
		if err != nil {
			return
		}
		formatted := string(w.Stream)
		if w.Cursor != nil {
			formatted += ":" + w.Cursor.String()
		}
		if formatted != text || !grammar.MatchString(string(w.Stream)) {
			t.Fatalf("ParseWatch accepted %q as %q", text, formatted)
		}
	})
}

// FuzzParseName compares ParseName with the grammar.
func FuzzParseName(f *testing.F) {
	v := readVectors(f)
	for _, text := range slices.Concat(v.Name, v.NameRefused) {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) { checkName(t, text) })
}
