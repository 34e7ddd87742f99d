package protocol

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math"
	"testing"

	"github.com/fxamacker/cbor/v2"
	"pgregory.net/rapid"
)

// notUTF8 is the only reason for which skip rejects input that the cbor library considers
// well-formed. RFC 8949, section 5.3.1, treats UTF-8 as a matter of validity, so the
// library checks it only when decoding.
const notUTF8 = "invalid UTF-8 in text string"

// lenient is the cbor library's decoder with its limits at their maximum.
var lenient = func() cbor.DecMode {
	mode, err := cbor.DecOptions{
		MaxNestedLevels: 65535, MaxArrayElements: math.MaxInt32, MaxMapPairs: math.MaxInt32,
	}.DecMode()
	if err != nil {
		panic(err)
	}
	return mode
}()

// checkSkip compares skip with the cbor library.
func checkSkip(t interface {
	Helper()
	Fatalf(format string, args ...any)
}, b []byte,
) {
	t.Helper()
	s := scanner{body: b}
	if err := s.skip(); err == nil {
		if err := lenient.Wellformed(b[:s.pos]); err != nil {
			t.Fatalf("skip accepted malformed %x: %v", b[:s.pos], err)
		}
		return
	} else if e, ok := errors.AsType[*DecodeError](err); !ok || e.Offset < 0 || e.Offset > len(b) {
		t.Fatalf("skip(%x) = %v, want a *DecodeError within the input", b, err)
	} else if e.Reason == notUTF8 {
		return
	}
	err := lenient.Wellformed(b)
	if _, more := errors.AsType[*cbor.ExtraneousDataError](err); err == nil || more {
		t.Fatalf("skip rejected well-formed %x", b)
	}
}

// drawItem generates a well-formed CBOR item, including overlong heads, tags, floats and
// indefinite lengths.
func drawItem(t *rapid.T, depth int) []byte {
	kinds := 9
	if depth == 0 {
		kinds = 5
	}
	inner := func(label string, unit int) (n int, items []byte) {
		n = rapid.IntRange(0, 4).Draw(t, label)
		for range n * unit {
			items = append(items, drawItem(t, depth-1)...)
		}
		return n, items
	}
	switch rapid.IntRange(0, kinds-1).Draw(t, "kind") {
	case 0:
		return drawHead(t, majorUint, rapid.Uint64().Draw(t, "number"))
	case 1:
		return drawHead(t, majorNegint, rapid.Uint64().Draw(t, "number"))
	case 2:
		return drawString(t, rapid.SampledFrom([]byte{majorBytes, majorText}).Draw(t, "major"))
	case 3: // a simple value
		if v := rapid.Byte().Draw(t, "simple"); v >= 32 {
			return []byte{0xf8, v}
		} else if v < 24 {
			return []byte{0xe0 | v}
		}
		return []byte{0xf6}
	case 4: // a float
		size := rapid.SampledFrom([]int{2, 4, 8}).Draw(t, "size")
		head := map[int]byte{2: 0xf9, 4: 0xfa, 8: 0xfb}[size]
		return append([]byte{head}, rapid.SliceOfN(rapid.Byte(), size, size).Draw(t, "float")...)
	case 5:
		n, items := inner("items", 1)
		return append(drawHead(t, majorArray, uint64(n)), items...)
	case 6:
		n, items := inner("pairs", 2)
		return append(drawHead(t, majorMap, uint64(n)), items...)
	case 7:
		return append(drawHead(t, majorTag, rapid.Uint64().Draw(t, "tag")), drawItem(t, depth-1)...)
	default: // an array or map of indefinite length
		opening, unit := byte(0x9f), 1
		if rapid.Bool().Draw(t, "map") {
			opening, unit = 0xbf, 2
		}
		_, items := inner("indefinite", unit)
		return append(append([]byte{opening}, items...), 0xff)
	}
}

// drawHead generates a head, possibly overlong.
func drawHead(t *rapid.T, major byte, arg uint64) []byte {
	least := map[int]int{1: 0, 2: 1, 3: 2, 5: 3, 9: 4}[headSize(arg)]
	switch m := major << 5; rapid.IntRange(least, 4).Draw(t, "width") {
	case 0:
		return []byte{m | byte(arg)}
	case 1:
		return []byte{m | 24, byte(arg)}
	case 2:
		return binary.BigEndian.AppendUint16([]byte{m | 25}, uint16(arg))
	case 3:
		return binary.BigEndian.AppendUint32([]byte{m | 26}, uint32(arg))
	default:
		return binary.BigEndian.AppendUint64([]byte{m | 27}, arg)
	}
}

// drawString generates a string, possibly chunked.
func drawString(t *rapid.T, major byte) []byte {
	piece := func() []byte {
		var b []byte
		if major == majorText {
			b = []byte(rapid.String().Draw(t, "text"))
		} else {
			b = rapid.SliceOf(rapid.Byte()).Draw(t, "bytes")
		}
		return append(drawHead(t, major, uint64(len(b))), b...)
	}
	if rapid.Bool().Draw(t, "whole") {
		return piece()
	}
	s := []byte{major<<5 | indefinite}
	for range rapid.IntRange(0, 3).Draw(t, "chunks") {
		s = append(s, piece()...)
	}
	return append(s, 0xff)
}

// skip consumes exactly one item and rejects truncated ones.
func TestSkipWellFormed(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := drawItem(t, 4)
		s := scanner{body: append(bytes.Clone(b), 0x00)}
		if err := s.skip(); err != nil || s.pos != len(b) {
			t.Fatalf("skip(%x) stopped at %d, want %d; error %v", b, s.pos, len(b), err)
		}
		checkSkip(t, b[:rapid.IntRange(0, len(b)-1).Draw(t, "cut")])
	})
}

func TestSkipMatchesLibrary(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := drawItem(t, 4)
		for range rapid.IntRange(1, 3).Draw(t, "changes") {
			b[rapid.IntRange(0, len(b)-1).Draw(t, "at")] = rapid.OneOf(
				rapid.SampledFrom([]byte{0x1c, 0x1f, 0x5f, 0x7f, 0x9f, 0xbf, 0xc1, 0xdf, 0xf8, 0xff}),
				rapid.Byte()).Draw(t, "byte")
		}
		checkSkip(t, b)
	})
}

// Each chunk of a text string must be valid UTF-8 (RFC 8949, section 3.2.3). Byte strings
// are not checked.
func TestSkipChecksText(t *testing.T) {
	tests := []struct {
		name string
		body []byte
		want string
	}{
		{"bytes", []byte{0x41, 0xff}, ""},
		{"text", []byte{0x62, 0xc3, 0xa9}, ""},
		{"bad text", []byte{0x61, 0xff}, notUTF8},
		{"surrogate", []byte{0x63, 0xed, 0xa0, 0x80}, notUTF8},
		{"bad text in map key", []byte{0xa1, 0x61, 0xff, 0x00}, notUTF8},
		{"bad tagged text", []byte{0xc0, 0x61, 0xff}, notUTF8},
		{"chunks", []byte{0x7f, 0x61, 'a', 0x62, 0xc3, 0xa9, 0xff}, ""},
		{"character split across chunks", []byte{0x7f, 0x61, 0xc3, 0x61, 0xa9, 0xff}, notUTF8},
		{"byte chunk in text", []byte{0x7f, 0x41, 'a', 0xff}, "invalid string chunk type"},
		{"indefinite chunk", []byte{0x5f, 0x5f, 0xff, 0xff}, "invalid string chunk type"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			s := scanner{body: test.body}
			err := s.skip()
			if e, ok := errors.AsType[*DecodeError](err); test.want != "" && (!ok || e.Reason != test.want) {
				t.Errorf("skip over %x: %v, want %q", test.body, err, test.want)
			}
			if test.want == "" && (err != nil || s.remaining() > 0) {
				t.Errorf("skip(%x) stopped at %d: %v", test.body, s.pos, err)
			}
		})
	}
}

// Only indefinite-length items have a depth limit. All items must be complete.
func TestSkipNesting(t *testing.T) {
	nested := func(opening []byte, n int, rest ...byte) []byte {
		return append(bytes.Repeat(opening, n), rest...)
	}
	tests := []struct {
		name string
		body []byte
		ok   bool
	}{
		{"a million arrays", nested([]byte{0x81}, 1_000_000, 0xf6), true},
		{"a million tags", nested([]byte{0xc1}, 1_000_000, 0xf6), true},
		{"a million maps", nested([]byte{0xa1, 0x00}, 1_000_000, 0xf6), true},
		{"at depth limit", append(nested([]byte{0x9f}, maxIndefiniteDepth), nested([]byte{0xff}, maxIndefiniteDepth)...), true},
		{"over depth limit", append(nested([]byte{0x9f}, maxIndefiniteDepth+1), nested([]byte{0xff}, maxIndefiniteDepth+1)...), false},
		{"unterminated arrays", nested([]byte{0x9f}, maxIndefiniteDepth), false},
		{"map key without value", []byte{0xbf, 0x00, 0xff}, false},
		// These counts wrap to zero when doubled or summed in 64 bits.
		{"a map of 2^63 pairs", []byte{0xbb, 0x80, 0, 0, 0, 0, 0, 0, 0}, false},
		{"nested array of 2^64-1 items", []byte{0x82, 0x9b, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff}, false},
		{"break in definite-length array", []byte{0x81, 0xff}, false},
		{"break after tag", []byte{0x9f, 0xc1, 0xff}, false},
		{"lone break", []byte{0xff}, false},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			s := scanner{body: test.body}
			if err := s.skip(); (err == nil) != test.ok {
				t.Errorf("skip over %d bytes: %v", len(test.body), err)
			}
		})
	}
}

// appendHead writes the shortest form and agrees with headSize and next.
func TestHeads(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		limit := rapid.SampledFrom([]uint64{24, 1 << 8, 1 << 16, 1 << 32}).Draw(t, "limit")
		arg := rapid.OneOf(rapid.Uint64(), rapid.Uint64Range(limit-1, limit+1)).Draw(t, "arg")
		major := rapid.SampledFrom([]byte{
			majorUint, majorNegint, majorBytes, majorText, majorArray, majorMap, majorTag,
		}).Draw(t, "major")
		b := appendHead(nil, major, arg)
		want, err := cbor.Marshal(arg)
		if err != nil {
			t.Fatal(err)
		}
		want[0] |= major << 5
		if !bytes.Equal(b, want) || headSize(arg) != len(want) {
			t.Fatalf("head of %d = %x (size %d), want %x", arg, b, headSize(arg), want)
		}
		s := scanner{body: b}
		if h, err := s.next(); err != nil || h.major != major || h.arg != arg || s.remaining() > 0 {
			t.Fatalf("next on %x = %+v, %v", b, h, err)
		}
	})
}

// FuzzSkip compares skip with the cbor library.
func FuzzSkip(f *testing.F) {
	for _, seed := range []string{
		"\x00", "\x38\x64", "\x5f\x41a\xff", "\x7f\x61a\xff", "\x61\xff", "\x9f\x01\x82\x02\x03\x9f\x04\xff\xff",
		"\xbf\x61a\x01\xff", "\xa1\x9f\xff\xbf\xff", "\xc1\xc1\x00", "\xd8\x20\x61a", "\xf8\x20", "\xf8\x10", "\xf9\x7e\x00",
		"\x9b\xff\xff\xff\xff\xff\xff\xff\xff", "\x1c", "\xff",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, b []byte) { checkSkip(t, b) })
}
