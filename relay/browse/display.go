package browse

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"hearth/internal/base/escape"
	"hearth/relay/admin/render"
)

// stringEscapes spells a text as a string of one line shows it.
var stringEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

// Display is a view of content for a reader: its strings show their line breaks, and it knows the
// places of its values and matches. Its text is safe to display.
type Display struct {
	Text    string
	Values  []Value // in order; plain text has none
	Matches []Range // in order
	More    bool    // the content may have further matches

	whole document
}

// Value is the place of a field in a [Display].
type Value struct {
	Range        // without quotes
	Member Range // with the name, the quotes and the comma
	index  int   // among the fields of the content
}

// NewDisplay prepares a view of content, and marks what a [Query.Search] has matched. If the view is
// cut, a line follows for each later match.
func NewDisplay(view render.View, content []byte, search string) Display {
	shown := document{syntaxText, []byte(view.Text)}
	switch {
	case view.Kind == render.KindJSON:
		shown.syntax = syntaxJSON
	case view.Kind == render.KindCBOR:
		shown.syntax = syntaxCBOR
	case view.Cut && parseStart(shown.source).syntax == syntaxJSON: // too large to be indented
		shown.syntax = syntaxJSON
	}

	b := displayBuilder{whole: document{shown.syntax, content}}
	if shown.syntax == syntaxCBOR {
		b.whole = parse(content)
	}
	b.marker = newMarker(search, b.whole)

	b.addView(shown)
	if view.Cut && search != "" {
		b.addLaterMatches()
	}

	b.Text = string(b.out)
	b.Matches = mergeRanges(append(b.Matches, findWords(b.out, len(b.out), withEscapes(b.words)...)...))
	return b.Display
}

// Field returns the [Field.Name] of a value, and its text without quotes, escapes and color codes.
// The text is complete, even if the display cuts it.
func (d Display) Field(v Value) (name, text string) {
	index := 0
	w := walker{indexes: true}
	w.walk(d.whole, func(f field) bool {
		if index == v.index {
			name = string(f.name())
			text = cmp.Or(f.empty, string(escape.StripColors(f.value)))
		}
		index++
		return index <= v.index
	})
	return name, text
}

type displayBuilder struct {
	Display
	marker
	out []byte

	// The view ends in the field with this index, and holds at least lastLen bytes of its value.
	lastIndex, lastLen int
}

// addView copies a view, and spells its strings for a reader.
func (b *displayBuilder) addView(d document) {
	if d.syntax == syntaxText {
		b.out = d.source
		b.lastLen = len(d.source) - len(`\u0000`)*bytes.Count(d.source, []byte(`\u`))
		if b.passes(0) {
			b.Matches = append(b.Matches, Range{0, len(b.out)})
		}
		return
	}

	copied := 0
	var w walker
	w.walk(d, func(f field) bool {
		token := w.valueAt
		if f.empty != "" {
			token.Start = max(copied, bytes.LastIndexAny(d.source[:token.Start], "[{"))
		}
		member := token.Start
		if w.nameAt.Start >= copied && !bytes.ContainsAny(d.source[min(w.nameAt.End, member):member], "[{") {
			member = w.nameAt.Start
		}

		v := Value{index: len(b.Values)}
		v.Member.Start = len(b.out) + member - copied
		b.out = append(b.out, d.source[copied:token.Start]...)
		v.Range = b.addValue(f, d.source[token.Start:token.End])
		v.Member.End = len(b.out)
		copied = token.End

		if b.passes(v.index) || b.spansNames(f) {
			b.Matches = append(b.Matches, v.Member)
		}
		if bytes.HasPrefix(d.source[copied:], []byte(",")) {
			v.Member.End++
		}
		b.Values = append(b.Values, v)
		b.lastIndex, b.lastLen = v.index, len(f.value)
		return true
	})
	b.out = append(b.out, d.source[copied:]...)
}

// addValue adds the token of a field, and returns the place of its value.
func (b *displayBuilder) addValue(f field, token []byte) Range {
	if !f.quoted {
		b.out = append(b.out, token...)
		return Range{len(b.out) - len(token), len(b.out)}
	}

	b.out = append(b.out, '"')
	at := Range{Start: len(b.out)}
	b.out = appendString(b.out, f.value)
	at.End = len(b.out)
	if tokenLen(append(slices.Clip(token), ' ')) == len(token) { // the view does not end within the string
		b.out = append(b.out, '"')
	}
	return at
}

// spansNames reports whether a word such as sender.login is in the path of a field. The display has
// these names on separate lines.
func (b *displayBuilder) spansNames(f field) bool {
	return slices.ContainsFunc(b.words, func(w word) bool {
		return bytes.ContainsRune(w[0], '.') && w.isShownIn(string(f.recentPath()))
	})
}

// appendString appends the text of a string without its color codes. A string of one line stays valid
// JSON, so that it finds its entry in a search.
func appendString(dst, value []byte) []byte {
	text := strings.ReplaceAll(string(escape.StripColors(value)), "\r\n", "\n")
	if !strings.Contains(text, "\n") {
		text = stringEscapes.Replace(text)
	}

	var before rune
	for _, r := range text {
		if r == '\n' || r == '\t' || escape.IsVisible(before, r) {
			dst = utf8.AppendRune(dst, r)
		} else {
			dst = append(dst, strings.Trim(quote(string(r)), `"`)...)
		}
		before = r
	}
	return dst
}

// withEscapes adds to each word its spelling in a string of one line.
func withEscapes(words []word) []word {
	all := slices.Clone(words)
	for _, reading := range slices.Concat(words...) {
		if bytes.ContainsAny(reading, `\"`) {
			all = append(all, word{[]byte(stringEscapes.Replace(string(reading)))})
		}
	}
	return all
}
