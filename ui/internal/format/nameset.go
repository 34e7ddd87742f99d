package format

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	// wordSeparators divide MQTT topics, event types and paths of fields. A space divides nothing,
	// because a part of "Guest bedroom sensor" would read like another device.
	wordSeparators = "/.:_-"

	ellipsis = "…"
)

// NameSet shortens similar names so that each keeps the part that distinguishes it. The
// zero value is empty.
type NameSet struct {
	names   map[string]bool
	uses    map[string]int    // how often each word occurs
	longest map[string]string // the longest name that starts with each word
}

// Len returns the number of names.
func (s *NameSet) Len() int { return len(s.names) }

// Add adds a name, unless it is empty or in the set.
func (s *NameSet) Add(name string) {
	if name == "" || s.names[name] {
		return
	}
	if s.names == nil {
		*s = NameSet{names: map[string]bool{}, uses: map[string]int{}, longest: map[string]string{}}
	}

	s.names[name] = true
	words := splitWords(name)
	for _, w := range words {
		s.uses[w.text]++
	}
	if first := words[0].text; len(name) > len(s.longest[first]) {
		s.longest[first] = name
	}
}

// Shorten is like Fit for a length of n characters.
func (s *NameSet) Shorten(name string, n int) string {
	return s.Fit(name, func(label string) bool { return utf8.RuneCountInString(label) <= n })
}

// Fit returns a label for a name. It replaces the most common words with an ellipsis until the
// label fits, but keeps each word without which the label could stand for another name. Among other
// Zigbee devices, zigbee2mqtt/Hall lamp thus becomes …/Hall lamp.
//
// If a name with the same first word is too long, a short name loses its most common words too, so
// that the labels line up in a column.
func (s *NameSet) Fit(name string, fits func(label string) bool) string {
	words := splitWords(name)
	if fits(name) && fits(s.longest[words[0].text]) {
		return name
	}

	var shared []*word
	for _, w := range words {
		if s.uses[w.text] > 1 && len(w.text) > 2 { // an ellipsis is as wide as two letters
			shared = append(shared, w)
		}
	}
	slices.SortStableFunc(shared, func(a, b *word) int { return cmp.Compare(s.uses[b.text], s.uses[a.text]) })

	for i, w := range shared {
		lessCommon := i > 0 && s.uses[w.text] < s.uses[shared[i-1].text]
		if lessCommon && fits(joinWords(words)) {
			break
		}

		w.omitted = true
		label := joinWords(words)
		w.omitted = label != ellipsis && s.identifies(label, name)
	}
	return s.cut(joinWords(words), name, fits)
}

// cut omits the end of a label that is still too long, or else its middle. If the name differs from
// another name only there, cut shows that place instead.
func (s *NameSet) cut(label, name string, fits func(string) bool) string {
	if fits(label) {
		return label
	}

	// A name that has lost no word keeps both ends, because nothing shows which end matters.
	runes := []rune(label)
	head := ElideToFit(runes, false, fits)
	if label != name && s.identifies(head, name) {
		return head
	}
	label = ElideToFit(runes, true, fits)
	if s.identifies(label, name) {
		return label
	}

	// The parts are a little shorter, because they have two ellipses and may have wider letters.
	length := utf8.RuneCountInString(label) * 3 / 4
	for start := 0; start < len(runes); start += 1 + length/4 {
		part := excerpt(runes, start, start+length)
		if fits(part) && s.identifies(part, name) {
			return part
		}
	}
	return label
}

func excerpt(runes []rune, start, end int) string {
	text := string(runes[start:min(end, len(runes))])
	if start > 0 {
		text = ellipsis + text
	}
	if end < len(runes) {
		text += ellipsis
	}
	return text
}

// identifies reports whether a label can stand for no other name of the set.
func (s *NameSet) identifies(label, name string) bool {
	parts := strings.Split(label, ellipsis)
	if len(parts) == 1 {
		return true
	}

	for other := range s.names {
		if other != name && hasParts(other, parts) {
			return false
		}
	}
	return true
}

// hasParts reports whether name consists of two or more parts, with any text between them.
func hasParts(name string, parts []string) bool {
	last := len(parts) - 1
	rest, ok := strings.CutPrefix(name, parts[0])
	for i := 1; i < last && ok; i++ {
		_, rest, ok = strings.Cut(rest, parts[i])
	}
	return ok && strings.HasSuffix(rest, parts[last])
}

// word is a part of a name, with the separator before it.
type word struct {
	separator, text string
	omitted         bool
}

// splitWords returns at least one word.
func splitWords(name string) []*word {
	words := []*word{{text: name}}
	for {
		last := words[len(words)-1]
		i := strings.IndexAny(last.text, wordSeparators)
		if i < 0 {
			return words
		}
		words = append(words, &word{separator: last.text[i : i+1], text: last.text[i+1:]})
		last.text = last.text[:i]
	}
}

// joinWords writes one ellipsis for consecutive omitted words. Of the separators beside an
// ellipsis, only a slash after it stays, because it shows where the next word starts.
func joinWords(words []*word) string {
	var b strings.Builder
	for i, w := range words {
		afterGap := i > 0 && words[i-1].omitted
		switch {
		case w.omitted && afterGap:
		case w.omitted:
			b.WriteString(ellipsis)
		case afterGap && w.separator != "/":
			b.WriteString(w.text)
		default:
			b.WriteString(w.separator + w.text)
		}
	}
	return b.String()
}
