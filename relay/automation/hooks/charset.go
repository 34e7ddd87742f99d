package hooks

import (
	"bytes"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"
	xunicode "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/runes"
	"golang.org/x/text/transform"

	"hearth/internal/base/input"
)

// replacement stands for a byte that is invalid in its charset.
const replacement = "\ufffd"

// textKind says how well bytes convert to text.
type textKind int

const (
	notText   textKind = iota
	lossyText          // it has replacements
	exactText
)

// decoder returns the decoder of a charset, and whether the charset is known. UTF-8 and unknown
// charsets leave the bytes as they are.
func decoder(charset string) (_ transform.Transformer, known bool) {
	encoding, err := htmlindex.Get(charset)
	if err != nil || encoding == xunicode.UTF8 {
		return transform.Nop, err == nil || charset == ""
	}
	return encoding.NewDecoder(), true
}

// convert returns raw as valid UTF-8, and reports whether it has replaced a byte.
func convert(t transform.Transformer, raw []byte) (text []byte, lossy bool) {
	text, _, _ = transform.Bytes(t, raw) // decoders accept any bytes
	if !utf8.Valid(text) {
		return runes.ReplaceIllFormed().Bytes(text), true
	}
	return text, bytes.Count(text, []byte(replacement)) > bytes.Count(raw, []byte(replacement))
}

// decodeText converts body to UTF-8 by its byte order mark or its charset, or else as UTF-8.
// If body is not text, it returns body.
func decodeText(c contentType, body []byte) ([]byte, textKind) {
	t, known := decoder(c.charset)
	text, lossy := convert(xunicode.BOMOverride(t), body)

	// Binary data can start like UTF-16, and curl labels it as a form.
	wide := bytes.HasPrefix(body, []byte("\xff\xfe")) || bytes.HasPrefix(body, []byte("\xfe\xff"))
	mayLose := c.isText() && known && !wide
	switch {
	case !input.IsText(text), wide && !c.isText() && c.charset == "":
		return body, notText
	case !lossy:
		return input.TrimBOM(text), exactText
	case mayLose && !bytes.ContainsFunc(text, isBinary):
		return input.TrimBOM(text), lossyText
	}
	return body, notText
}

func isBinary(r rune) bool { return unicode.IsControl(r) && !unicode.IsSpace(r) }
