package streamlog

import (
	"strings"

	"hearth/internal/base/lazyregexp"
	"hearth/relay/browse"
)

const wordEnds = `\s"'\x60,;()\[\]{}<>`

// wordSyntax matches a value in plain text, after its name as in port=80, if any. The value is a
// text in quotes, a URL, or a word such as an address or a path.
var wordSyntax = lazyregexp.New(`(?:[\w.-]+=)?("[^"]*"|\w+://[^\s"'<>]+|[^=` + wordEnds + `][^` + wordEnds + `]*)`)

// wordAt returns the place of the value at an offset of plain text. It is empty if there is none.
func wordAt(text string, offset int) browse.Range {
	lineStart := strings.LastIndexByte(text[:offset], '\n') + 1
	line, _, _ := strings.Cut(text[lineStart:], "\n")
	for _, at := range wordSyntax().FindAllStringSubmatchIndex(line, -1) {
		if offset < lineStart+at[0] || offset > lineStart+at[1] {
			continue
		}

		start := lineStart + at[2]
		word := line[at[2]:at[3]]
		if word[0] == '"' {
			return browse.Range{Start: start + 1, End: start + len(word) - 1}
		}

		punctuation := ".,;:"
		if !strings.ContainsAny(word, "([") { // the brackets are around the URL
			punctuation += ")]"
		}
		return browse.Range{Start: start, End: start + len(strings.TrimRight(word, punctuation))}
	}
	return browse.Range{Start: offset, End: offset}
}
