// Package format formats numbers, times and names for display.
package format

import (
	"errors"
	"regexp"
	"strings"
	"unicode/utf8"
)

// MaxTitleLen is the number of characters of a name that fit in a title.
const MaxTitleLen = 40

// MaxNoticeLen is the number of characters shown of an alert. It exceeds what desktops display.
const MaxNoticeLen = 300

// MaxLineLen is the number of characters shown of a type or name.
const MaxLineLen = 60

// MaxNameLen is the number of characters shown of an untrusted name: the length of a DNS
// label (RFC 1035, section 2.3.4).
const MaxNameLen = 63

// Parts of wrapped errors that Sentence rewrites.
var (
	netPrefix   = regexp.MustCompile(`(?:dial|read|write) tcp \S+: (?:(?:connect|connectex|read|write): )?`)
	pathError   = regexp.MustCompile(`(^|: )(?:open|l?stat|mkdir|remove|read|write) ((?:/|[A-Z]:\\)[^:]*): ([a-z ]+)$`)
	failedChain = regexp.MustCompile(`^(cannot (?:[^:"“]|"[^"]*"|“[^”]*”)*|[Bb]ackup failed): (.*: .*)$`)
	leadingName = regexp.MustCompile(`^\S*(?:://|\w\.\w)`) // an address or a file name
)

// Sentence capitalizes a message, unless it begins with an address or a file name, and ends it
// with a period. It shortens the chain of colons in a wrapped error.
func Sentence(s string) string {
	if s == "" {
		return s
	}

	s = strings.Replace(s, "the relay is unavailable: the relay ", "the relay ", 1)
	s = netPrefix.ReplaceAllString(s, "")
	s = pathError.ReplaceAllString(s, "$1$3 ($2)")
	if parts := failedChain.FindStringSubmatch(s); parts != nil {
		return Sentence(parts[1]) + " " + Sentence(parts[2])
	}

	s = strings.TrimSuffix(s, ".") + "."
	if leadingName.MatchString(s) {
		return s
	}

	_, n := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:n]) + s[n:]
}

// Shorten truncates s to n characters and an ellipsis.
func Shorten(s string, n int) string {
	runes := []rune(s)
	if len(runes) <= n {
		return s
	}
	return Elide(runes, n, false)
}

// ShortenMiddle is like Shorten but keeps both ends, because names often differ in their
// suffix.
func ShortenMiddle(name string, n int) string {
	runes := []rune(name)
	if len(runes) <= n {
		return name
	}
	return Elide(runes, n, true)
}

// Elide keeps n characters of text and puts an ellipsis at the end or in the middle.
func Elide(text []rune, n int, middle bool) string {
	end := 0
	if middle {
		end = n / 2
	}
	return string(text[:n-end]) + "…" + string(text[len(text)-end:])
}

// Error formats err as a sentence, or returns "" for nil.
func Error(err error) string {
	if err == nil {
		return ""
	}
	return Sentence(err.Error())
}

// ErrorWithHint is like [Error], but adds the advice of a Hint method in err's tree.
func ErrorWithHint(err error) string {
	var hinted interface{ Hint() string }
	if errors.As(err, &hinted) {
		return Error(err) + " " + Sentence(hinted.Hint())
	}
	return Error(err)
}
