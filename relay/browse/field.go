package browse

import (
	"strings"
	"unicode"

	"hearth/internal/base/escape"
	"hearth/internal/base/lazyregexp"
)

const (
	// maxTermValue is the length in bytes of the longest value that gets a term.
	maxTermValue = 400

	// MaxFields limits the fields that a record offers. A pull request from GitHub has about 500.
	MaxFields = 1000
)

var (
	plainName  = lazyregexp.New(`^[\pL\pN_.-]*[\pL\pN_]$`)
	plainValue = lazyregexp.New(`^[\pL\pN_.:/+@-]+$`)
	listIndex  = lazyregexp.New(`\[\d+\]`)
)

// Field is a field of a record, as a menu offers it.
type Field struct {
	Name   string // for [Round.Chart] and [Query.LatestBy]; safe to display
	Value  string // shortened; safe to display
	InList bool   // it cannot be a group, because it is a list, an object or in a list

	literal string // the value in a term; empty if it is too long
}

// IsFieldName reports whether a path is short enough for a [Field.Name], and safe to display.
func IsFieldName(path string) bool {
	return len(path) <= maxPathLen && path == escape.TerminalLine(path)
}

// Fields lists the record's first fields. Text has none, unless it is a bare number.
func (r Record) Fields() []Field {
	var fields []Field
	r.preview().walkIndexed(func(f field) bool {
		_, _, numeric := chartValue(f.value)
		name := string(f.name())
		hasName := len(f.path) > 0 || numeric
		if !hasName || !IsFieldName(name) {
			return true
		}

		fields = append(fields, Field{
			Name: name, Value: f.label(maxValueLen),
			InList: f.inList || f.empty != "", literal: f.literal(),
		})
		return len(fields) < MaxFields
	})
	return fields
}

// Term returns the term that compares the field with its value by the operator = or !=. For a list,
// the term tests every element. The result is empty if the value is too long.
func (f Field) Term(operator string) string {
	name := f.Name
	if f.InList {
		unindexed := strings.TrimPrefix(listIndex().ReplaceAllString(name, ""), ".")
		if unindexed != "" && !strings.Contains(unindexed, "[") && name[0] != '.' {
			name = unindexed
		}
	}
	return formatTerm(name, operator, f.literal)
}

func formatTerm(name, operator, literal string) string {
	if !plainName().MatchString(name) {
		name = quote(name)
	}

	term := name + operator + literal
	if literal == "" || len(term) > MaxSearch {
		return ""
	}
	return term
}

// AddTerm appends a term to a search, unless the search has it. After an unfinished term, it puts
// the term first, because the term would otherwise complete it.
func AddTerm(search, term string) string {
	wanted := parseSearch(term).terms
	search = strings.TrimSpace(search)
	for _, text := range []string{search, search + " " + term} {
		for _, t := range parseSearch(text).terms {
			if len(wanted) == 1 && t == wanted[0] {
				return strings.TrimSpace(text)
			}
		}
	}
	return term + " " + search
}

// label returns the value as a menu, a group or a cell shows it, in about limit characters.
func (f field) label(limit int) string {
	if f.empty != "" {
		return f.empty
	}
	if text := line(f.value, limit); text != "" {
		return text
	}
	return quote(escape.Abbreviate(string(f.value), maxNameLen)) // empty, or white space
}

// literal returns the value as a term spells it, or "" if it is too long.
func (f field) literal() string {
	value := escape.StripColors(f.value)
	n, isNumber := parseDecimal(value)
	switch {
	case len(value) > maxTermValue:
		return ""
	case f.empty != "":
		return f.empty
	case isNumber && (!f.quoted || string(n.append(nil)) == spelling(value)):
		return string(n.append(nil))
	case isNumber: // "007" is not 7
		return quote(string(value))
	case plainValue().Match(value):
		return string(value)
	default:
		return quote(string(value))
	}
}

// quote returns text as a JSON string that is safe to display. Unlike [escape.TerminalLine], it also
// escapes invisible characters, which a user could not edit in the search field.
func quote(text string) string {
	quoted := []byte{'"'}
	for _, r := range text {
		switch {
		case r == '"' || r == '\\':
			quoted = append(quoted, '\\', byte(r))
		case unicode.IsPrint(r):
			quoted = append(quoted, string(r)...)
		default:
			quoted = escape.AppendUnicode(quoted, r)
		}
	}
	return string(append(quoted, '"'))
}
