package recovery

import (
	"iter"
	"slices"
	"strings"

	"hearth/internal/base/lazyregexp"
)

var (
	secretKeyPattern = lazyregexp.New(secretKeyPrefix + `(PQ-)?1[0-9A-Z]*`)

	// commentStart matches where a comment begins after its line break has become a space or is lost.
	commentStart = lazyregexp.New(`\s#\s|# (Hearth|Earlier Hearth|public key:) `)

	rtfMarkup = lazyregexp.New(`\\[a-z]+-?\d* ?|(?s:\\.)|[{}\n]`)
)

// stripRTF returns the text of an RTF document. Only its ASCII characters are right.
func stripRTF(document string) string {
	return rtfMarkup().ReplaceAllStringFunc(document, func(markup string) string {
		switch strings.TrimSuffix(markup, " ") {
		case `\par`, `\line`, "\\\n":
			return "\n"
		case `\\`, `\{`, `\}`:
			return markup[1:]
		}
		return ""
	})
}

// splitLines returns the lines of text with their indexes, and splits those that have a key within
// other text. It splits a comment only if no key has a line of its own: then the file has lost its
// line breaks, as in a password manager's field.
func splitLines(text string) iter.Seq2[int, string] {
	lines := strings.Split(text, "\n")
	hasKeyLine := slices.ContainsFunc(lines, func(line string) bool {
		_, _, ok := parseIdentity(trimKey(line))
		return ok
	})

	return func(yield func(int, string) bool) {
		for i, line := range lines {
			comment := hasKeyLine && strings.HasPrefix(trimKey(line), "#")
			split := !comment && secretKeyPattern().MatchString(line)
			if split {
				line = secretKeyPattern().ReplaceAllString(line, "\n$0\n")
				line = commentStart().ReplaceAllString(line, "\n$0")
			}

			for part := range strings.SplitSeq(line, "\n") {
				part = strings.TrimSpace(part)
				if (part != "" || !split) && !yield(i, part) {
					return
				}
			}
		}
	}
}
