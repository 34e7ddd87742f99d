package browse

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/dustin/go-humanize"

	"hearth/internal/escape"
	"hearth/relay/console/render"
)

const (
	// maxRowLen is in characters, and exceeds the width of any row.
	maxRowLen = 240

	// maxNameLen and maxValueLen leave room for further fields, in characters.
	maxNameLen  = 40
	maxValueLen = 120

	// maxRowFields limits the fields from which a row chooses.
	maxRowFields = 64
)

const fieldSeparator = " · "

// headlines are the fields that describe an event best, and so come first in its row.
var headlines = []string{"message", "title", "summary", "text", "subject", "description", "name", "error", "reason"}

// Row is a record's content as one short line that is safe to display.
type Row []Span

// Span is a part of a row.
type Span struct {
	Text string
	Dim  bool // a name, a separator, or the description of unreadable content
}

func (r Row) String() string {
	var b strings.Builder
	for _, s := range r {
		b.WriteString(s.Text)
	}
	return b.String()
}

// Row returns the record's text or fields, or else a description with its size.
func (r Record) Row() Row {
	d := r.preview().document()
	if d.syntax == syntaxBinary {
		return Row{{Text: r.describe(), Dim: true}}
	}

	if d.syntax != syntaxText {
		fields := rowFields(d, r.isEvent())
		if len(fields) > 0 || r.isEvent() {
			return joinFields(fields)
		}
	}

	text := line(d.source, maxRowLen)
	switch {
	case len(r.Content) == 0:
		return Row{{Text: "empty", Dim: true}}
	case text == "":
		return Row{{Text: "white space", Dim: true}}
	default:
		return Row{{Text: text}}
	}
}

// preview returns r with only the start of large content.
func (r Record) preview() Record {
	if len(r.Content) > maxInline {
		r.Content = slices.Clone(r.Content[:previewSize])
		r.Data = slices.Clone(r.Data[:min(len(r.Data), previewSize)])
		r.Partial = true
	}
	return r
}

// describe names content that has no text.
func (r Record) describe() string {
	what := r.State.String()
	if r.State.readable() {
		what = "binary"
	}

	size := len(r.Content)
	if r.Partial {
		size = r.Size
	}
	return what + ", " + humanize.Bytes(uint64(size))
}

type rowField struct{ name, value string }

// rowFields lists the first fields that have a value. It omits an event's type, which has its own
// column. The members of "data", where hooks put the payload, replace a later "body", which repeats them.
func rowFields(d document, isEvent bool) []rowField {
	var fields []rowField
	hasData := false
	new(walker).walk(d, func(f field) bool {
		if f.null || len(f.value) == 0 {
			return true
		}

		name := line(f.path, maxNameLen)
		if isEvent && (name == "type" || name == "body" && hasData) {
			return true
		}
		if member, ok := strings.CutPrefix(name, "data."); ok && isEvent {
			name = member
			hasData = true
		}

		fields = append(fields, rowField{name, line(f.value, maxValueLen)})
		return len(fields) < maxRowFields
	})

	if isEvent {
		slices.SortStableFunc(fields, func(a, b rowField) int { return a.rank() - b.rank() })
	}
	return fields
}

// rank orders an event's fields by their use to a reader.
func (f rowField) rank() int {
	switch {
	case slices.Contains(headlines, f.name):
		return 0
	case f.name == "id" || strings.HasSuffix(f.name, "_id"):
		return 2
	default:
		return 1
	}
}

// joinFields formats fields as in "room attic · tags a, b", until the row is full.
func joinFields(fields []rowField) Row {
	var row Row
	length := 0
	for i, f := range fields {
		label := strings.TrimLeft(f.name+" ", " ")
		switch {
		case i > 0 && f.name == fields[i-1].name:
			label = ", "
		case i > 0:
			label = fieldSeparator + label
		}

		if length >= maxRowLen {
			return append(row, Span{Text: " …", Dim: true})
		}
		if label != "" {
			row = append(row, Span{Text: label, Dim: true})
		}
		row = append(row, Span{Text: f.value})
		length += utf8.RuneCountInString(label + f.value)
	}
	return row
}

// line formats the start of text for a row, in at most limit characters before escaping.
func line(text []byte, limit int) string {
	start := string(text[:min(len(text), previewSize+1)])
	start = escape.Abbreviate(start, previewSize)
	plain := escape.StripColors([]byte(start))
	composed := compose(plain) // the limit must not cut off an accent
	return render.Line(string(composed), limit)
}
