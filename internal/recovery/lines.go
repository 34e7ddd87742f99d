package recovery

import (
	"iter"
	"regexp"
	"slices"
	"strings"
)

var (
	secretKeyPattern = regexp.MustCompile(secretKeyPrefix + `(PQ-)?1[0-9A-Z]*`)

	// commentStart matches where a comment begins after its line break has become a space or is lost.
	commentStart = regexp.MustCompile(`\s#\s|# (Hearth|Earlier Hearth|public key:) `)
)

// splitLines returns the lines of text with their indexes. If no key has a line of its own, as
// after a stay in a password manager's field, it splits the lines that contain a key.
func splitLines(text string) iter.Seq2[int, string] {
	lines := strings.Split(text, "\n")
	isKey := func(line string) bool {
		_, _, ok := parseIdentity(trimKey(line))
		return ok
	}
	if slices.ContainsFunc(lines, isKey) {
		return slices.All(lines)
	}

	return func(yield func(int, string) bool) {
		for i, line := range lines {
			if secretKeyPattern.MatchString(line) {
				line = secretKeyPattern.ReplaceAllString(line, "\n$0\n")
				line = commentStart.ReplaceAllString(line, "\n$0")
			}

			for part := range strings.SplitSeq(line, "\n") {
				if !yield(i, strings.TrimSpace(part)) {
					return
				}
			}
		}
	}
}
