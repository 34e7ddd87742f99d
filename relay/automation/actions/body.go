package actions

import (
	"encoding/json"
	"net/url"
	"strings"
	"unicode"

	"hearth/internal/base/escape"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

const (
	jsonType = "application/json"
	formType = "application/x-www-form-urlencoded"
	textType = "text/plain; charset=utf-8"
)

// encodeBody evaluates a webhook's body for the Content-Type that the rule declares. It
// also returns the type to send if the rule declares none.
func encodeBody(body template, declared string, vars rules.Bindings) (data []byte, mediaType string, err error) {
	declared, _, _ = strings.Cut(strings.ToLower(declared), ";")
	declared = strings.TrimSpace(declared)
	if t, ok := body.(textTemplate); ok && !t.isOneExpression() {
		encode := encodePlain
		switch {
		case declared == formType:
			encode = encodeForm
		case strings.HasSuffix(declared, "json"):
			encode = new(jsonEncoder).encode
		case strings.HasSuffix(declared, "xml"):
			encode = encodeXML
		}
		text, err := t.evalEncoded(vars, encode)
		return []byte(text), textType, err
	}
	value, err := body.eval(vars)
	if err != nil {
		return nil, "", err
	}
	if text, ok := value.(string); ok {
		return []byte(text), textType, nil
	}
	if fields, ok := value.(rules.Object); ok && declared == formType {
		data, err = marshalForm(fields)
		return data, formType, err
	}
	data, err = automation.PlainJSON(value)
	return data, jsonType, err
}

// marshalForm encodes an object as a form. A list repeats its field.
func marshalForm(fields rules.Object) ([]byte, error) {
	form := make(url.Values)
	for name, value := range fields {
		list, ok := value.(rules.List)
		if !ok {
			list = rules.List{value}
		}
		for _, element := range list {
			text, err := formatValue(element)
			if err != nil {
				return nil, err
			}
			form.Add(name, text)
		}
	}
	return []byte(form.Encode()), nil
}

// encodeForm is the encoder for a form that is written as text.
func encodeForm(before string, f fragment) string {
	switch {
	case f.expression == nil:
		return f.text
	case f.isLiteral(): // may hold whole fields
		return escape.URLPathAndQuery(f.text)
	case f.isSecret():
		return encodeQuerySecret(before, f.text)
	}
	return escape.URLComponent(f.text)
}

// Delimiters of a CDATA section, in which XML has no escapes.
const (
	cdataStart = "<![CDATA["
	cdataEnd   = "]]>"
)

// encodeXML is the encoder for XML.
func encodeXML(before string, f fragment) string {
	inCDATA := strings.LastIndex(before, cdataStart) > strings.LastIndex(before, cdataEnd)
	switch {
	case f.isLiteral(): // the owner's own syntax, such as an optional element
		return f.text
	case !inCDATA:
		return escape.XML(f.text)
	case strings.ContainsFunc(f.text, breaksCDATA):
		return cdataEnd + escape.XML(f.text) + cdataStart
	}
	return f.text
}

// breaksCDATA reports whether r can be part of the end of a CDATA section, or may be invalid in it.
func breaksCDATA(r rune) bool { return r == ']' || r == '>' || !unicode.IsGraphic(r) }

// jsonEncoder is the encoder for JSON that is written as text.
type jsonEncoder struct {
	inString bool
	escaped  bool // the last character started an escape sequence
}

func (e *jsonEncoder) encode(before string, f fragment) string {
	switch {
	case f.expression == nil:
		return e.scan(f.text)
	case e.escaped: // complete the backslash, or it would cancel the value's first escape
		e.escaped = false
		return `\` + escape.JSONString(f.text)
	case e.inString:
		return escape.JSONString(f.text)
	case f.null:
		return "null"
	case json.Valid([]byte(f.text)): // exactly one value, so it cannot add members
		return f.text
	case (f.isLiteral() || f.isSecret()) && !strings.HasSuffix(strings.TrimSpace(before), ":"):
		return e.scan(f.text) // the owner's own syntax, such as an optional member
	}
	return `"` + escape.JSONString(f.text) + `"`
}

// scan tracks the strings that text opens and closes, and returns text.
func (e *jsonEncoder) scan(text string) string {
	for _, c := range text {
		if c == '"' && !e.escaped {
			e.inString = !e.inString
		}
		e.escaped = c == '\\' && e.inString && !e.escaped
	}
	return text
}
