// Package escapetest generates strings for round-trip tests.
package escapetest

import (
	"math/rand/v2"
	"slices"
	"strings"
	"unicode"
)

// fragments are special to at least one destination.
var fragments = []string{
	"", " ", "a", "ü", "21.5", "null", `"`, "'", `\`, `\n`, `\u0041`, `","x":"`, `1,"x":2`, "{{", "}}", ": ", "- ",
	"/", "/../", "?", "#", "&", "=", "+", ";", "%", "%41", "<b>", "&amp;", "]]>", "$5", "$(1+1)", "$([char]65)", "`", "“", "”", "„",
	"\x00", "\t", "\n", "\r", "\x1b[31m", "\x7f", "\u0085", "\u009b", "\u00a0", "\u2028", "\u202e", "\u2066", "\ufeff", "\uffff", "👩\u200d🚒",
}

// Strings returns each special fragment, followed by n seeded mixtures of fragments and
// arbitrary characters. All are valid UTF-8.
func Strings(n int) []string {
	random := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // Tests must be repeatable.
	all := slices.Clone(fragments)
	for range n {
		var b strings.Builder
		for range 3 + random.IntN(10) {
			if random.IntN(3) > 0 {
				b.WriteString(fragments[random.IntN(len(fragments))])
			} else {
				b.WriteRune(random.Int32N(unicode.MaxRune >> random.IntN(15)))
			}
		}
		all = append(all, b.String())
	}
	return all
}
