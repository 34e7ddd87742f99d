package browse

import (
	"bytes"
	"strings"

	"hearth/internal/base/escape"
	"hearth/internal/series"
	"hearth/relay/admin"
)

// readingKind says what a match has in the charted field.
type readingKind uint8

const (
	noReading    readingKind = iota // the match lacks the field
	valueReading                    // a number or a state
	gapReading                      // null, or a word for "offline"
	skippedReading
	invalidReading // the match lacks the field because it is invalid JSON
)

// reading is the charted field of a match.
type reading struct {
	kind   readingKind
	value  float64
	states series.StateSet // 0 for a number
}

// newReading classifies the value of a field. Text such as "21.5" counts, because forms and many
// sensors send numbers that way. False, off and closed are 0, and their opposites are 1.
func newReading(f field) reading {
	if value, states, ok := chartValue(f.value); ok {
		return reading{kind: valueReading, value: value, states: states}
	}

	word := string(bytes.TrimSpace(escape.StripColors(f.value)))
	if isNull(f) || strings.EqualFold(word, "unavailable") || strings.EqualFold(word, "unknown") {
		return reading{kind: gapReading}
	}
	return reading{kind: skippedReading}
}

// isNull reports whether a field is null or NaN, also as a line of text or in CBOR.
func isNull(f field) bool {
	word := bytes.TrimSpace(f.value)
	return f.null || !f.quoted && len(word) > 0 && (bytes.Equal(word, nullWord) || isNaN(word))
}

// valueFinder finds the charted or changing field of documents. Its choice depends only on the names
// in a document, so a table's shape leads to the same field. It is not safe for concurrent use.
type valueFinder struct {
	name   string
	needle []byte     // JSON without escapes contains it if it has the field
	short  *condition // nil unless the name may be written as in a search
	filter prefilter  // replaces needle for such a name
	walker walker

	choice
	value    []byte // the buffer of the found field
	lastPath string // saves shortPath an allocation
}

// newValueFinder returns a finder for a [Field.Name], or for no field if name is empty. For
// shortName, see [Query.ShortNames].
func newValueFinder(name string, shortName bool) *valueFinder {
	v := &valueFinder{name: name, walker: walker{indexes: true, containers: true}}
	if !strings.EqualFold(name, string(bareName)) {
		last, _, _ := strings.Cut(name[strings.LastIndexByte(name, '.')+1:], "[")
		v.needle = []byte(last)
	}
	if shortName && name != "" {
		v.short = newCondition(term{name: name, operator: "="})
		v.filter = newPrefilter([]word{newWord(string(v.needle))})
	}
	return v
}

// find returns the field that the name fits best, which is valid until the next call. For a list, an
// object, or a field within a list that the name has no index for, isValue is false.
func (v *valueFinder) find(d document) (found field, isValue bool) {
	v.reset()
	if v.name == "" || d.syntax == syntaxBinary || d.isBlank() || !v.mayOccurIn(d.source) {
		return found, false
	}

	v.walker.walk(d, func(f field) bool {
		if v.mayName(f.path) && v.prefers(f, v.fit(f)) {
			v.value = append(v.value[:0], f.value...)
			found = f
		}
		return v.best != fitsExactly
	})

	found.path = v.path
	found.value = v.value
	return found, v.best > fitsLoosely && found.opens == 0 && found.empty == ""
}

// mayName rules out most paths, faster than fit would.
func (v *valueFinder) mayName(path []byte) bool {
	return len(path) == len(v.name) || len(path) == 0 || v.short != nil && v.short.mayName(path)
}

// fit rates a field. Depth does not count, because a plug has both POWER and ENERGY.Power.
func (v *valueFinder) fit(f field) nameFit {
	if string(f.name()) == v.name {
		switch f.opens {
		case '{':
			return fitsLoosely
		case '[':
			return fitsFolded
		default:
			return fitsExactly
		}
	}
	if v.short == nil {
		return fitsNot
	}

	lacksIndex := f.inList && !v.short.walker.indexes
	if lacksIndex && len(f.path) <= maxPathLen {
		f.path = listIndex().ReplaceAll(f.path, nil)
	}

	switch named, _ := v.short.isNamed(f); {
	case !named:
		return fitsNot
	case f.opens == '{' || lacksIndex:
		return fitsLoosely
	default:
		return fitsEnd
	}
}

// read returns the reading of a document.
func (v *valueFinder) read(d document) reading {
	f, isValue := v.find(d)
	return v.classify(d, f, isValue)
}

// classify returns the reading for the last result of find.
func (v *valueFinder) classify(d document, f field, isValue bool) reading {
	switch {
	case isValue:
		return newReading(f)
	case v.best != fitsNot:
		return reading{kind: skippedReading}
	case v.name != "" && d.isInvalidJSON():
		return reading{kind: invalidReading}
	default:
		return reading{}
	}
}

// shortPath returns the path that a short name has last fitted, or "" for a whole path.
func (v *valueFinder) shortPath() string {
	if v.short == nil || v.best == fitsNot {
		return ""
	}
	if string(v.path) != v.lastPath {
		v.lastPath = shortenPath(v.path)
	}
	return v.lastPath
}

// ambiguity returns the tie in the last document, or nil.
func (v *valueFinder) ambiguity() *admin.Ambiguity { return v.tie(v.name) }

func (v *valueFinder) mayOccurIn(source []byte) bool {
	if v.short != nil {
		return v.filter.mayContain(source)
	}
	return bytes.Contains(source, v.needle) || bytes.IndexByte(source, '\\') >= 0
}
