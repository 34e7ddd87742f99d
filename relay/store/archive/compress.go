package archive

import (
	"encoding/binary"
	"sync"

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

// compressor collects records for the next block, while a goroutine compresses the previous one.
type compressor struct {
	records []byte

	running  sync.WaitGroup // guards the rest
	encoder  *zstd.Encoder
	previous []byte // records; empty once they are written
	body     []byte
}

func newCompressor() (*compressor, error) {
	encoder, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(blockSize))
	return &compressor{encoder: encoder}, err
}

// compress sets the body of a block with the previous records. It pads a body that would
// exceed maxExpansion.
func (c *compressor) compress() {
	c.body = binary.BigEndian.AppendUint32(c.body[:0], uint32(len(c.previous)))
	c.body = c.encoder.EncodeAll(c.previous, c.body)

	missing := (len(c.previous)+maxExpansion-1)/maxExpansion - len(c.body)
	if missing > 0 {
		padding := max(0, missing-skippableHeaderLen)
		c.body = binary.LittleEndian.AppendUint32(c.body, skippableMagic)
		c.body = binary.LittleEndian.AppendUint32(c.body, uint32(padding))
		c.body = append(c.body, make([]byte, padding)...)
	}
}

// addToBlock adds a record to the current block, or starts the next one with it.
func (w *Writer) addToBlock(kind byte, body []byte) error {
	c := w.compressor
	if len(c.records)+recordHeaderLen+len(body) > blockSize {
		if err := w.startBlock(); err != nil {
			return err
		}
	}

	c.records = appendHeader(c.records, kind, len(body))
	c.records = append(c.records, body...)
	return nil
}

// flushBlock writes all collected records, if there are any.
func (w *Writer) flushBlock() error {
	if w.compressor == nil {
		return nil
	}
	if err := w.startBlock(); err != nil {
		return err
	}
	return w.finishBlock()
}

// startBlock writes the previous block, and starts to compress the collected records.
func (w *Writer) startBlock() error {
	c := w.compressor
	if err := w.finishBlock(); err != nil || len(c.records) == 0 {
		return err
	}

	c.records, c.previous = c.previous, c.records
	c.running.Go(c.compress)
	return nil
}

// finishBlock writes the previous block, if any. Records that do not shrink are written as they
// are, so a block never exceeds maxRecord.
func (w *Writer) finishBlock() error {
	c := w.compressor
	c.running.Wait()
	records := c.previous
	if len(records) == 0 {
		return nil
	}

	c.previous = c.previous[:0]
	if recordHeaderLen+len(c.body) < len(records) {
		return w.writeToFile(kindBlock, c.body)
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

// readBlock expands a block into d. Its records then precede the rest of the file.
func (r *Reader) readBlock(d *decompressor, body []byte) error {
	if len(body) < blockHeaderLen {
		return r.corrupt(nil, "invalid block")
	}

	size := int64(binary.BigEndian.Uint32(body))
	if size == 0 || size > maxBlock || size > maxExpansion*int64(len(body)) {
		return r.corrupt(nil, "a block of %d bytes cannot expand to %d", len(body), size)
	}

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

// nextInBlock returns the next record of the block in d.
func (r *Reader) nextInBlock(d *decompressor) (kind byte, body []byte, err error) {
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
