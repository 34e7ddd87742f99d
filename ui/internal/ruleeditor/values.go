package ruleeditor

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"slices"
	"strings"
	"time"
	"unicode"

	"hearth/internal/base/input"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
)

// decode reports whether text is JSON that fits into without unknown or duplicate fields.
func decode(text []byte, into any) bool {
	return json.Unmarshal(text, into, json.RejectUnknownMembers(true)) == nil
}

// encode returns value as JSON. Numbers in raw values stay as written.
func encode(value any, options ...json.Options) jsontext.Value {
	text, err := json.Marshal(value, append(options, json.Deterministic(true), jsontext.AllowInvalidUTF8(true))...)
	if err != nil {
		panic(err) // raw values are validated when they are read
	}
	return text
}

// equalJSON reports whether a and b are valid JSON and differ only in spelling or member order.
func equalJSON(a, b jsontext.Value) bool {
	var x, y any
	return decode(a, &x) && decode(b, &y) && slices.Equal(encode(x), encode(y))
}

func indent(value any) string { return string(encode(value, jsontext.WithIndent("  "))) }

// asciiMinus replaces the minus sign U+2212 and the en dash, which pasted numbers often have.
var asciiMinus = strings.NewReplacer("\u2212", "-", "\u2013", "-")

// parseValue reads typed text as JSON if it is valid JSON, and otherwise as a string. A number
// may have a typographic minus sign.
func parseValue(text string) jsontext.Value {
	text = strings.TrimSpace(text)
	if value := jsontext.Value(text); value.IsValid() {
		return value
	}
	if number := jsontext.Value(asciiMinus.Replace(text)); number.Kind() == '0' && number.IsValid() {
		return number
	}
	return encode(text)
}

// formatValue is the inverse of parseValue. It quotes a string only if necessary.
func formatValue(value jsontext.Value) string {
	var s string
	if decode(value, &s) && s != "" && isPlain(s) && !jsontext.Value(asciiMinus.Replace(s)).IsValid() {
		return s
	}
	return string(encode(value))
}

// isPlain reports whether s is one line without white space at either end.
func isPlain(s string) bool {
	return s == strings.TrimSpace(s) && !strings.ContainsFunc(s, unicode.IsControl)
}

// formatDuration rewrites a duration in the largest unit that divides it, as in "90
// minutes". It returns other text unchanged.
func formatDuration(text string) string {
	d, err := input.Duration(text)
	if err != nil || d <= 0 || d%time.Second != 0 {
		return text
	}
	return input.SpellDuration(d)
}

// splitNames splits a comma-separated list.
func splitNames(text string) []string {
	var list []string
	for name := range strings.SplitSeq(text, ",") {
		if name = strings.TrimSpace(name); name != "" {
			list = append(list, name)
		}
	}
	return list
}

// joinNames returns a comma-separated list and reports whether splitNames reverses it.
func joinNames(names []string) (text string, ok bool) {
	text = strings.Join(names, ", ")
	return text, slices.Equal(splitNames(text), names)
}

// streamText returns one stream in the form that splitStreams reads.
func streamText(ref admin.StreamRef) string {
	return format.StreamList(ref.Space, []string{ref.Name})
}

// splitStreams is the inverse of format.StreamList.
func splitStreams(text string) (space string, streams []string) {
	space, rest, ok := strings.Cut(text, " / ")
	if !ok {
		space, rest = format.DefaultSpace, text
	}
	streams = splitNames(rest)
	for i, name := range streams {
		if name == format.SystemStreamTitle {
			streams[i] = admin.RelayStream
		}
	}
	return strings.TrimSpace(space), streams
}

// joinStreams returns a list of streams and reports whether splitStreams reverses it.
func joinStreams(space string, streams []string) (text string, ok bool) {
	text = format.StreamList(space, streams)
	_, split := splitStreams(text)
	return text, slices.Equal(split, streams)
}

// mistakes collects the errors that a form finds without asking the relay.
type mistakes []admin.Mistake

func (m *mistakes) add(place, reason string) {
	*m = append(*m, admin.Mistake{Place: place, Reason: reason})
}

// require adds an error if text is blank.
func (m *mistakes) require(text, place, reason string) {
	if strings.TrimSpace(text) == "" {
		m.add(place, reason)
	}
}

// requireDuration adds an error unless text is a duration.
func (m *mistakes) requireDuration(text, place string) {
	if _, err := input.Duration(text); err != nil {
		m.add(place, "Enter a duration such as 10 minutes or 25 hours.")
	}
}

// allowDuration is like requireDuration, but accepts blank text.
func (m *mistakes) allowDuration(text, place string) {
	if strings.TrimSpace(text) != "" {
		m.requireDuration(text, place)
	}
}
