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

	"hearth/internal/base/clock"
	"hearth/relay/admin"
)

// maxColumns limits the columns for fields in CSV. A record with further fields also has its
// whole content in a last column.
const maxColumns = 100

// byteOrderMark tells a spreadsheet that the file is UTF-8.
const byteOrderMark = "\uFEFF"

// saveCSV reads all matches for the header, and keeps their rows. If the buffer fills, it reads
// the remaining matches again.
func (r *Reader) saveCSV(ctx context.Context, out io.Writer, c Columns, q Query, progress func(done, total uint64)) (uint64, error) {
	devices, err := r.deviceNames(ctx)
	if err != nil {
		return 0, err
	}

	t := newTable(r.events, devices)
	t.lasted = q.Changes != ""
	t.choose(c)
	if c.Only {
		return r.saveChosen(ctx, out, t, c.Empty, q, progress)
	}

	if q.Now.IsZero() { // both passes must agree whether the period has ended
		q.Now = clock.Now()
	}

	var buffer rowBuffer
	defer buffer.close()

	var count, total uint64
	rest := q
	rest.Skipped = nil // the first pass reports them
	rest.Warn = nil
	for page, err := range r.Pages(ctx, q) {
		if err != nil {
			return 0, err
		}
		for _, record := range page.Records {
			if !r.omits(record) && buffer.add(t.encode(record)) {
				rest.resumeAfter(record.Position)
				count++
			}
		}
		rest.Before = page.Last + 1 // newer entries may have other fields
		total = page.Total
		progress(page.Done/2, total)
	}

	if err := t.writeStart(out, &buffer); err != nil {
		return 0, err
	}
	if !buffer.isFull() {
		progress(total, total)
		return count, nil
	}

	secondHalf := func(done, remaining uint64) { progress(total-(remaining-done)/2, total) }
	more, err := r.writeLines(ctx, out, rest, secondHalf, t.appendRow)
	return count + more, err
}

// deviceNames returns the names of the access keys by their IDs, if the source lists them.
func (r *Reader) deviceNames(ctx context.Context) (map[string]string, error) {
	owner, ok := r.source.(admin.Reader)
	if !ok {
		return nil, nil
	}
	keys, err := owner.Keys(ctx)
	if err != nil {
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
	events       bool
	lasted       bool              // the records are changes
	devices      map[string]string // names by key ID
	walker       walker
	names        []string
	columnByName map[string]int
	cells        [][]byte       // of the current row, encoded
	line, text   []byte         // the buffers of encode and appendText
	overflow     bool           // some record does not fit the columns
	only         []chosenColumn // if set, the table gets no further columns
	ambiguity    error          // the first name that would mix two fields in its column
	recordType   []byte         // a buffer of fillChosen
}

func newTable(events bool, devices map[string]string) *table {
	return &table{events: events, devices: devices, walker: walker{indexes: true}, columnByName: make(map[string]int)}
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
	case t.only != nil:
		fits = true
		t.fillChosen(d)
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

	i, ok := t.columnByName[string(name)]
	if !ok {
		i = len(t.names)
		if i == maxColumns {
			return false
		}
		t.addColumn(string(name))
	}

	if len(t.cells[i]) > 0 {
		return false
	}
	t.cells[i] = appendCell(t.cells[i], value)
	return true
}

func (t *table) addColumn(name string) {
	t.columnByName[name] = len(t.names)
	t.names = append(t.names, name)
	t.cells = append(t.cells, nil)
}

func (t *table) header() []byte {
	titles := []string{"position", "time", "epoch", "writer"}
	if t.events {
		titles[2] = "type"
	}
	if t.lasted {
		titles = append(titles, "lasted")
	}
	line := []byte(byteOrderMark + strings.Join(titles, ","))

	names := slices.Clip(t.names)
	if t.overflow {
		names = append(names, "whole content")
	}

	var lastTitle string
	if t.lasted {
		lastTitle = ",cut"
		titles = append(titles, "cut")
	}
	for _, name := range names {
		for slices.Contains(titles, name) {
			name = "content." + name
		}
		titles = append(titles, name)
		line = appendCell(append(line, ','), []byte(name))
	}
	return append(line, lastTitle+"\r\n"...)
}

// writeStart writes the header and the buffered rows.
func (t *table) writeStart(out io.Writer, buffer *rowBuffer) error {
	line := t.header()
	if _, err := out.Write(line); err != nil {
		return err
	}

	return buffer.each(func(row csvRow) error {
		line = t.appendPadded(line[:0], row)
		_, err := out.Write(line)
		return err
	})
}

func (t *table) appendRow(line []byte, r Record) ([]byte, error) {
	line = t.appendPadded(line, t.encode(r))
	return line, t.ambiguity
}

// encode returns the row of a record, which is valid until the next call. It adds the columns that
// the record needs.
func (t *table) encode(r Record) csvRow {
	line := strconv.AppendUint(t.line[:0], r.Position, 10)
	line = appendLocalTime(append(line, ','), r.Time)
	if t.events {
		line = t.appendText(append(line, ','), r.Type)
	} else {
		line = strconv.AppendUint(append(line, ','), uint64(r.Epoch), 10)
	}
	writer := cmp.Or(r.Actor.Name, r.Actor.ID, r.Writer) // a device publishes under its key's ID
	line = t.appendText(append(line, ','), cmp.Or(t.devices[writer], writer))
	if t.lasted {
		line = r.Change.appendSeconds(append(line, ','), "")
	}

	fits := t.fill(r)
	for _, cell := range t.cells {
		line = append(append(line, ','), cell...)
	}
	t.line = line

	row := csvRow{columns: len(t.cells), cells: line}
	if t.lasted {
		row.cut = []byte(r.Change.cut())
	}
	if !fits {
		d := r.document()
		if d.syntax == syntaxBinary {
			d.source = base64.StdEncoding.AppendEncode(nil, d.source)
		}
		row.whole = appendCell(nil, d.source)
	}
	return row
}

// appendText is like [appendCell] for a string, which it converts without an allocation.
func (t *table) appendText(line []byte, text string) []byte {
	t.text = append(t.text[:0], text...)
	return appendCell(line, t.text)
}

// appendPadded appends a row with all columns of the header.
func (t *table) appendPadded(line []byte, row csvRow) []byte {
	line = append(line, row.cells...)
	for range len(t.names) - row.columns {
		line = append(line, ',')
	}
	if t.overflow {
		line = append(append(line, ','), row.whole...)
	}
	if t.lasted {
		line = append(append(line, ','), row.cut...)
	}
	return append(line, "\r\n"...)
}

// appendLocalTime appends t as time.DateTime does. Package time has a fast path only for RFC 3339.
func appendLocalTime(line []byte, t time.Time) []byte {
	line = t.Local().AppendFormat(line, time.RFC3339)
	i := bytes.LastIndexByte(line, 'T')
	line[i] = ' '
	return line[:i+1+len(time.TimeOnly)]
}

// appendCell appends a number as it is, and text in quotes. An apostrophe precedes text that
// begins like a formula. encoding/csv would leave "a;=b" unquoted, which a spreadsheet that also
// splits at semicolons reads as two cells.
func appendCell(line, value []byte) []byte {
	if len(value) == 0 {
		return line
	}

	isWord := 'a' <= value[0]|caseBit && value[0]|caseBit <= 'z' // spares most text the slower tests
	if !isWord {
		if _, ok := parseDecimal(value); ok {
			return append(line, bytes.TrimSpace(value)...)
		}
	}

	line = append(line, '"')
	if !isWord && startsFormula(value) {
		line = append(line, '\'')
	}
	if bytes.IndexByte(value, '"') >= 0 {
		value = bytes.ReplaceAll(value, []byte(`"`), []byte(`""`))
	}
	line = append(line, value...)
	return append(line, '"')
}

func startsFormula(value []byte) bool {
	start := bytes.TrimSpace(trimSpace(value)) // a spreadsheet may drop control characters
	return len(start) > 0 && strings.IndexByte("=+-@", start[0]) >= 0
}
