package browse

import (
	"bytes"
	"encoding/json/jsontext"
	"strconv"
)

// field is a value in a document. It is valid only during its visit.
type field struct {
	path   []byte // the names that lead to it, as in "container.id"; empty for a bare value
	shared int    // bytes at the start of path that the previous field had too
	value  []byte // without quotes and escapes; empty for an empty object or array
	quoted bool   // the value is a string
	null   bool   // also for NaN in JSON
	inList bool   // some name of its path holds a list
	empty  string // [] or {}, for an empty list or object
	opens  byte   // [ or {, for the start of a list or object; see walker.containers
	depth  int    // the lists and objects around it, plus one
	index  int    // among the fields of its document, without the starts of lists and objects
}

func (f field) hasValue() bool { return !f.null && len(f.value) > 0 }

// isType reports whether the field names the type of its event or entry.
func (f field) isType() bool { return !f.inList && string(f.path) == "type" }

// recentPath returns the path. Of a long path, it returns only the names that the previous field
// lacked, because searching each whole path would take quadratic time.
func (f field) recentPath() []byte {
	if len(f.path) > maxPathLen {
		return f.path[f.shared:]
	}
	return f.path
}

// walker visits the fields of documents. It reads JSON and CBOR's diagnostic notation alike,
// which no JSON decoder does. It validates nothing, does not recurse, and reuses its buffers.
type walker struct {
	indexes    bool // whether paths include array indexes, as in "load[0]"
	containers bool // whether the start of each named list or object is visited too

	path     []byte
	shared   int
	levels   []level
	unquoted []byte

	nameAt, valueAt Range // the tokens of the last name and of the visited value, in the source
}

// level is an open object or array.
type level struct {
	pathLen int
	array   bool
	inList  bool // this or an outer level is an array
	count   int  // values so far
}

// walk calls visit for each field until it returns false. Text and binary content are one field.
func (w *walker) walk(d document, visit func(field) bool) {
	if d.syntax == syntaxText || d.syntax == syntaxBinary {
		visit(field{value: d.source})
		return
	}

	w.levels = append(w.levels[:0], level{})
	w.cutPath()
	index := 0
	for rest := d.source; len(rest) > 0; {
		token := rest[:tokenLen(rest)]
		w.valueAt.Start = len(d.source) - len(rest)
		w.valueAt.End = w.valueAt.Start + len(token)
		rest = trimSpace(rest[len(token):])

		var next byte
		if len(rest) > 0 {
			next = rest[0]
		}
		if next == ':' || next == ',' {
			rest = rest[1:]
		}

		value, ok := w.consume(token, next)
		if !ok {
			if w.containers && !w.visitContainer(token[0], visit) {
				return
			}
			continue
		}

		f := field{path: w.path, shared: w.shared, value: value, quoted: token[0] == '"', depth: len(w.levels), index: index}
		if !f.quoted && !isDigit(token[0]) {
			f.null = string(token) == "null" || d.syntax == syntaxJSON && isNaN(token)
		}
		f.inList = w.top().inList
		switch token[0] {
		case ']':
			f.empty = "[]"
		case '}':
			f.empty = "{}"
		}

		w.shared = len(w.path)
		index++
		if !visit(f) {
			return
		}
	}
}

// visitContainer visits the list or object that a token has opened, if any, and reports whether to continue.
func (w *walker) visitContainer(token byte, visit func(field) bool) bool {
	if token != '[' && token != '{' || len(w.path) == 0 {
		return true
	}
	return visit(field{path: w.path, opens: token, inList: w.levels[len(w.levels)-2].inList})
}

// consume processes a token that precedes the byte next, and reports whether it completes a field.
func (w *walker) consume(token []byte, next byte) (value []byte, ok bool) {
	switch c := token[0]; {
	case c == '{' || c == '[':
		w.beginValue()
		w.levels = append(w.levels, level{pathLen: len(w.path), array: c == '[', inList: c == '[' || w.top().inList})
	case c == '}' || c == ']':
		empty := w.top().count == 0
		w.cutPath()
		w.levels = w.levels[:max(1, len(w.levels)-1)]
		return nil, empty
	case isDelimiter[c]:
	case next == '(' && isDigit(c): // a CBOR tag
	case next == ':':
		w.nameAt = w.valueAt
		w.cutPath()
		if len(w.path) > 0 {
			w.path = append(w.path, '.')
		}
		w.path = append(w.path, w.unquote(token)...)
	default:
		w.beginValue()
		return w.unquote(token), true
	}
	return nil, false
}

func (w *walker) top() *level { return &w.levels[len(w.levels)-1] }

// cutPath returns to the path of the innermost object or array.
func (w *walker) cutPath() {
	w.path = w.path[:w.top().pathLen]
	w.shared = min(w.shared, len(w.path))
}

func (w *walker) beginValue() {
	top := w.top()
	if top.array && w.indexes {
		w.cutPath()
		w.path = append(w.path, '[')
		w.path = strconv.AppendInt(w.path, int64(top.count), 10)
		w.path = append(w.path, ']')
	}
	top.count++
}

func (w *walker) unquote(token []byte) []byte {
	if token[0] != '"' {
		return token
	}
	if bytes.IndexByte(token, '\\') < 0 {
		if last := len(token) - 1; last > 0 && token[last] == '"' {
			return token[1:last]
		}
		return token[1:]
	}
	w.unquoted, _ = jsontext.AppendUnquote(w.unquoted[:0], token) // a truncated string yields its start
	return w.unquoted
}

// isDelimiter marks the bytes that are tokens of their own. In CBOR, "_" marks an indefinite length.
var isDelimiter = [256]bool{
	'{': true, '}': true, '[': true, ']': true, '(': true, ')': true, ',': true, ':': true, '_': true,
	' ': true, '\t': true, '\r': true, '\n': true,
}

// tokenLen returns the length of the delimiter, string or literal that starts source.
func tokenLen(source []byte) int {
	if source[0] != '"' {
		n := 0
		for n < len(source) && !isDelimiter[source[n]] {
			n++
		}
		return max(n, 1)
	}

	for i := 1; i < len(source); i++ {
		switch source[i] {
		case '\\':
			i++
		case '"':
			return i + 1
		}
	}
	return len(source)
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
