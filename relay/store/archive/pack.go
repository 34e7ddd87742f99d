package archive

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"

	"golang.org/x/crypto/chacha20poly1305"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// A pack is a block of one stream's older segments that is stored beside the archive, so that
// incremental backups can share it. It is stored as two encrypted copies, and the archive holds only
// its record. The key follows from the block, so equal entries give equal copies.
// The relay can then check a copy by its hash without the recovery file, and a restored relay
// uploads no pack again.

// maxSealed is the part of a block that its copies hold, in bytes. A copy is then no larger than a blob.
const maxSealed = protocol.MaxBlob - chacha20poly1305.Overhead

// Pack is the record of a pack.
type Pack struct {
	packHeader

	// Rest is the end of a block that exceeds maxSealed, as with an entry of nearly 16 MiB.
	Rest []byte
}

// packHeader is the part of a pack's record that has a fixed size.
type packHeader struct {
	End    Position
	Size   uint32 // of each copy
	Key    [chacha20poly1305.KeySize]byte
	Copies [2]protocol.BlobID
}

// Position is the state of a stream after one of its entries.
type Position struct {
	Seq   uint64
	Epoch uint32
	Link  protocol.Link
	Bytes uint64 // of the data of all entries up to Seq
}

// Start returns the position before the first entry of s.
func Start(s store.Stream) Position { return Position{Link: protocol.Genesis(s.Identity)} }

// End returns the position at the end of packs, which begin at the start of s.
func End(s store.Stream, packs []Pack) Position {
	if len(packs) == 0 {
		return Start(s)
	}
	return packs[len(packs)-1].End
}

func positionOf(v *store.ChainVerifier) Position {
	return Position{Seq: v.Seq(), Epoch: v.Epoch(), Link: v.Link(), Bytes: v.Bytes()}
}

// Append appends the body of the pack's record to dst.
func (p Pack) Append(dst []byte) []byte {
	dst, _ = binary.Append(dst, binary.BigEndian, p.packHeader) // it has a fixed size
	return append(dst, p.Rest...)
}

// ParsePack undoes [Pack.Append].
func ParsePack(body []byte) (p Pack, err error) {
	n, err := binary.Decode(body, binary.BigEndian, &p.packHeader)
	if err != nil {
		return Pack{}, err
	}

	if len(body) > n {
		p.Rest = bytes.Clone(body[n:])
	}
	if p.Size > protocol.MaxBlob || p.Rest != nil && p.Size < protocol.MaxBlob {
		return Pack{}, errors.New("its size is invalid")
	}
	return p, nil
}

// newPack returns the record and the copies of a block of s.
func newPack(s store.Stream, end Position, block []byte) (p Pack, copies [2][]byte) {
	mac := hmac.New(sha256.New, s.Identity[:])
	mac.Write(block)
	mac.Sum(p.Key[:0])

	p.End = end
	if len(block) > maxSealed {
		p.Rest = bytes.Clone(block[maxSealed:])
	}

	for i := range copies {
		copies[i] = p.seal(i, block)
		p.Copies[i] = sha256.Sum256(copies[i])
	}
	p.Size = uint32(len(copies[0]))
	return p, copies
}

// seal returns the copy with the index i.
func (p Pack) seal(i int, block []byte) []byte {
	aead, _ := chacha20poly1305.New(p.Key[:]) // the key has the right size
	return aead.Seal(nil, packNonce(i), block[:len(block)-len(p.Rest)], nil)
}

// open undoes seal.
func (p Pack) open(i int, sealed []byte) (block []byte, err error) {
	aead, _ := chacha20poly1305.New(p.Key[:]) // the key has the right size
	block, err = aead.Open(nil, packNonce(i), sealed, nil)
	return append(block, p.Rest...), err
}

func packNonce(i int) []byte {
	return slices.Concat(make([]byte, chacha20poly1305.NonceSize-1), []byte{byte(i)})
}

// Twin returns the other copy of a pack, given the copy with the index i. Building the pack again
// would not do, because a newer compressor may give other bytes.
func (p Pack) Twin(i int, sealed []byte) ([]byte, error) {
	block, err := p.open(i, sealed)
	if err != nil {
		return nil, err
	}
	return p.seal(1-i, block), nil
}

// Pack writes the next pack of the stream that follows. That stream's segments then start after it.
func (w *Writer) Pack(p Pack) error {
	if !w.hasPacks {
		return errors.New("the manifest allows no packs")
	}

	w.packed = p.End
	w.buffer = p.Append(w.buffer[:0])
	return w.writeRecord(kindPack, w.buffer)
}
