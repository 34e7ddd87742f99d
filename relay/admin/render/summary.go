package render

import (
	"bytes"
	"encoding/json/jsontext"
	"slices"
	"strings"
)

const (
	// maxSummaryInput is the number of bytes read from an event. The useful fields
	// usually come before large ones, or are the large ones.
	maxSummaryInput = 8 << 10

	// maxSummaryLen is in characters, and exceeds the width of any list row.
	maxSummaryLen = 240

	// maxValueLen and maxNameLen limit each field except the headline, in characters.
	maxValueLen = 60
	maxNameLen  = 40
)

// headlineFields lists the fields that describe an event, best first. The headline is
// shown without its field name.
var headlineFields = []string{"message", "title", "summary", "text", "subject", "description", "name", "error", "reason"}

// member is an event field, formatted for display.
type member struct {
	name, value string
	scalar      bool // a string, number or boolean
}

// Summary summarizes a JSON event in one line: the most descriptive value, then the other
// fields, shortened. It returns "" if event is not an object.
func Summary(event []byte) string {
	members := parseMembers(event)
	headline := -1
	for _, name := range headlineFields {
		if headline = slices.IndexFunc(members, func(m member) bool { return m.name == name && m.scalar }); headline >= 0 {
			break
		}
	}
	var parts, ids, nested []string
	if headline >= 0 {
		parts = append(parts, members[headline].value)
	}
	for i, m := range members {
		switch {
		case i == headline:
		case !m.scalar:
			nested = append(nested, Line(m.name, maxNameLen))
		case m.name == "id" || strings.HasSuffix(m.name, "_id"): // IDs are of little use to readers
			ids = append(ids, m.format())
		default:
			parts = append(parts, m.format())
		}
	}
	return Line(strings.Join(slices.Concat(parts, ids, nested), " · "), maxSummaryLen)
}

func (m member) format() string { return Line(m.name, maxNameLen) + " " + Line(m.value, maxValueLen) }

// parseMembers returns the members in the first maxSummaryInput bytes, except the type,
// nulls and empty strings. The members of "data", where hooks put the payload, replace it
// and a later "body", which repeats them.
func parseMembers(event []byte) (members []member) {
	event = event[:min(len(event), maxSummaryInput)]
	d := jsontext.NewDecoder(bytes.NewReader(event), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	if t, err := d.ReadToken(); err != nil || t.Kind() != jsontext.KindBeginObject {
		return nil
	}
	hasData := false
	for d.PeekKind() == jsontext.KindString {
		name, err := d.ReadToken()
		if err != nil {
			break
		}
		m := member{name: name.String()}
		if nested := d.PeekKind(); nested == jsontext.KindBeginObject || nested == jsontext.KindBeginArray {
			if m.name == "data" && nested == jsontext.KindBeginObject {
				hasData = true
				members = append(members, parseMembers(bytes.TrimLeft(event[d.InputOffset():], ": \t\r\n"))...)
			} else {
				members = append(members, m)
			}
			if d.SkipValue() != nil {
				break
			}
			continue
		}
		at := d.InputOffset()
		value, err := d.ReadToken()
		m.value, m.scalar = value.String(), true
		if err != nil || d.InputOffset() == int64(len(event)) { // a number at the end of the input was truncated
			m.value = partialString(event[at:])
		}
		if value.Kind() != jsontext.KindNull && m.value != "" && m.name != "type" && (m.name != "body" || !hasData) {
			members = append(members, m)
		}
		if err != nil {
			break
		}
	}
	return members
}

// partialString decodes a truncated string value. It returns "" for other values.
func partialString(rest []byte) string {
	_, rest, ok := bytes.Cut(rest, []byte(`"`))
	if !ok {
		return ""
	}
	return string(unescape(rest[:len(rest)-partialRuneLen(rest)]))
}
