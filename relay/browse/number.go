package browse

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/base/input"
	"hearth/internal/series"
	"hearth/relay/admin"
)

// maxPathLen is the length in bytes of the longest path that names a chart or a column.
const maxPathLen = 200

// bareName names the value of an entry that has no fields.
var bareName = []byte("value")

func (f field) name() []byte {
	if len(f.path) == 0 {
		return bareName
	}
	return f.path
}

// NumericFields lists the first fields that a chart can draw. The names are safe to display.
func (r Record) NumericFields() []string {
	var names []string
	seen := make(map[string]bool)
	r.preview().walkIndexed(func(f field) bool {
		if _, _, ok := chartValue(f.value); !ok || len(f.path) > maxPathLen {
			return true
		}

		name := string(f.name())
		if IsFieldName(name) && !seen[name] {
			seen[name] = true
			names = append(names, name)
		}
		return len(names) < MaxFields
	})
	return names
}

// valueFinder reads the charted field of documents. It is not safe for concurrent use.
type valueFinder struct {
	name   string
	needle []byte     // JSON without escapes contains it if it has the field
	short  *condition // nil unless the name may be written as in a search
	filter prefilter  // replaces needle for such a name
	walker walker

	path  []byte             // of the field that a short name has last chosen
	paths admin.ReducedPaths // of all documents so far
}

// newValueFinder returns a finder for a [Field.Name], or for no field if name is empty. For
// shortName, see [Query.ShortNames].
func newValueFinder(name string, shortName bool) *valueFinder {
	v := &valueFinder{name: name, walker: walker{indexes: true}}
	if name != string(bareName) {
		last, _, _ := strings.Cut(name[strings.LastIndexByte(name, '.')+1:], "[")
		v.needle = []byte(last)
	}
	if shortName {
		v.short = newCondition(term{name: name, operator: "="})
		v.filter = newPrefilter([]word{newWord(string(v.needle))})
	}
	return v
}

// find returns the finite number in the field. Text such as "21.5" counts, because forms and many
// sensors send numbers that way. False, off and closed are 0, and their opposites are 1; only
// such words have states.
func (v *valueFinder) find(d document) (n float64, states series.StateSet, ok bool) {
	v.visit(d, func(f field) bool {
		n, states, ok = chartValue(f.value)
		return ok
	})

	switch {
	case !ok || v.short == nil:
	case states == 0 && v.paths.Number == "":
		v.paths.Number = shortenPath(v.path)
	case states != 0 && v.paths.State == "":
		v.paths.State = shortenPath(v.path)
	}
	return n, states, ok
}

// visit passes the field to use, which reports whether the field has a usable value. Of several
// visits, the last counts: the exact path wins over a path that a short name fits. Without the exact
// path, two such paths are noted as rivals.
func (v *valueFinder) visit(d document, use func(field) bool) {
	if v.name == "" || d.syntax == syntaxBinary || !v.mayOccurIn(d.source) {
		return
	}

	var hasExact, hasShort bool
	var rival string
	v.walker.walk(d, func(f field) bool {
		if string(f.name()) == v.name {
			hasExact = true
			v.path = append(v.path[:0], v.name...)
			return !use(f)
		}
		if v.short == nil || hasExact || f.inList && !v.short.walker.indexes {
			return true
		}

		switch named, _ := v.short.isNamed(f); {
		case !named:
		case !hasShort:
			hasShort = true
			v.path = append(v.path[:0], f.name()...)
			use(f)
		case !bytes.Equal(f.name(), v.path):
			rival = shortenPath(f.name())
		}
		return true
	})

	if rival != "" && !hasExact {
		v.paths.Merge(admin.ReducedPaths{Rivals: [2]string{shortenPath(v.path), rival}})
	}
}

func shortenPath(path []byte) string { return escape.Abbreviate(string(path), maxPathLen) }

// ambiguousError reports that a short name fits two different fields.
func ambiguousError(first, second string) error {
	err := fmt.Errorf("the field's name fits both %s and %s", escape.Quote(first), escape.Quote(second))
	return cause.WithHint(err, "write the whole path of the field that you mean")
}

func (v *valueFinder) mayOccurIn(source []byte) bool {
	if v.short != nil {
		return v.filter.mayContain(source)
	}
	return bytes.Contains(source, v.needle) || bytes.IndexByte(source, '\\') >= 0
}

func chartValue(text []byte) (n float64, states series.StateSet, ok bool) {
	text = escape.StripColors(text)
	if n, ok := parseNumber(text); ok {
		return n, 0, true
	}
	return series.ParseBoolean(text)
}

func (r Record) walkIndexed(visit func(field) bool) {
	if d := r.document(); d.syntax != syntaxBinary {
		w := walker{indexes: true, path: make([]byte, 0, 32), levels: make([]level, 0, 4)} // enough for most records
		w.walk(d, visit)
	}
}

// parseNumber parses a decimal number. It may have a sign, unless that makes it a phone number.
func parseNumber(text []byte) (float64, bool) {
	text = bytes.TrimSpace(text)
	if len(text) == 0 || text[0] == '+' && input.IsPhoneNumber(string(text)) {
		return 0, false
	}
	for _, c := range text {
		if !isDigit(c) && strings.IndexByte("+-.eE", c) < 0 {
			return 0, false
		}
	}

	n, err := strconv.ParseFloat(string(text), 64)
	return n, err == nil
}

// spelling returns a value without color codes, and a whole number such as "21.0" in its shortest form.
func spelling(value []byte) string {
	text := string(escape.StripColors(value))
	if number, ok := input.PlainNumber(text); ok {
		return number
	}
	return text
}
