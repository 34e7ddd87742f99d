package protocol

import "math"

// CBOR map keys of an entry.
const (
	entrySeq       = 0
	entryEpoch     = 1
	entryHash      = 2
	entryData      = 3
	entryEndsBatch = 4
)

// Entry is one entry of a page.
type Entry struct {
	Seq   uint64
	Epoch uint32
	Link  Link
	Data  []byte

	// EndsBatch marks the last entry of a batch.
	EndsBatch bool
}

// Append appends the canonical encoding to dst: ascending keys, shortest heads, and
// ends_batch only if true.
func (e Entry) Append(dst []byte) []byte {
	keys := uint64(4)
	if e.EndsBatch {
		keys = 5
	}
	dst = appendHead(dst, majorMap, keys)
	dst = appendHead(append(dst, entrySeq), majorUint, e.Seq)
	dst = appendHead(append(dst, entryEpoch), majorUint, uint64(e.Epoch))
	dst = append(appendHead(append(dst, entryHash), majorBytes, uint64(len(e.Link))), e.Link[:]...)
	dst = append(appendHead(append(dst, entryData), majorBytes, uint64(len(e.Data))), e.Data...)
	if e.EndsBatch {
		dst = append(dst, entryEndsBatch, trueCode)
	}
	return dst
}

// Size returns the encoded size in bytes.
func (e Entry) Size() int {
	// Map head, four one-byte keys, and the link with its two-byte head.
	size := 1 + 4 + 2 + len(e.Link) + headSize(e.Seq) + headSize(uint64(e.Epoch)) +
		headSize(uint64(len(e.Data))) + len(e.Data)
	if e.EndsBatch {
		size += 2
	}
	return size
}

// DecodeEntry decodes the entry at the start of b and returns the remaining bytes. It
// accepts only the canonical encoding. e.Data aliases b. Errors are of type
// [*DecodeError].
func DecodeEntry(b []byte) (e Entry, rest []byte, err error) {
	s := scanner{body: b}
	h, err := s.next()
	if err != nil {
		return Entry{}, nil, err
	}
	if h.major != majorMap || h.arg != 4 && h.arg != 5 {
		return Entry{}, nil, &DecodeError{Reason: "expected an entry"}
	}
	if e.Seq, err = s.keyedUint(entrySeq, math.MaxUint64); err != nil {
		return Entry{}, nil, err
	}
	epoch, err := s.keyedUint(entryEpoch, math.MaxUint32)
	if err != nil {
		return Entry{}, nil, err
	}
	e.Epoch = uint32(epoch)
	link, err := s.keyedBytes(entryHash)
	if err != nil {
		return Entry{}, nil, err
	}
	if len(link) != len(e.Link) {
		return Entry{}, nil, s.fail("invalid link length %d", len(link))
	}
	e.Link = Link(link)
	if e.Data, err = s.keyedBytes(entryData); err != nil {
		return Entry{}, nil, err
	}
	if h.arg == 5 {
		if !s.accept(entryEndsBatch) || !s.accept(trueCode) {
			return Entry{}, nil, s.fail("expected ends_batch")
		}
		e.EndsBatch = true
	}
	// Any non-canonical head makes the encoding longer than Size.
	if s.pos != e.Size() {
		return Entry{}, nil, &DecodeError{Reason: "non-canonical entry encoding"}
	}
	return e, b[s.pos:], nil
}

func (s *scanner) key(key byte) error {
	if !s.accept(key) {
		return s.fail("expected key %d", key)
	}
	return nil
}

func (s *scanner) keyedUint(key byte, limit uint64) (uint64, error) {
	if err := s.key(key); err != nil {
		return 0, err
	}
	return s.uint(limit)
}

func (s *scanner) keyedBytes(key byte) ([]byte, error) {
	if err := s.key(key); err != nil {
		return nil, err
	}
	return s.bytes()
}
