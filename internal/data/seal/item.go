package seal

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/klauspost/compress/zstd"
)

// An item is stored as a sealed blob whose plaintext is: format, device, codec, body.
const (
	itemFormat  = 2
	codecOffset = 1 + len(Device{})
	itemHeader  = codecOffset + 1
	codecRaw    = 0
	codecZstd   = 1

	itemLabel = "efema/entry/v1"
)

const (
	// maxExpanded is the format's limit for a decompressed item, in bytes.
	maxExpanded = 16 << 20

	// minCompressed is the size in bytes below which a frame's overhead outweighs its savings.
	minCompressed = 64
)

// The constructors fail only for invalid options. Readers require the content size, which
// small frames carry only in single-segment mode. The window and concurrency bound memory.
// Compression dominates the cost of a push, and the next level saves only 2% on small items.
var (
	encoder, _ = zstd.NewWriter(nil, zstd.WithSingleSegment(true), zstd.WithEncoderCRC(false),
		zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(1<<20), zstd.WithEncoderConcurrency(2))
	decoder, _ = zstd.NewReader(nil, zstd.WithDecodeAllCapLimit(true), zstd.WithDecoderMaxMemory(maxExpanded))
)

// ErrForeign means that an entry was not sealed as an item with this key and epoch.
var ErrForeign = errors.New("not an item of this stream")

// Device identifies the writer of an item.
type Device [16]byte

// Sealer encrypts items. It is not safe for concurrent use.
type Sealer struct {
	Key      *Key
	Device   Device
	Epoch    uint32
	Compress bool

	plaintext, entry []byte // reused buffers
}

// Seal returns the entry for an item. It is valid until the next call.
func (s *Sealer) Seal(item []byte) []byte { return s.seal(random(nonceSize), item) }

func (s *Sealer) seal(nonce, item []byte) []byte {
	p := append(append(s.plaintext[:0], itemFormat), s.Device[:]...)
	compress := s.Compress && len(item) >= minCompressed
	if compress {
		p = encoder.EncodeAll(item, append(p, codecZstd))
	}
	if !compress || len(p) >= itemHeader+len(item) {
		p = append(append(p[:codecOffset], codecRaw), item...)
	}
	s.plaintext, s.entry = p, s.Key.seal(s.entry[:0], nonce, p, itemContext(s.Epoch))
	return s.entry
}

// IsItem reports whether data has the form of an encrypted item.
func IsItem(data []byte) bool {
	return len(data) >= blobOverhead && string(data[:len(blobMagic)]) == blobMagic
}

// OpenItem decrypts an entry in place and returns its item and writer.
func (k *Key) OpenItem(entry []byte, epoch uint32) ([]byte, Device, error) {
	p, err := k.open(entry, itemContext(epoch))
	if err != nil {
		return nil, Device{}, fmt.Errorf("%w: %w", ErrForeign, err)
	}
	if len(p) < itemHeader || p[0] != itemFormat || p[codecOffset] > codecZstd {
		return nil, Device{}, errFormat
	}
	item := p[itemHeader:]
	if p[codecOffset] == codecZstd {
		if item, err = decompress(item); err != nil {
			return nil, Device{}, fmt.Errorf("cannot decompress: %w", err)
		}
	}
	return slices.Clip(item), Device(p[1:]), nil
}

func itemContext(epoch uint32) []byte { return binary.BigEndian.AppendUint32([]byte(itemLabel), epoch) }

// decompress expands a frame to at most its declared size, which it checks first.
func decompress(frame []byte) ([]byte, error) {
	var header zstd.Header
	if err := header.Decode(frame); err != nil {
		return nil, err
	}
	if !header.HasFCS || header.FrameContentSize > maxExpanded {
		return nil, errors.New("the content size is missing or exceeds 16 MiB")
	}
	return decoder.DecodeAll(frame, make([]byte, 0, header.FrameContentSize))
}
