package actions

import (
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"io"
	"strings"
	"unicode"

	"hearth/internal/base/escape"
	"hearth/internal/base/lazyregexp"
	"hearth/relay/automation/rules"
)

const (
	// maxCapture limits the captured output of a program or webhook, in bytes. It fits in
	// store.MaxOutput even if JSON escaping doubles it.
	maxCapture = 30 << 10

	// maxExcerpt limits the output quoted in an error, in bytes.
	maxExcerpt = 500
)

// encodeOutput converts captured output to JSON. Valid JSON is kept; other or truncated
// output becomes a string. Complete but blank output yields nil.
func encodeOutput(captured string, cut bool) []byte {
	captured = strings.TrimSpace(captured)
	if captured == "" && !cut {
		return nil
	}
	if value := jsontext.Value(captured); !cut && len(captured) <= maxCapture && value.Compact() == nil {
		if _, err := rules.Decode(value); err == nil {
			return value
		}
	}
	text := cleanText(captured, maxCapture)
	if cut && !strings.HasSuffix(text, "…") {
		text += "…"
	}
	quoted, _ := jsontext.AppendQuote(nil, text) // text is valid UTF-8
	return quoted
}

// capture is like encodeOutput, and records whether it truncated JSON.
func (a *attempt) capture(captured string, cut bool) []byte {
	captured = strings.TrimSpace(captured)
	a.truncatedJSON = (cut || len(captured) > maxCapture) && isJSONPrefix(captured)
	return encodeOutput(captured, cut)
}

// isJSONPrefix reports whether text is one JSON object, array or string, or its beginning.
func isJSONPrefix(text string) bool {
	if strings.IndexAny(text, `{["`) != 0 {
		return false
	}
	decoder := json.NewDecoder(strings.NewReader(text))
	if err := decoder.Decode(new(json.RawMessage)); err != nil {
		return errors.Is(err, io.ErrUnexpectedEOF)
	}
	return decoder.InputOffset() == int64(len(text))
}

// cleanText replaces control characters and truncates text to limit bytes.
func cleanText(text string, limit int) string { return escape.Abbreviate(replaceControls(text), limit) }

// clipText is like cleanText, but omits the middle of a long text, because a log often
// ends with the error.
func clipText(text string, limit int) string {
	const gap = "\n[…]\n"
	text = replaceControls(text)
	if len(text) <= limit {
		return text
	}
	half := (limit - len(gap)) / 2
	return escape.Truncate(text, half) + gap + strings.ToValidUTF8(text[len(text)-half:], "")
}

// oneLine is like cleanText, but also collapses white space.
func oneLine(text string, limit int) string {
	return escape.Abbreviate(strings.Join(strings.Fields(replaceControls(text)), " "), limit)
}

// terminalSequence matches colors and other control sequences, titles and links, and the
// character set selection that tput sgr0 prints.
var terminalSequence = lazyregexp.New(`\x1b(\[[\x30-\x3f]*[\x20-\x2f]*[\x40-\x7e]|\][^\a\x1b\n]*(\a|\x1b\\)|\([0-~])`)

// replaceControls removes terminal sequences and replaces other control characters.
func replaceControls(text string) string {
	text = terminalSequence().ReplaceAllLiteralString(text, "")
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' && r != '\t' {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(text, "?"))
}
