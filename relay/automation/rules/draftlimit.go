package rules

import (
	"bytes"
	"fmt"
)

const (
	// maxDrafts is the number of rules and schedules that a space can hold.
	maxDrafts = 11_000

	// maxListItems exceeds both maxDrafts and the items that fit in a 64 KiB definition.
	maxListItems = 32 << 10
)

var errTooManyDrafts = &TextError{Msg: fmt.Sprintf("too many entries: the limit is %d rules and schedules", maxDrafts)}

// hasOverlongList reports whether an outermost YAML block list exceeds maxListItems. It
// only scans lines, whereas the parser needs hundreds of bytes per item.
func hasOverlongList(text []byte) bool {
	items, listIndent := 0, 0
	for line := range bytes.Lines(text) {
		indent := len(line) - len(bytes.TrimLeft(line, " "))
		word, _, _ := bytes.Cut(bytes.TrimSpace(line), []byte(" "))
		switch {
		case len(word) == 0, word[0] == '#', items > 0 && indent > listIndent:
		case string(word) != "-":
			items = 0
		case items == maxListItems:
			return true
		default:
			items, listIndent = items+1, indent
		}
	}
	return false
}

// hasOverlongFlow reports whether text has a YAML flow collection, such as [a, b], that
// is too long for any valid file. Every definition has a name, so the text between two
// names belongs to at most two definitions.
func hasOverlongFlow(text []byte) bool {
	for part := range bytes.SplitSeq(text, []byte("name")) {
		if bytes.Count(part, []byte(",")) > 2*MaxRule {
			return true
		}
	}
	return false
}
