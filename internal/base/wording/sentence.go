// Package wording turns messages and errors into text for people.
package wording

import (
	"slices"
	"strings"
	"unicode/utf8"

	"hearth/internal/base/cause"
	"hearth/internal/base/lazyregexp"
)

// leadingName matches an address or a file name at the start of a text.
var leadingName = lazyregexp.New(`^\S*(?:://|\w\.\w)`)

// Sentence capitalizes a message, unless it begins with an address or a file name, and ends it
// with a period. It changes nothing else.
func Sentence(s string) string { return Capitalize(WithPeriod(s)) }

// Capitalize is like [Sentence], but adds no period.
func Capitalize(s string) string {
	if leadingName().MatchString(s) {
		return s
	}

	_, n := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:n]) + s[n:]
}

// WithPeriod ends a text that is not empty with a period.
func WithPeriod(s string) string {
	if s == "" || strings.HasSuffix(s, ".") {
		return s
	}
	return s + "."
}

// ErrorSentence returns the message of err and each of its hints as a [Sentence], on one line.
func ErrorSentence(err error) string {
	sentences := []string{Sentence(strings.ReplaceAll(err.Error(), "\n", "; "))}
	for _, hint := range cause.Hints(err) {
		sentences = append(sentences, Sentence(hint))
	}
	return strings.Join(sentences, " ")
}

// Join joins the parts that are not empty.
func Join(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(parts), func(s string) bool { return s == "" }), separator)
}
