package rules

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"hearth/internal/base/lazyregexp"
)

const quoteTemplate = `a value with {{ }} is not plain YAML text: put it in quotes, as in text: "{{ event.c }}"`

// yamlHints explains common syntax errors. A hint applies if the library's message and a
// source line both match.
var yamlHints = []struct {
	message, line lazyregexp.Regexp
	hint          string
}{
	{
		lazyregexp.New(`tab character|cannot start any token`), lazyregexp.New(`^[ -]*\t`),
		"the line is indented with a tab: YAML needs spaces",
	},
	{
		lazyregexp.New(`alphabetic or numeric|unknown anchor|cannot start any token`), lazyregexp.New("^[^#]*[:,\\[-]\\s+[*&@%`]"),
		"the value starts with a character that is special in YAML: put it in quotes, as in cron: \"*/5 * * * *\"",
	},
	{lazyregexp.New(`expected key`), lazyregexp.New(`^[^#"']*[:-]\s+\{\{`), quoteTemplate},
	{lazyregexp.New(`expected ','`), lazyregexp.New(`^[^#"']*\{\{`), quoteTemplate},
	{
		lazyregexp.New(`mapping values are not allowed`), lazyregexp.New(`^[^#{"']*: [^{"']*:\s`),
		`the value contains a colon: put it in quotes, as in text: "Alarm: door open"`,
	},
	{
		lazyregexp.New(`unknown escape|hexdecimal number`), lazyregexp.New(`".*\\`),
		`a backslash starts an escape in double quotes: put the value in single quotes, as in '\d+'`,
	},
}

// pasteHints explains leftovers of copying from web pages and editors. The library takes
// most of them for text and fails on a later line.
var pasteHints = []struct {
	line lazyregexp.Regexp
	hint string
}{
	{lazyregexp.New("^```"), "remove the Markdown fence (```)"},
	{lazyregexp.New(`^\s*(//|/\*)`), "comments must start with #"},
	{lazyregexp.New(`^[ -]*(\w+:)?\x{a0}`), "the line has a no-break space: replace it with a plain space"},
}

// yamlSyntaxError converts the library's error for text and names the cause if it is a
// common one. The library often reports the start of the enclosing block, so the search
// for the cause starts there.
func yamlSyntaxError(err error, text []byte) *TextError {
	e := splitLine(err)
	number, fallback := 0, e
	for line := range bytes.Lines(text) {
		number++
		for _, h := range pasteHints {
			if fallback == e && h.line().Match(line) {
				fallback = &TextError{number, fmt.Sprintf("%s (YAML error: %v)", h.hint, e)}
			}
		}
		if number < e.Line {
			continue
		}
		for _, h := range yamlHints {
			if h.line().Match(line) && h.message().MatchString(e.Msg) {
				return &TextError{number, h.hint}
			}
		}
	}
	return fallback
}

// splitLine converts an error whose message may start with a line number. The library has no field for it.
func splitLine(err error) *TextError {
	text := strings.TrimPrefix(err.Error(), "yaml: ")
	if rest, ok := strings.CutPrefix(text, "line "); ok {
		number, rest, _ := strings.Cut(rest, ": ")
		if line, err := strconv.Atoi(number); err == nil {
			return &TextError{line, rest}
		}
	}
	return &TextError{Msg: text}
}
