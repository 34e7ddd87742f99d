package archive

import (
	"context"
	"errors"
	"fmt"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

const (
	// PackSize limits the bytes of a pack's records, unless it has only one. Each incremental backup
	// repeats up to about this much of a stream, and a smaller size would mean more files.
	PackSize = 4 << 20

	// minEntryFraming is the least that an entry takes in a segment besides its data, in bytes.
	minEntryFraming = 42
)

// ErrUnpackable means that entries fail their verification, or that a pack does not hold its entries.
var ErrUnpackable = errors.New("the entries of a pack cannot be verified")

// FillsPack reports whether the entries of s after a position are enough for a pack.
func FillsPack(s store.Stream, after Position) bool {
	return s.Bytes-after.Bytes+(s.Head-after.Seq)*minEntryFraming >= PackSize
}

// Packer builds and proves packs. It reuses its buffers.
type Packer struct {
	compressor   *compressor
	decompressor *decompressor
}

// NewPacker returns a packer.
func NewPacker() (*Packer, error) {
	c, compressorErr := newCompressor()
	d, decompressorErr := newDecompressor()
	return &Packer{compressor: c, decompressor: d}, errors.Join(compressorErr, decompressorErr)
}

// Build returns the proved pack that follows a position of s, and its copies. [FillsPack] must be true.
// A pack depends only on its entries, and not on the head. Build calls pause between segments.
func (k *Packer) Build(ctx context.Context, from Source, s store.Stream, after Position, pause func() error) (p Pack, copies [2][]byte, err error) {
	end, err := k.collect(ctx, from, s, after, pause)
	if err != nil {
		return p, copies, err
	}

	k.compressor.compress()
	p, copies = newPack(s, end, k.compressor.body)
	return p, copies, k.Prove(s, after, p, 0, copies[0], pause)
}

// collect gathers the bare segments of a pack in the compressor, and returns their end.
func (k *Packer) collect(ctx context.Context, from Source, s store.Stream, after Position, pause func() error) (end Position, err error) {
	c := k.compressor
	c.previous = c.previous[:0]
	chain := protocol.NewChain(after.Seq, after.Link)
	end = after

	for r, err := range segments(ctx, from, s, after.Seq) {
		if err != nil {
			return end, err
		}

		size := segmentHeaderLen + len(r.Writer) + len(r.Wire)
		if len(c.previous) > 0 && len(c.previous)+recordHeaderLen+size > PackSize {
			break
		}

		c.previous = appendHeader(c.previous, kindBare, size)
		c.previous = appendSegment(c.previous, r)
		last, ok := clearLinks(c.previous[len(c.previous)-len(r.Wire):], chain)
		if !ok {
			return end, ErrUnpackable
		}
		end = Position{Seq: last.Seq, Epoch: last.Epoch, Link: last.Link, Bytes: end.Bytes + uint64(r.Bytes)}

		if err := pause(); err != nil {
			return end, err
		}
	}
	return end, nil
}

// Prove reads the copy of p with the index i as a restore would. after is the position of s before
// p. It returns [ErrUnpackable], or the error of pause.
func (k *Packer) Prove(s store.Stream, after Position, p Pack, i int, sealed []byte, pause func() error) error {
	r := &Reader{manifest: Manifest{Compressed: true}, stream: s, verifier: newVerifier(s)}
	r.skipTo(after)
	r.packs = packReader{unread: []Pack{p}, block: k.decompressor}

	err := r.expandPack(i, sealed)
	for err == nil && len(r.packs.unread) > 0 {
		if err := pause(); err != nil {
			return err
		}
		_, err = r.readPacked()
	}

	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnpackable, err)
	}
	return nil
}
