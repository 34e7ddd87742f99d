package protocol

import "encoding/binary"

// EntryInfo holds the position and size of an encoded entry.
type EntryInfo struct {
	Seq  uint64
	Data int // data size in bytes
	Size int // encoded size in bytes
}

// maxEntryHeader is the maximum number of bytes before an entry's data: map head, four
// keys, position, epoch, length, and the link with its head.
const maxEntryHeader = 1 + 4 + 9 + 5 + 9 + 2 + len(Link{})

// SkipEntry measures the entry at the start of b. It accepts the same input as
// [DecodeEntry] but is faster.
func SkipEntry(b []byte) (EntryInfo, error) {
	if len(b) >= maxEntryHeader {
		if p := skipEntry(b); p.Size > 0 {
			return p, nil
		}
	}
	// Slow path for short or invalid input.
	e, rest, err := DecodeEntry(b)
	if err != nil {
		return EntryInfo{}, err
	}
	return EntryInfo{Seq: e.Seq, Data: len(e.Data), Size: len(b) - len(rest)}, nil
}

// skipEntry is the fast path of SkipEntry. It requires len(b) >= maxEntryHeader and
// returns the zero value for invalid input.
func skipEntry(b []byte) EntryInfo {
	const four, five = majorMap<<5 | 4, majorMap<<5 | 5
	if b[0] != four && b[0] != five || b[1] != entrySeq {
		return EntryInfo{}
	}
	seq, pos := readCanonicalHead(b, 2, majorUint)
	if pos == 0 || b[pos] != entryEpoch {
		return EntryInfo{}
	}
	epoch, pos := readCanonicalHead(b, pos+1, majorUint)
	if pos == 0 || epoch>>32 != 0 || b[pos] != entryHash || b[pos+1] != majorBytes<<5|24 || int(b[pos+2]) != len(Link{}) {
		return EntryInfo{}
	}
	pos += 3 + len(Link{})
	if b[pos] != entryData {
		return EntryInfo{}
	}
	data, pos := readCanonicalHead(b, pos+1, majorBytes)
	if pos == 0 || data > uint64(len(b)-pos) {
		return EntryInfo{}
	}
	pos += int(data)
	if b[0] == five {
		if len(b)-pos < 2 || b[pos] != entryEndsBatch || b[pos+1] != trueCode {
			return EntryInfo{}
		}
		pos += 2
	}
	return EntryInfo{Seq: seq, Data: int(data), Size: pos}
}

// readCanonicalHead reads a shortest-form head of the given major type, at most 9 bytes.
// It returns the argument and the next offset, which is 0 on failure.
func readCanonicalHead(b []byte, pos int, major byte) (arg uint64, next int) {
	switch b[pos] - major<<5 {
	case 24:
		if arg = uint64(b[pos+1]); arg >= 24 {
			return arg, pos + 2
		}
	case 25:
		if arg = uint64(binary.BigEndian.Uint16(b[pos+1:])); arg >= 1<<8 {
			return arg, pos + 3
		}
	case 26:
		if arg = uint64(binary.BigEndian.Uint32(b[pos+1:])); arg >= 1<<16 {
			return arg, pos + 5
		}
	case 27:
		if arg = binary.BigEndian.Uint64(b[pos+1:]); arg >= 1<<32 {
			return arg, pos + 9
		}
	default:
		if arg = uint64(b[pos] - major<<5); arg < 24 {
			return arg, pos + 1
		}
	}
	return 0, 0
}
