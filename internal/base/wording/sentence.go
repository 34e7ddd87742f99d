// Package wording turns messages and errors into text for people.
package wording

import (
	"strings"
	"unicode/utf8"

	"hearth/internal/base/lazyregexp"
)

// Parts of wrapped errors that Sentence rewrites.
var (
	netPrefix   = lazyregexp.New(`(?:dial|read|write) tcp \S+: (?:(?:connect|connectex|read|write): )?`)
	pathError   = lazyregexp.New(`(^|: )(?:open|l?stat|mkdir|remove|read|write) ((?:/|[A-Z]:\\)[^:]*): ([a-z ]+)$`)
	failedChain = lazyregexp.New(`^(cannot (?:[^:"“]|"[^"]*"|“[^”]*”)*|[Bb]ackup failed): (.*: .*)$`)
	leadingName = lazyregexp.New(`^\S*(?:://|\w\.\w)`) // an address or a file name
)

// Sentence capitalizes a message, unless it begins with an address or a file name, and ends it
// with a period. It shortens the chain of colons in a wrapped error.
func Sentence(s string) string {
	if s == "" {
		return s
	}

	s = strings.Replace(s, "the relay is unavailable: the relay ", "the relay ", 1)
	s = netPrefix().ReplaceAllString(s, "")
	s = pathError().ReplaceAllString(s, "$1$3 ($2)")
	if parts := failedChain().FindStringSubmatch(s); parts != nil {
		return Sentence(parts[1]) + " " + Sentence(parts[2])
	}

	s = strings.TrimSuffix(s, ".") + "."
	if leadingName().MatchString(s) {
		return s
	}

	_, n := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:n]) + s[n:]
}

// ErrorSentence is [Sentence] for an error. It puts joined errors on one line.
func ErrorSentence(err error) string { return Sentence(strings.ReplaceAll(err.Error(), "\n", "; ")) }
