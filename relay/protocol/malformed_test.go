package protocol_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"testing"

	"hearth/internal/testutil/alloctest"
	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
)

// smallAlloc is the allocation limit in bytes for an error or a batch header, with slack
// for the runtime.
const smallAlloc = 16 << 10

// fill repeats pattern after start, up to MaxBody.
func fill(start []byte, pattern ...byte) []byte {
	return append(start, bytes.Repeat(pattern, (protocol.MaxBody-len(start))/len(pattern))...)
}

// appendHugeHead appends a head that declares a length of 2^64-1.
func appendHugeHead(start []byte, major byte) []byte {
	return append(start, major<<5|27, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff)
}

// Worst-case bodies do not allocate in proportion to their actual or declared size.
func TestDecodeBatchAllocationLimit(t *testing.T) {
	needtest.NoRace(t, "heavy work in one goroutine")
	// A complete batch followed by an unknown key. Each case supplies its value.
	unknown := func() []byte { return []byte{0xa3, 0x00, 0x01, 0x01, 0x81, 0x41, 'x', 0x18, 99} }
	open := func() []byte { return []byte{0xbf, 0x00, 0x01, 0x01, 0x81, 0x41, 'x'} }

	tests := []struct {
		name  string
		body  []byte
		ok    bool
		limit uint64
	}{
		{"huge entry count", appendHugeHead([]byte{0xa2, 0x00, 0x01, 0x01}, 4), false, smallAlloc},
		{"huge entry", appendHugeHead([]byte{0xa2, 0x00, 0x01, 0x01, 0x81}, 2), false, smallAlloc},
		{"huge field count", appendHugeHead(nil, 5), false, smallAlloc},
		{"huge identity", appendHugeHead(append(open(), 0x02), 2), false, smallAlloc},
		{"huge unknown bytes", appendHugeHead(unknown(), 2), false, smallAlloc},
		{"huge unknown text", appendHugeHead(unknown(), 3), false, smallAlloc},
		{"huge unknown array", appendHugeHead(unknown(), 4), false, smallAlloc},
		{"huge unknown map", appendHugeHead(unknown(), 5), false, smallAlloc},
		{"huge chunk", appendHugeHead(append(unknown(), 0x5f), 2), false, smallAlloc},

		{"nested arrays", fill(unknown(), 0x81), false, smallAlloc},
		{"nested maps", fill(unknown(), 0xa1), false, smallAlloc},
		{"unterminated byte strings", fill(unknown(), 0x5f), false, smallAlloc},
		{"unterminated text strings", fill(unknown(), 0x7f), false, smallAlloc},
		{"nested tags", fill(unknown(), 0xc0), false, smallAlloc},
		{"nested large arrays", fill(unknown(), 0x99, 0xff, 0xff), false, smallAlloc},
		{"nested large maps", fill(unknown(), 0xb9, 0xff, 0xff), false, smallAlloc},
		// These grow the container stack to its limit.
		{"unterminated arrays", fill(unknown(), 0x9f), false, 16 << 20},
		{"unterminated maps", fill(unknown(), 0xbf), false, 16 << 20},
		{"unterminated tagged arrays", fill(unknown(), 0x9f, 0xc0), false, 16 << 20},

		{"empty chunks", append(fill(append(unknown(), 0x5f), 0x40)[:protocol.MaxBody-1], 0xff), true, smallAlloc},
		{"unknown string", append(binary.BigEndian.AppendUint32(append(unknown(), 0x5a), protocol.MaxBody/2),
			make([]byte, protocol.MaxBody/2)...), true, smallAlloc},
		{"unknown keys", append(fill(open(), 0x17, 0xf6), 0xff), true, smallAlloc},
		{"repeated epoch", append(fill(open(), 0x00, 0x01), 0xff), true, smallAlloc},
		{"repeated position", append(fill(open(), 0x03, 0x01), 0xff), true, smallAlloc},
		{"repeated entries", append(fill(open(), 0x01, 0x81, 0x40), 0xff), true, smallAlloc},
		{"repeated stream", append(fill(open(), append([]byte{0x02, 0x50}, make([]byte, 16)...)...), 0xff), true, smallAlloc},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var err error
			used := alloctest.Bytes(func() { _, err = protocol.DecodeBatch(test.body) })
			if _, typed := errors.AsType[*protocol.DecodeError](err); test.ok && err != nil || !test.ok && !typed {
				t.Errorf("DecodeBatch: error %v, want success = %t", err, test.ok)
			}
			if used > test.limit {
				t.Errorf("DecodeBatch allocated %d bytes, want at most %d", used, test.limit)
			}
		})
	}
}

// Allocation does not depend on the number of entries.
func TestDecodeBatchOfEmptyEntries(t *testing.T) {
	const count = protocol.MaxBody - 9
	body := append([]byte{0xa2, 0x00, 0x01, 0x01}, binary.BigEndian.AppendUint32([]byte{0x9a}, count)...)
	body = append(body, bytes.Repeat([]byte{0x40}, count)...)
	var b protocol.Batch
	var err error
	used := alloctest.Bytes(func() { b, err = protocol.DecodeBatch(body) })
	if err != nil {
		t.Fatal(err)
	}
	if used > smallAlloc {
		t.Errorf("DecodeBatch allocated %d bytes", used)
	}
	if b.Entries.Len() != count || b.Entries.Bytes() != 0 {
		t.Errorf("got %d entries, %d bytes; want %d entries, 0 bytes", b.Entries.Len(), b.Entries.Bytes(), count)
	}
}

func TestDecodeBatchTruncatedOrTrailing(t *testing.T) {
	v := readVectors(t)
	bodies := [][]byte{
		// All known fields, plus an unknown one that contains every CBOR type.
		append([]byte{0xbf, 0x00, 0x18, 0x18, 0x01, 0x82, 0x42, 'h', 'i', 0x40, 0x02, 0x50}, append(make([]byte, 16),
			0x03, 0x19, 0x01, 0x2c, 0x18, 99, 0x86, 0x9f, 0x20, 0xff, 0xbf, 0x00, 0x01, 0xff, 0x5f, 0x41, 'a', 0xff,
			0x61, 'a', 0xc1, 0xfb, 0, 0, 0, 0, 0, 0, 0, 0, 0xa1, 0x00, 0xf8, 0x20, 0xff)...),
	}
	for _, b := range slices.Concat(v.Batch, v.Stream.Batches) {
		bodies = append(bodies, b.CBOR)
	}
	for _, body := range bodies {
		if _, err := protocol.DecodeBatch(body); err != nil {
			t.Fatalf("DecodeBatch(%x): %v", body, err)
		}
		for n := range body {
			_, err := protocol.DecodeBatch(body[:n])
			if e, ok := errors.AsType[*protocol.DecodeError](err); !ok || e.Offset > n {
				t.Errorf("DecodeBatch of the first %d bytes of %x: %v, want a *DecodeError", n, body, err)
			}
		}
		for more := range 256 {
			if _, err := protocol.DecodeBatch(append(bytes.Clone(body), byte(more))); err == nil {
				t.Errorf("DecodeBatch accepted %x with trailing byte %x", body, more)
			}
		}
	}
}

// The last value wins, even null, but every value must be valid.
func TestDecodeBatchDuplicateKeys(t *testing.T) {
	id := append([]byte{0x50}, bytes.Repeat([]byte{7}, 16)...)
	other := append([]byte{0x50}, bytes.Repeat([]byte{8}, 16)...)
	stream, first := protocol.Identity(other[1:]), uint64(9)
	join := slices.Concat[[]byte]
	start := []byte{0xbf, 0x00, 0x01, 0x01, 0x81, 0x41, 'x'}
	x := protocol.NewEntries([]byte("x"))
	tests := []struct {
		name string
		body []byte
		want *protocol.Batch
	}{
		{"epoch", join(start, []byte{0x00, 0x02, 0xff}), &protocol.Batch{Epoch: 2, Entries: x}},
		{
			"entries", join(start, []byte{0x01, 0x82, 0x40, 0x41, 'y', 0xff}),
			&protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(nil, []byte("y"))},
		},
		{"no entries", join(start, []byte{0x01, 0x80, 0xff}), &protocol.Batch{Epoch: 1}},
		{
			"stream", join(start, []byte{0x02}, id, []byte{0x02}, other, []byte{0xff}),
			&protocol.Batch{Epoch: 1, Entries: x, Stream: &stream},
		},
		{"stream, then null", join(start, []byte{0x02}, id, []byte{0x02, 0xf6, 0xff}), &protocol.Batch{Epoch: 1, Entries: x}},
		{
			"null, then a stream", join(start, []byte{0x02, 0xf6, 0x02}, other, []byte{0xff}),
			&protocol.Batch{Epoch: 1, Entries: x, Stream: &stream},
		},
		{"first", join(start, []byte{0x03, 0x01, 0x03, 0x09, 0xff}), &protocol.Batch{Epoch: 1, Entries: x, First: &first}},
		{"first, then null", join(start, []byte{0x03, 0x01, 0x03, 0xf6, 0xff}), &protocol.Batch{Epoch: 1, Entries: x}},
		{"unknown", join(start, []byte{0x04, 0x01, 0x04, 0x80, 0xff}), &protocol.Batch{Epoch: 1, Entries: x}},
		{"invalid first epoch", []byte{0xa3, 0x00, 0xf6, 0x00, 0x01, 0x01, 0x80}, nil},
		{"invalid last stream", join(start, []byte{0x02}, id, []byte{0x02, 0x41, 0x00, 0xff}), nil},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			got, err := protocol.DecodeBatch(test.body)
			if test.want == nil {
				if err == nil {
					t.Errorf("DecodeBatch(%x) succeeded, want error", test.body)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if got, want := got.Append(nil), test.want.Append(nil); !bytes.Equal(got, want) {
				t.Errorf("DecodeBatch(%x) encodes to %x, want %x", test.body, got, want)
			}
		})
	}
}
