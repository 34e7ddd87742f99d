package protocol

import (
	"crypto/sha256"
	"encoding/binary"
	"iter"
	"math"
	"slices"
)

// CBOR map keys of a batch.
const (
	batchEpoch   = 0
	batchEntries = 1
	batchStream  = 2
	batchFirst   = 3
)

// Batch is the body of an append request.
type Batch struct {
	Epoch   uint32
	Entries Entries
	Stream  *Identity // expected stream identity; optional
	First   *uint64   // required position of the first entry; optional
}

// Entries holds the entries of a batch in wire encoding. It is not a [][]byte because a
// body can hold millions of empty entries, whose slice headers would take 24 times the
// size of the body.
type Entries struct {
	items []byte // concatenated definite-length byte strings
	count int
	bytes int
}

// NewEntries returns a list with one entry per argument.
func NewEntries(data ...[]byte) Entries {
	var e Entries
	for _, d := range data {
		e.items = append(appendHead(e.items, majorBytes, uint64(len(d))), d...)
		e.bytes += len(d)
	}
	e.count = len(data)
	return e
}

// Add appends an entry. As with append, the result may share memory with e, so do not
// call Add twice on the same value.
func (e Entries) Add(data []byte) Entries {
	e.items = slices.Grow(e.items, headSize(uint64(len(data)))+len(data))
	e.items = append(appendHead(e.items, majorBytes, uint64(len(data))), data...)
	e.count++
	e.bytes += len(data)
	return e
}

// Len returns the number of entries.
func (e Entries) Len() int { return e.count }

// Bytes returns the total size of the entry data.
func (e Entries) Bytes() int { return e.bytes }

// All iterates over the entries in order. The caller must not modify the data.
func (e Entries) All() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for rest := e; rest.count > 0; {
			var data []byte
			if data, rest = rest.Next(); !yield(data) {
				return
			}
		}
	}
}

// Next returns the first entry and the remaining ones. e must not be empty.
func (e Entries) Next() (data []byte, rest Entries) {
	s := scanner{body: e.items}
	data, err := s.bytes()
	if err != nil {
		return nil, Entries{} // items were validated on construction
	}
	return data, Entries{items: e.items[s.pos:], count: e.count - 1, bytes: e.bytes - len(data)}
}

// Sealed reports whether e is non-empty and every entry is sealed.
func (e Entries) Sealed() bool {
	for data := range e.All() {
		if !Sealed(data) {
			return false
		}
	}
	return e.count > 0
}

// Sealed reports whether data starts like a sealed blob ('S', version 1) or a lock ('L',
// version 1). Both contain a random nonce, so a second batch with the same bytes can only
// be a retry.
func Sealed(data []byte) bool {
	return len(data) >= 2 && (data[0] == 'S' || data[0] == 'L') && data[1] == 1
}

// batchKeyTag is the domain separator of the batch key hash.
const batchKeyTag = "efema/batch/v1"

// Key returns the content hash of the batch; see [BatchKey].
func (b Batch) Key() [32]byte { return BatchKey(b.Epoch, b.Entries.Len(), b.Entries.All()) }

// BatchKey returns the content hash of a batch with count entries: a SHA-256 over its
// epoch and entries.
func BatchKey(epoch uint32, count int, entries iter.Seq[[]byte]) [32]byte {
	h := sha256.New()
	head := binary.BigEndian.AppendUint32([]byte(batchKeyTag), epoch)
	h.Write(binary.BigEndian.AppendUint64(head, uint64(count)))
	var size [8]byte
	for data := range entries {
		binary.BigEndian.PutUint64(size[:], uint64(len(data)))
		h.Write(size[:])
		h.Write(data)
	}
	return [32]byte(h.Sum(nil))
}

// Append appends the batch's encoding to dst.
func (b Batch) Append(dst []byte) []byte {
	keys := uint64(2)
	if b.Stream != nil {
		keys++
	}
	if b.First != nil {
		keys++
	}
	dst = appendHead(dst, majorMap, keys)
	dst = appendHead(append(dst, batchEpoch), majorUint, uint64(b.Epoch))
	dst = appendHead(append(dst, batchEntries), majorArray, uint64(b.Entries.count))
	for data := range b.Entries.All() {
		dst = append(appendHead(dst, majorBytes, uint64(len(data))), data...)
	}
	if b.Stream != nil {
		dst = append(appendHead(append(dst, batchStream), majorBytes, uint64(len(b.Stream))), b.Stream[:]...)
	}
	if b.First != nil {
		dst = appendHead(append(dst, batchFirst), majorUint, *b.First)
	}
	return dst
}

// DecodeBatch decodes a request body. Like the reference relay, it requires known fields
// to be untagged and of definite length, keys to fit an int64, and no trailing bytes.
// Unknown keys are skipped, the last of duplicate keys wins, and an empty batch is
// accepted.
//
// The entries alias body. Errors are of type [*DecodeError].
func DecodeBatch(body []byte) (Batch, error) {
	s := scanner{body: body}
	h, err := s.next()
	if err != nil {
		return Batch{}, err
	}
	if h.major != majorMap {
		return Batch{}, &DecodeError{Reason: "expected a map"}
	}
	var d batchDecoder
	for i := uint64(0); h.info == indefinite || i < h.arg; i++ {
		if h.info == indefinite && s.accept(breakCode) {
			break
		}
		if err := d.field(&s); err != nil {
			return Batch{}, err
		}
	}
	if s.remaining() > 0 {
		return Batch{}, s.fail("trailing data")
	}
	if !d.hasEpoch || !d.hasEntries {
		return Batch{}, s.fail("missing epoch or entries")
	}
	return d.batch, nil
}

// batchDecoder owns the values that the batch points to, so that repeated keys do not
// allocate.
type batchDecoder struct {
	batch                Batch
	stream               Identity
	first                uint64
	hasEpoch, hasEntries bool
}

// field reads one key-value pair.
func (d *batchDecoder) field(s *scanner) error {
	start := s.pos
	key, err := s.next()
	if err != nil {
		return err
	}
	if key.major != majorUint && key.major != majorNegint || key.arg > math.MaxInt64 {
		s.pos = start
		return s.fail("map key is not a 64-bit integer")
	}
	if key.major == majorNegint {
		return s.skip()
	}
	switch key.arg {
	case batchEpoch:
		epoch, err := s.uint(math.MaxUint32)
		d.batch.Epoch, d.hasEpoch = uint32(epoch), true
		return err
	case batchEntries:
		d.batch.Entries, err = s.entries()
		d.hasEntries = true
		return err
	case batchStream:
		d.batch.Stream = nil
		if s.accept(nullCode) {
			return nil
		}
		d.stream, err = s.identity()
		d.batch.Stream = &d.stream
		return err
	case batchFirst:
		d.batch.First = nil
		if s.accept(nullCode) {
			return nil
		}
		d.first, err = s.uint(math.MaxUint64)
		d.batch.First = &d.first
		return err
	default:
		return s.skip()
	}
}

// entries reads a definite-length array of byte strings.
func (s *scanner) entries() (Entries, error) {
	start := s.pos
	h, err := s.next()
	if err != nil {
		return Entries{}, err
	}
	if h.major != majorArray || h.info == indefinite {
		s.pos = start
		return Entries{}, s.fail("expected a definite-length array")
	}
	if h.arg > uint64(s.remaining()) {
		return Entries{}, s.fail("unexpected end of body")
	}
	start = s.pos
	e := Entries{count: int(h.arg)}
	for range e.count {
		data, err := s.bytes()
		if err != nil {
			return Entries{}, err
		}
		e.bytes += len(data)
	}
	e.items = s.body[start:s.pos]
	return e, nil
}

func (s *scanner) identity() (Identity, error) {
	start := s.pos
	b, err := s.bytes()
	if err != nil {
		return Identity{}, err
	}
	if len(b) != len(Identity{}) {
		s.pos = start
		return Identity{}, s.fail("invalid identity length %d", len(b))
	}
	return Identity(b), nil
}
