package browse

import (
	"bytes"
	"unicode"
	"unicode/utf8"
)

// phrase finds text within one name or value. Any white space equals one space, as in a row.
// It is not safe for concurrent use.
type phrase struct {
	readings word
	bounded  bool // it must not start or end within a word or number

	normalizer normalizer
	walker     walker
}

// newPhrase returns a phrase that any of the spellings satisfies.
func newPhrase(bounded bool, spellings ...string) *phrase {
	p := &phrase{bounded: bounded, normalizer: newNormalizer(spellings[0])}
	for _, spelling := range spellings {
		for _, reading := range newWord(spelling) {
			p.readings = append(p.readings, collapseSpace(reading))
		}
	}
	return p
}

func (p *phrase) occursIn(d document) (found bool) {
	p.walker.walk(d, func(f field) bool {
		found = p.normalizer.test(f.value, p.occursInText) || p.normalizer.test(f.recentPath(), p.occursInText)
		return !found
	})
	return found
}

// occursInText tests folded text, which it overwrites.
func (p *phrase) occursInText(text []byte) bool {
	text = collapseSpace(text)
	for _, reading := range p.readings {
		for start := 0; start < len(text); start++ {
			i := bytes.Index(text[start:], reading)
			if i < 0 {
				break
			}

			start += i
			if !p.bounded || isBoundary(text, start) && isBoundary(text, start+len(reading)) {
				return true
			}
		}
	}
	return false
}

// collapseSpace replaces each run of white space by one space, in place.
func collapseSpace(text []byte) []byte {
	out := text[:0]
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		switch {
		case !unicode.IsSpace(r):
			out = append(out, text[:size]...)
		case !bytes.HasSuffix(out, []byte(" ")):
			out = append(out, ' ')
		}
		text = text[size:]
	}
	return out
}

// isBoundary reports whether an offset in text splits no word, and no number from its fraction.
func isBoundary(text []byte, offset int) bool {
	before, _ := utf8.DecodeLastRune(text[:offset])
	after, _ := utf8.DecodeRune(text[offset:])
	if after == '.' && unicode.IsDigit(before) {
		return countDigits(text[offset+1:]) == 0
	}
	return !isWordRune(before) || !isWordRune(after)
}

// isWordRune reports whether r continues a word. Chinese and Japanese have no spaces between words.
func isWordRune(r rune) bool {
	if unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana) {
		return false
	}
	return r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r)
}
