package archive

import (
	"encoding/binary"

	"github.com/klauspost/compress/zstd"
)

const (
	// blockSize is the bytes of records that a Writer compresses together. Larger blocks save
	// little, and a throttled backup can only pause between them.
	blockSize = 512 << 10

	// maxBlock limits the bytes that a block expands to. It fits the largest record.
	maxBlock = recordHeaderLen + maxRecord

	// maxExpansion limits the ratio of a block's records to its body, so that a small file cannot
	// fill a disk. Events reach about 20.
	maxExpansion = 100

	// blockHeaderLen covers the size of a block's records.
	blockHeaderLen = 4

	// A decoder ignores a skippable frame (RFC 8878, section 3.1.2).
	skippableMagic     = 0x184d2a50
	skippableHeaderLen = 4 + 4

	// decoderSlack is the spare capacity in bytes that lets the decoder use its fastest code.
	decoderSlack = 64
)

// compressor collects records for the next block.
type compressor struct {
	encoder *zstd.Encoder
	records []byte
	body    []byte
}

func newCompressor() (*compressor, error) {
	encoder, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(blockSize))
	return &compressor{encoder: encoder}, err
}

// compress returns the body of a block with the collected records. It pads a body that would
// exceed maxExpansion.
func (c *compressor) compress() []byte {
	c.body = binary.BigEndian.AppendUint32(c.body[:0], uint32(len(c.records)))
	c.body = c.encoder.EncodeAll(c.records, c.body)

	missing := (len(c.records)+maxExpansion-1)/maxExpansion - len(c.body)
	if missing > 0 {
		padding := max(0, missing-skippableHeaderLen)
		c.body = binary.LittleEndian.AppendUint32(c.body, skippableMagic)
		c.body = binary.LittleEndian.AppendUint32(c.body, uint32(padding))
		c.body = append(c.body, make([]byte, padding)...)
	}
	return c.body
}

// addToBlock adds a record to the current block, or starts the next one with it.
func (w *Writer) addToBlock(kind byte, body []byte) error {
	c := w.compressor
	if len(c.records)+recordHeaderLen+len(body) > blockSize {
		if err := w.flushBlock(); err != nil {
			return err
		}
	}

	c.records = appendHeader(c.records, kind, len(body))
	c.records = append(c.records, body...)
	return nil
}

// flushBlock writes the collected records, if there are any. Those that do not shrink are
// written as they are, so a block never exceeds maxRecord.
func (w *Writer) flushBlock() error {
	c := w.compressor
	if c == nil || len(c.records) == 0 {
		return nil
	}

	records := c.records
	body := c.compress()
	c.records = c.records[:0]
	if recordHeaderLen+len(body) < len(records) {
		return w.writeToFile(kindBlock, body)
	}

	_, err := w.out.Write(records)
	return err
}

// decompressor holds the current block.
type decompressor struct {
	decoder *zstd.Decoder
	buffer  []byte
	unread  []byte // records in buffer
}

func newDecompressor() (*decompressor, error) {
	decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecodeAllCapLimit(true), zstd.WithDecoderMaxWindow(maxBlock))
	return &decompressor{decoder: decoder}, err
}

// readBlock expands a block, whose records then precede the rest of the file.
func (r *Reader) readBlock(body []byte) error {
	if len(body) < blockHeaderLen {
		return r.corrupt(nil, "invalid block")
	}

	size := int64(binary.BigEndian.Uint32(body))
	if size == 0 || size > maxBlock || size > maxExpansion*int64(len(body)) {
		return r.corrupt(nil, "a block of %d bytes cannot expand to %d", len(body), size)
	}

	d := r.decompressor
	limit := int(size) + decoderSlack
	if cap(d.buffer) < limit {
		d.buffer = make([]byte, max(limit, blockSize+decoderSlack))
	}

	records, err := d.decoder.DecodeAll(body[blockHeaderLen:], d.buffer[:0:limit])
	if err != nil || len(records) != int(size) {
		return r.corrupt(err, "a block does not expand to its %d bytes", size)
	}

	d.unread = records
	return nil
}

// inBlock reports whether the next record comes from a block.
func (r *Reader) inBlock() bool { return r.decompressor != nil && len(r.decompressor.unread) > 0 }

// nextInBlock returns the next record of the current block.
func (r *Reader) nextInBlock() (kind byte, body []byte, err error) {
	d := r.decompressor
	if len(d.unread) < recordHeaderLen {
		return 0, nil, r.corrupt(nil, "a block ends within a record")
	}

	kind = d.unread[0]
	size := int64(binary.BigEndian.Uint32(d.unread[1:]))
	rest := d.unread[recordHeaderLen:]
	if size > int64(len(rest)) {
		return 0, nil, r.corrupt(nil, "a block ends within a record")
	}

	d.unread = rest[size:]
	return kind, rest[:size:size], nil
}
