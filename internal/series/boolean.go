package series

import (
	"bytes"
	"strings"
)

// booleans are the words that a chart draws as 0 and 1. Their order is part of each StateSet that a relay sends.
var booleans = [][2]string{{"false", "true"}, {"off", "on"}, {"closed", "open"}}

// StateSet has a bit for each pair of words that a chart draws as 0 and 1.
type StateSet uint8

// Labels returns the words for 0 and for 1. Lamps and blinds can share a field, as in "on/open".
func (s StateSet) Labels() [2]string {
	var low, high []string
	for i, words := range booleans {
		if s&(1<<i) != 0 {
			low = append(low, words[0])
			high = append(high, words[1])
		}
	}
	return [2]string{strings.Join(low, "/"), strings.Join(high, "/")}
}

// ParseBoolean returns the 0 or 1 that a chart draws for a word, in any letter case.
func ParseBoolean(text []byte) (n float64, states StateSet, ok bool) {
	text = bytes.TrimSpace(text)
	if string(text) == "CLOSE" { // as Zigbee blinds spell it
		text = []byte("closed")
	}

	for pair, words := range booleans {
		for i, word := range words {
			if len(text) == len(word) && strings.EqualFold(string(text), word) {
				return float64(i), 1 << pair, true
			}
		}
	}
	return 0, 0, false
}
