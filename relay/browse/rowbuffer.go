package browse

import (
	"bytes"
	"encoding/binary"

	"github.com/klauspost/compress/s2"
)

const (
	// maxBuffered limits the compressed rows that wait for their header, in bytes. The garbage
	// collector lets the process grow by twice as much.
	maxBuffered = 8 << 20

	// blockSize is the number of bytes from which rows are compressed together.
	blockSize = 64 << 10
)

// csvRow is an encoded row that lacks the columns which later records add.
type csvRow struct {
	columns int    // for fields
	cells   []byte // with the commas between them
	whole   []byte // the cell "whole content"; empty if all fields fit
}

// rowBuffer holds the first rows of a CSV file in memory, until the header is known.
type rowBuffer struct {
	blocks     [][]byte // compressed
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
	for _, part := range [][]byte{row.cells, row.whole} {
		b.open = binary.AppendUvarint(b.open, uint64(len(part)))
		b.open = append(b.open, part...)
	}
	if len(b.open) >= blockSize {
		b.compress()
	}
	return true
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
	for _, block := range b.blocks {
		rest, err := s2.Decode(b.scratch[:cap(b.scratch)], block)
		for err == nil && len(rest) > 0 {
			row := csvRow{columns: int(rest[0])}
			row.cells, rest = cutSized(rest[1:])
			row.whole, rest = cutSized(rest)
			err = visit(row)
		}
		if err != nil {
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
