package browse

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"hearth/internal/admin"
)

// maxColumns limits the columns for fields in CSV. A record with further fields also has its
// whole content in a last column.
const maxColumns = 100

// byteOrderMark tells a spreadsheet that the file is UTF-8.
const byteOrderMark = "\uFEFF"

// saveCSV reads the matches twice: for the header, and for the rows. Keeping the rows instead
// would take unbounded memory, or put decrypted entries into a temporary file. For the header,
// the relay sends only the matches that add a column.
func (r *Reader) saveCSV(ctx context.Context, out io.Writer, q Query, progress func(done, total uint64)) (uint64, error) {
	devices, err := r.deviceNames(ctx)
	if err != nil {
		return 0, err
	}

	samples := q
	samples.newColumns = !r.Unlocked() && q.Limit <= 0

	t := newTable(r.events, devices)
	last := uint64(0)
	for page, err := range r.Pages(ctx, samples) {
		if err != nil {
			return 0, err
		}
		for _, record := range page.Records {
			if !r.omits(record) {
				t.fill(record)
			}
		}
		last = page.Last
		progress(page.Done/2, page.Total)
	}

	if _, err := out.Write(t.header()); err != nil {
		return 0, err
	}

	q.Before = last + 1 // newer entries may have other fields
	secondHalf := func(done, total uint64) { progress((total+done)/2, total) }
	return r.writeLines(ctx, out, q, secondHalf, t.appendRow)
}

// deviceNames returns the names of the access keys by their IDs, if the source lists them.
func (r *Reader) deviceNames(ctx context.Context) (map[string]string, error) {
	owner, ok := r.source.(admin.Reader)
	if !ok {
		return nil, nil
	}
	keys, err := owner.Keys(ctx)
	if err != nil && !isMissing(err) {
		return nil, err
	}

	names := make(map[string]string)
	for _, key := range keys {
		names[key.ID] = key.Name
	}
	return names, nil
}

// table arranges the fields of records in columns, in the order of their first appearance.
type table struct {
	events   bool
	devices  map[string]string // names by key ID
	walker   walker
	names    []string
	index    map[string]int // of names
	cells    [][]byte       // of the current row, encoded
	overflow bool           // some record does not fit the columns
}

func newTable(events bool, devices map[string]string) *table {
	return &table{events: events, devices: devices, walker: walker{indexes: true}, index: make(map[string]int)}
}

// extend adds the columns that a record needs, and reports whether that changes the header.
func (t *table) extend(r Record) bool {
	columns := len(t.names)
	overflow := t.overflow
	t.fill(r)
	return len(t.names) > columns || t.overflow != overflow
}

// fill sets the cells for a record, and adds the columns that it needs. It reports whether every
// field has found a cell.
func (t *table) fill(r Record) (fits bool) {
	for i := range t.cells {
		t.cells[i] = t.cells[i][:0]
		if cap(t.cells[i]) > previewSize {
			t.cells[i] = nil
		}
	}

	switch d := r.document(); {
	case !r.State.readable():
		fits = t.set([]byte("state"), []byte(r.State.String()))
	case d.syntax == syntaxBinary:
		fits = t.set([]byte("base64"), base64.StdEncoding.AppendEncode(nil, d.source))
	default:
		fits = true
		t.walker.walk(d, func(f field) bool {
			omitted := f.null || t.events && string(f.path) == "type"
			if !omitted {
				stored := t.set(f.name(), f.value)
				fits = fits && stored
			}
			return true
		})
	}

	t.overflow = t.overflow || !fits
	return fits
}

// set fills a cell. It fails if the name can have no column, or repeats within the record.
func (t *table) set(name, value []byte) bool {
	if len(name) > maxPathLen {
		return false
	}

	i, ok := t.index[string(name)]
	if !ok {
		i = len(t.names)
		if i == maxColumns {
			return false
		}
		t.index[string(name)] = i
		t.names = append(t.names, string(name))
		t.cells = append(t.cells, nil)
	}

	if len(t.cells[i]) > 0 {
		return false
	}
	t.cells[i] = appendCell(t.cells[i], value)
	return true
}

func (t *table) header() []byte {
	titles := []string{"position", "time", "epoch", "writer"}
	if t.events {
		titles[2] = "type"
	}
	line := []byte(byteOrderMark + strings.Join(titles, ","))

	names := slices.Clip(t.names)
	if t.overflow {
		names = append(names, "whole content")
	}
	for _, name := range names {
		for slices.Contains(titles, name) {
			name = "content." + name
		}
		titles = append(titles, name)
		line = appendCell(append(line, ','), []byte(name))
	}
	return append(line, "\r\n"...)
}

func (t *table) appendRow(line []byte, r Record) []byte {
	line = strconv.AppendUint(line, r.Position, 10)
	line = r.Time.Local().AppendFormat(append(line, ','), time.DateTime)
	if t.events {
		line = appendCell(append(line, ','), []byte(r.Type))
	} else {
		line = strconv.AppendUint(append(line, ','), uint64(r.Epoch), 10)
	}
	writer := cmp.Or(r.Actor.Name, r.Actor.ID, r.Writer) // a device publishes under its key's ID
	line = appendCell(append(line, ','), []byte(cmp.Or(t.devices[writer], writer)))

	fits := t.fill(r)
	for _, cell := range t.cells {
		line = append(append(line, ','), cell...)
	}

	if t.overflow {
		line = append(line, ',')
	}
	if !fits {
		d := r.document()
		if d.syntax == syntaxBinary {
			d.source = base64.StdEncoding.AppendEncode(nil, d.source)
		}
		line = appendCell(line, d.source)
	}
	return append(line, "\r\n"...)
}

// appendCell appends a number as it is, and text in quotes. An apostrophe precedes text that
// begins like a formula. encoding/csv would leave "a;=b" unquoted, which a spreadsheet that also
// splits at semicolons reads as two cells.
func appendCell(line, value []byte) []byte {
	trimmed := bytes.TrimSpace(value)
	if _, ok := parseNumber(trimmed); ok || len(value) == 0 {
		return append(line, trimmed...)
	}

	line = append(line, '"')
	start := bytes.TrimSpace(trimSpace(value)) // a spreadsheet may drop control characters
	if len(start) > 0 && strings.IndexByte("=+-@", start[0]) >= 0 {
		line = append(line, '\'')
	}
	for _, c := range value {
		if c == '"' {
			line = append(line, '"')
		}
		line = append(line, c)
	}
	return append(line, '"')
}
