package browse

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/dustin/go-humanize"

	"hearth/internal/base/escape"
	"hearth/relay/admin/render"
)

const (
	// maxRowLen is in characters, and exceeds the width of any row.
	maxRowLen = 240

	// These lengths leave room for further fields, in characters.
	maxNameLen     = 40
	maxValueLen    = 120
	maxHeadlineLen = 200

	// maxRowFields limits the fields from which a row chooses. As many headlines may follow them.
	maxRowFields = 64
)

const fieldSeparator = " · "

// Row is a record's content as one short line that is safe to display.
type Row []Span

// Span is a part of a row.
type Span struct {
	Text        string
	Dim         bool // a name, a separator, or the description of unreadable content
	Match       bool // the search matches this text
	StartsField bool // the span is the first of a field, with its separator
}

func (r Row) String() string {
	var b strings.Builder
	for _, s := range r {
		b.WriteString(s.Text)
	}
	return b.String()
}

// format returns the row of the record's document. It starts with leads, and marks the fields that
// have passed a test.
func (r Record) format(d document, leads []rowField, m marker, omit []string) Row {
	if d.syntax == syntaxBinary {
		return Row{{Text: r.describe(), Dim: true}}
	}

	if d.syntax != syntaxText {
		fields := r.rowFields(d, leads, m)
		if len(fields) > 0 || r.isEvent() {
			hasColumn := func(f rowField) bool { return f.path != "" && !f.cut && slices.Contains(omit, f.path) }
			return joinFields(skipToMatch(slices.DeleteFunc(fields, hasColumn)))
		}
	}
	if slices.ContainsFunc(leads, func(f rowField) bool { return f.cut }) {
		return joinFields(leads)
	}

	text := line(d.source, maxRowLen)
	switch {
	case len(r.Content) == 0:
		return Row{{Text: "empty", Dim: true}}
	case text == "":
		return Row{{Text: "white space", Dim: true}}
	default:
		return Row{{Text: text, Match: len(m.passed) > 0}}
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

type rowField struct {
	name, value string
	path        string // empty in a list, or if it is long
	index       int    // among the document's fields; only a lead has it
	cut         bool   // the value lacks its start
	passed      bool
	rank        int
}

func (f rowField) length() int {
	return utf8.RuneCountInString(fieldSeparator + f.name + " " + f.value)
}

func (r Record) newRowField(f field, limit int) rowField {
	shown := rowField{name: line(r.rowName(f), maxNameLen), value: line(f.value, limit), rank: r.rank(f)}
	if !f.inList && len(f.path) <= maxPathLen {
		shown.path = string(f.path)
	}
	return shown
}

// rowName returns the path of a field, without the "data" in which hooks put an event's payload.
func (r Record) rowName(f field) []byte {
	if r.isEvent() {
		return bytes.TrimPrefix(f.path, []byte("data."))
	}
	return f.path
}

// walkRow visits the fields that a row can show. It omits an event's type, which has its own column.
// The members of "data" replace a later "body", which repeats them.
func (r Record) walkRow(d document, visit func(f field, index int)) {
	hasData := false
	index := -1
	new(walker).walk(d, func(f field) bool {
		index++
		isRepeated := string(f.path) == "type" || string(f.path) == "body" && hasData
		if r.isEvent() && isRepeated {
			return true
		}

		hasData = hasData || f.hasValue() && bytes.HasPrefix(f.path, []byte("data."))
		visit(f, index)
		return true
	})
}

// rowFields lists leads, the first fields that have a value, and the later headlines and matches.
// A field that has passed a test comes before the others, but in a list its neighbors identify it.
func (r Record) rowFields(d document, leads []rowField, m marker) []rowField {
	for i, lead := range leads {
		leads[i].passed = m.passes(lead.index)
	}

	var fields []rowField
	r.walkRow(d, func(f field, index int) {
		isLead := slices.ContainsFunc(leads, func(lead rowField) bool { return lead.index == index })
		isPassed := m.passes(index)
		if isLead || !f.hasValue() && !isPassed {
			return
		}

		limit, length := maxRowFields, maxValueLen
		isCharted := m.charted != "" && string(f.path) == m.charted
		if isPassed || isCharted || r.headline(f) >= 0 {
			limit, length = 2*maxRowFields, maxHeadlineLen
		}
		beforeMatch := len(m.passed) > 0 && index <= m.passed[0]
		if len(fields) >= limit && !beforeMatch {
			return
		}

		shown := r.newRowField(f, length)
		if isCharted {
			shown.rank = chartedRank
		}
		if isPassed {
			shown.passed = true
			shown.value = f.label(maxValueLen)
		}
		if isPassed && !f.inList {
			shown.rank = passedRank
		}
		fields = append(fields, shown)
	})

	slices.SortStableFunc(fields, func(a, b rowField) int { return a.rank - b.rank })
	return append(leads, fields...)
}

// skipToMatch replaces fields by an ellipsis if the first field that has passed a test would be beyond
// the row's end. The row keeps its first field, and the fields just before the match.
func skipToMatch(fields []rowField) []rowField {
	match := slices.IndexFunc(fields, func(f rowField) bool { return f.passed })
	if match < 2 || slices.ContainsFunc(joinFields(fields), func(s Span) bool { return s.Match }) {
		return fields
	}

	ellipsis := rowField{value: "…"}
	room := maxRowLen - fields[0].length() - ellipsis.length()
	kept := match
	for kept > 2 && fields[kept-1].length() < room {
		kept--
		room -= fields[kept].length()
	}
	return slices.Replace(fields, 1, kept, ellipsis)
}

// joinFields formats fields as in "room attic · tags a, b", until the row is full.
func joinFields(fields []rowField) Row {
	var row Row
	length := 0
	for i, f := range fields {
		if length >= maxRowLen {
			return append(row, Span{Text: " …", Dim: true})
		}

		separator := fieldSeparator
		label := strings.TrimLeft(f.name+" ", " ")
		switch {
		case i == 0:
			separator = ""
		case f.name == fields[i-1].name:
			separator = ", "
			label = ""
		}

		spans := Row{{Text: separator + label, Dim: true}, {Text: f.value}}
		if f.passed {
			spans = Row{{Text: separator, Dim: true}, {Text: label, Dim: true, Match: true}, {Text: f.value, Match: true}}
		}
		spans = slices.DeleteFunc(spans, func(s Span) bool { return s.Text == "" })
		if len(spans) > 0 {
			spans[0].StartsField = true
		}
		row = append(row, spans...)
		length += utf8.RuneCountInString(separator + label + f.value)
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
