package browse

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/klauspost/compress/s2"

	"hearth/internal/data/spill"
)

const (
	// maxBuffered and maxSpilled limit the compressed rows that wait for their header in memory and
	// in a temporary file, in bytes. A million events take about 25 MB.
	maxBuffered = 8 << 20
	maxSpilled  = 256 << 20

	// blockSize is the number of bytes from which rows are compressed together.
	blockSize = 64 << 10
)

// csvRow is an encoded row that lacks the columns which later records add.
type csvRow struct {
	columns int    // for fields
	cells   []byte // with the commas between them
	whole   []byte // the cell "whole content"; empty if all fields fit
	cut     []byte // the last cell of a change
}

// rowBuffer holds the first rows of a CSV file, until the header is known. The caller must close it.
type rowBuffer struct {
	spill      *spill.File // the first blocks; nil until they have filled the memory
	blocks     [][]byte    // compressed
	blockBytes int
	open       []byte // the rows after the blocks
	scratch    []byte
	full       bool
}

// add copies a row, and reports whether it had room. After one refusal, it refuses all rows.
func (b *rowBuffer) add(row csvRow) bool {
	b.full = b.full || b.blockBytes >= maxBuffered || len(row.cells)+len(row.whole) > maxInline
	if b.full {
		return false
	}

	b.open = append(b.open, byte(row.columns)) // at most maxColumns
	for _, part := range [][]byte{row.cells, row.whole, row.cut} {
		b.open = appendSized(b.open, part)
	}
	if len(b.open) >= blockSize {
		b.compress()
		b.makeRoom()
	}
	return true
}

// makeRoom moves the blocks to the temporary file once they fill the memory. If there is no room for
// such a file, they stay, and the buffer is full.
func (b *rowBuffer) makeRoom() {
	if b.blockBytes < maxBuffered {
		return
	}
	if b.spill == nil {
		file, err := spill.New(maxSpilled)
		if err != nil {
			return
		}
		b.spill = file
	}

	for len(b.blocks) > 0 {
		if b.spill.Add(b.blocks[0]) != nil {
			b.blockBytes = maxBuffered
			return
		}
		b.blockBytes -= len(b.blocks[0])
		b.blocks = slices.Delete(b.blocks, 0, 1)
	}
}

func (b *rowBuffer) close() {
	if b.spill != nil {
		b.spill.Close()
	}
}

// isFull reports whether add has refused a row.
func (b *rowBuffer) isFull() bool { return b.full }

func (b *rowBuffer) compress() {
	b.scratch = s2.Encode(b.scratch[:cap(b.scratch)], b.open) //nolint:staticcheck // Its successor would be one more module.
	b.blocks = append(b.blocks, bytes.Clone(b.scratch))
	b.blockBytes += len(b.scratch)
	b.open = b.open[:0]
}

// each visits the rows in order, until visit fails. A row is valid only during its visit.
func (b *rowBuffer) each(visit func(csvRow) error) error {
	b.compress()
	visitBlock := func(block []byte) error {
		rest, err := s2.Decode(b.scratch[:cap(b.scratch)], block)
		for err == nil && len(rest) > 0 {
			row := csvRow{columns: int(rest[0])}
			row.cells, rest = cutSized(rest[1:])
			row.whole, rest = cutSized(rest)
			row.cut, rest = cutSized(rest)
			err = visit(row)
		}
		return err
	}

	if b.spill != nil {
		if err := b.spill.Each(visitBlock); err != nil {
			return err
		}
	}
	for _, block := range b.blocks {
		if err := visitBlock(block); err != nil {
			return err
		}
	}
	return nil
}

func cutSized(data []byte) (part, rest []byte) {
	n, size := binary.Uvarint(data)
	data = data[size:]
	return data[:n], data[n:]
}
