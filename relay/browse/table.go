package browse

import (
	"bytes"
	"encoding/binary"
	"slices"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"

	"hearth/relay/store"
)

// A table holds the values and times of a block, so that a chart need not read the block's entries.
//
// A shape is a document with a placeholder for each value, except for its type. The entries of one
// shape have one column for each field. A finder that runs on the shape thus learns which column to read.
//
// A table is compressed, and consists of parts that start with their length. The first part has the
// rows: for each entry, the index of its shape and the microseconds since the previous entry. For each
// shape follow its syntax, the size of its largest entry, its source, the number of its columns, and a
// part for each column. A column has a cell for each row of its shape, but omits the repeats at its end.
const (
	// maxTable and maxRawTable limit the bytes of a table after and before its compression.
	maxTable    = 64 << 10
	maxRawTable = 1 << 20

	// Of the texts that a chart skips, a table keeps those that may name a group: up to maxLabels
	// different texts for each path, of up to maxLabelLen bytes. It drops the others, such as IDs and times.
	maxLabels   = 100
	maxLabelLen = 64
)

// A cell starts with one of these numbers. In a cellValue, the higher bits hold the length of the value that follows.
const (
	cellRepeat  = 0 // equals the cell above it
	cellDropped = 2
	cellValue   = 1
	cellQuoted  = 1 << 1
	cellNull    = 1 << 2
	cellLenBits = 3
)

// The options are valid, so the constructors cannot fail.
var (
	tableEncoder = sync.OnceValue(func() *zstd.Encoder {
		encoder, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(maxTable))
		return encoder
	})
	tableDecoder = sync.OnceValue(func() *zstd.Decoder {
		decoder, _ := zstd.NewReader(nil, zstd.WithDecoderMaxMemory(2*maxRawTable))
		return decoder
	})
)

// tableBuilder builds the table of one block.
type tableBuilder struct {
	rows    []byte
	at      int64 // of the last row, in Unix microseconds
	shapes  []*shapeBuilder
	indexes map[string]int             // of the shapes, by their syntax and source
	labels  map[string]map[string]bool // the kept texts, by their path
	size    int
	refused bool // the block gets no table

	// These describe the current entry.
	content document
	source  []byte // its syntax and its shape so far
	copied  int    // bytes of content that source covers
	cells   []pendingCell
	text    []byte // holds the paths and values of cells
}

type shapeBuilder struct {
	source  string // starts with the syntax
	largest int
	columns []columnBuilder
}

type columnBuilder struct {
	cells   []byte
	last    []byte // the last cell that is not a repeat
	repeats int    // of last; they are not yet in cells
}

// pendingCell is a field whose column is not yet known.
type pendingCell struct {
	path, cell Range // in tableBuilder.text
	value      int   // the start of the value within cell
	isDigits   bool  // the value is a number as JSON or CBOR writes it
}

func newTableBuilder() *tableBuilder {
	return &tableBuilder{indexes: make(map[string]int), labels: make(map[string]map[string]bool)}
}

// beginRow starts the next entry, whose fields and end must follow.
func (t *tableBuilder) beginRow(content document) {
	t.content = content
	t.source = append(t.source[:0], byte(content.syntax))
	t.copied = 0
	t.cells = t.cells[:0]
	t.text = t.text[:0]
}

// addField adds a field, whose token has the given place in a JSON or CBOR document.
func (t *tableBuilder) addField(f field, token Range) {
	t.refused = t.refused || len(t.text) > maxRawTable
	if t.refused {
		return
	}

	if t.content.syntax == syntaxText {
		token = Range{0, len(t.content.source)}
	}
	if f.empty == "" && !f.isType() {
		t.source = append(t.source, t.content.source[t.copied:token.Start]...)
		t.source = append(t.source, t.placeholder(f)...)
		t.copied = token.End
	}

	header := uint64(len(f.value))<<cellLenBits | cellValue
	if f.quoted {
		header |= cellQuoted
	}
	if f.null {
		header |= cellNull
	}

	c := pendingCell{isDigits: t.content.syntax != syntaxText && !f.quoted && len(f.value) > 0 && isDigit(f.value[0])}
	c.path.Start = len(t.text)
	t.text = append(t.text, f.path[:min(len(f.path), maxPathLen)]...)
	c.path.End = len(t.text)
	c.cell.Start = len(t.text)
	t.text = binary.AppendUvarint(t.text, header)
	c.value = len(t.text)
	t.text = append(t.text, f.value...)
	c.cell.End = len(t.text)
	t.cells = append(t.cells, c)
}

// placeholder returns what stands for a value in a shape. A finder looks at the value of a field
// without a name, so the placeholder for such a value is of the same sort.
func (t *tableBuilder) placeholder(f field) string {
	if len(f.path) > 0 {
		return "0"
	}

	switch _, _, isReading := chartValue(f.value); {
	case isReading:
		return "0"
	case t.content.isBlank():
		return ""
	case t.content.isInvalidJSON():
		return "{"
	default:
		return "-"
	}
}

// endRow ends the current entry.
func (t *tableBuilder) endRow(r *store.Record, at time.Time) {
	t.refused = t.refused || t.size > maxRawTable || !time.UnixMicro(at.UnixMicro()).Equal(at)
	if t.refused {
		return
	}

	t.source = append(t.source, t.content.source[t.copied:]...)
	i, known := t.indexes[string(t.source)]
	if !known {
		i = len(t.shapes)
		t.shapes = append(t.shapes, &shapeBuilder{source: string(t.source), columns: make([]columnBuilder, len(t.cells))})
		t.indexes[t.shapes[i].source] = i
		t.size += len(t.source) + len(t.cells)*sizeOf[columnBuilder]()
	}

	shape := t.shapes[i]
	if len(shape.columns) != len(t.cells) { // an event is not checked for valid JSON
		t.refused = true
		return
	}
	shape.largest = max(shape.largest, len(r.Data))
	for j, c := range t.cells {
		t.addCell(&shape.columns[j], c)
	}

	t.rows = binary.AppendUvarint(t.rows, uint64(i))
	t.rows = binary.AppendVarint(t.rows, at.UnixMicro()-t.at)
	t.at = at.UnixMicro()
}

func (t *tableBuilder) addCell(column *columnBuilder, c pendingCell) {
	cell := t.text[c.cell.Start:c.cell.End]
	if !bytes.Equal(cell, column.last) && !t.keeps(c) {
		cell = []byte{cellDropped}
	}
	if bytes.Equal(cell, column.last) {
		column.repeats++
		return
	}

	t.size += column.repeats + len(cell)
	for ; column.repeats > 0; column.repeats-- {
		column.cells = append(column.cells, cellRepeat)
	}
	column.cells = append(column.cells, cell...)
	column.last = column.cells[len(column.cells)-len(cell):]
}

// keeps reports whether the table needs a value. A chart skips every value that a table drops.
func (t *tableBuilder) keeps(c pendingCell) bool {
	value := t.text[c.value:c.cell.End]
	if c.isDigits || newReading(cellField(uint64(t.text[c.cell.Start]), value)).kind != skippedReading {
		return true
	}
	if len(value) > maxLabelLen {
		return false
	}

	path := t.text[c.path.Start:c.path.End]
	labels := t.labels[string(path)]
	if labels == nil {
		labels = make(map[string]bool)
		t.labels[string(path)] = labels
	}
	if len(labels) < maxLabels {
		labels[string(value)] = true
	}
	return labels[string(value)]
}

// table returns the compressed table, or nil if the block does not fit a table.
func (t *tableBuilder) table() []byte {
	if t.refused || t.size > maxRawTable {
		return nil
	}

	raw := appendSized(nil, t.rows)
	for _, shape := range t.shapes {
		raw = append(raw, shape.source[0])
		raw = binary.AppendUvarint(raw, uint64(shape.largest))
		raw = appendSized(raw, []byte(shape.source[1:]))
		raw = binary.AppendUvarint(raw, uint64(len(shape.columns)))
		for _, column := range shape.columns {
			raw = appendSized(raw, column.cells)
		}
	}

	table := tableEncoder().EncodeAll(raw, nil)
	if len(table) > maxTable {
		return nil
	}
	return slices.Clone(table) // drops the spare capacity
}

// appendSized is the inverse of cutSized.
func appendSized(dst, part []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(part)))
	return append(dst, part...)
}

func cutUvarint(data []byte) (n uint64, rest []byte) {
	n, size := binary.Uvarint(data)
	return n, data[size:]
}

// shape is a shape of a table, with its columns.
type shape struct {
	content document
	largest int // stored bytes
	columns []column
}

// cutShape decodes the shape that starts data. It reuses columns.
func cutShape(data []byte, columns []column) (s shape, rest []byte) {
	s.content.syntax = syntax(data[0])
	largest, rest := cutUvarint(data[1:])
	s.largest = int(largest)
	s.content.source, rest = cutSized(rest)

	s.columns = columns[:0]
	count, rest := cutUvarint(rest)
	for range count {
		var cells []byte
		cells, rest = cutSized(rest)
		s.columns = append(s.columns, cells)
	}
	return s, rest
}

// column holds the cells that have not been read yet.
type column []byte

// next moves to the next cell, and returns its header and its value. It returns cellRepeat after the last cell.
func (c *column) next() (header uint64, value []byte) {
	if len(*c) == 0 {
		return cellRepeat, nil
	}

	header, rest := cutUvarint(*c)
	size := header >> cellLenBits
	*c = rest[size:]
	return header, rest[:size]
}

// hasDropped reports whether the table has dropped a value of the column.
func (c column) hasDropped() bool {
	for len(c) > 0 {
		if header, _ := c.next(); header == cellDropped {
			return true
		}
	}
	return false
}

// cellField returns the field for a cell, without its path. A dropped cell has no value.
func cellField(header uint64, value []byte) field {
	return field{value: value, quoted: header&cellQuoted != 0, null: header&cellNull != 0}
}
