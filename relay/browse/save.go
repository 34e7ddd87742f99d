package browse

import (
	"bufio"
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json/jsontext"
	"fmt"
	"io"

	"hearth/relay/store"
)

// Format is the format of saved records.
type Format struct {
	csv     bool
	columns Columns
}

// Formats.
var (
	JSONLines = Format{}
	CSV       = CSVWith(Columns{})
)

// CSVWith is like [CSV] with chosen columns.
func CSVWith(c Columns) Format { return Format{csv: true, columns: c} }

// Save writes the matches to w, oldest first, and returns their number. An unlocked reader omits
// key entries. It calls progress, if not nil, with counts of positions.
func (r *Reader) Save(ctx context.Context, w io.Writer, f Format, q Query, progress func(done, total uint64)) (count uint64, err error) {
	q.Backward = false
	q.Preview = false
	if progress == nil {
		progress = func(_, _ uint64) {}
	}

	out := bufio.NewWriterSize(w, 64<<10)
	if f.csv {
		count, err = r.saveCSV(ctx, out, f.columns, q, progress)
	} else {
		count, err = r.writeLines(ctx, out, q, progress, func(line []byte, record Record) ([]byte, error) { return appendJSON(line, record), nil })
	}
	if err != nil {
		return count, err
	}
	return count, out.Flush()
}

func (r *Reader) writeLines(ctx context.Context, out io.Writer, q Query, progress func(done, total uint64), appendLine func([]byte, Record) ([]byte, error)) (count uint64, err error) {
	var line []byte
	for record, err := range r.Records(ctx, q, progress) {
		if err != nil {
			return count, err
		}
		if r.omits(record) {
			continue
		}

		line, err = appendLine(line[:0], record)
		if err != nil {
			return count, err
		}
		if _, err := out.Write(line); err != nil {
			return count, err
		}
		count++
	}
	return count, nil
}

func (r *Reader) omits(record Record) bool { return r.Unlocked() && record.State == StreamKey }

// appendJSON appends a line with an event's envelope, or with an object for an entry. The member
// "json", "text" or "base64" of that object holds the content, byte for byte.
func appendJSON(line []byte, r Record) []byte {
	if r.isEvent() {
		line = append(line, r.Data...)
		return append(r.Change.appendMembers(line), '\n')
	}

	line = fmt.Appendf(line, `{"seq":%d,"ts":"%s","epoch":%d,"writer":`, r.Position, store.AppendTime(nil, r.Time), r.Epoch)
	line = store.AppendID(line, r.Writer)
	if !r.State.readable() {
		line = fmt.Appendf(line, `,"state":%q`, r.State)
	}

	switch {
	case !r.State.readable() || !isText(r.Content):
		line = append(line, `,"base64":"`...)
		line = base64.StdEncoding.AppendEncode(line, r.Content)
		line = append(line, '"')
	case isJSONLine(r.Content):
		line = append(line, `,"json":`...)
		line = append(line, r.Content...)
	default:
		line = append(line, `,"text":`...)
		line, _ = jsontext.AppendQuote(line, r.Content) // fails only for invalid UTF-8
	}
	return append(r.Change.appendMembers(append(line, '}')), '\n')
}

// AppendJSON appends the record as a line of [JSONLines].
func (r Record) AppendJSON(line []byte) []byte { return appendJSON(line, r) }

// isJSONLine reports whether text is an object or array that a line can hold unchanged.
func isJSONLine(text []byte) bool {
	oneLine := len(bytes.TrimSpace(text)) == len(text) && !bytes.ContainsAny(text, "\r\n")
	return oneLine && startsLikeJSON(text) && jsontext.Value(text).IsValid()
}
