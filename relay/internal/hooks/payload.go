package hooks

import (
	"bytes"
	"encoding/base64"
	"errors"
	"mime"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"golang.org/x/text/encoding/htmlindex"

	"hearth/internal/input"
)

const formType = "application/x-www-form-urlencoded"

// contentType is a parsed Content-Type header.
type contentType struct {
	media, charset, boundary string
}

func parseContentType(header string) contentType {
	media, params, _ := mime.ParseMediaType(header) // an invalid header counts as missing
	return contentType{media, params["charset"], params["boundary"]}
}

func (c contentType) isJSON() bool {
	return strings.HasSuffix(c.media, "/json") || strings.HasSuffix(c.media, "+json")
}

func (c contentType) isText() bool {
	return c.isJSON() || c.media == formType || strings.HasPrefix(c.media, "text/")
}

// payload is a body as one JSON value.
type payload struct {
	data   jsontext.Value // nil for an empty body
	base64 bool           // data is a string of encoded bytes
	media  string         // the type of those bytes, if known
}

func binaryPayload(c contentType, body []byte) payload {
	return payload{data: quote(base64.StdEncoding.EncodeToString(body)), base64: true, media: c.media}
}

func (p payload) addTo(o *object) {
	if p.data == nil {
		p.data = []byte("null")
	}
	o.add("data", p.data)
	if p.base64 {
		o.addText("encoding", "base64")
		o.addText("content_type", p.media)
	}
}

// decodePayload converts a body. The content counts for more than its label, because curl
// and PowerShell label everything as a form.
func decodePayload(c contentType, body []byte) (payload, error) {
	if len(body) == 0 {
		return payload{}, nil
	}
	if c.media == "multipart/form-data" {
		data, err := decodeMultipart(c.boundary, body)
		return payload{data: data}, err
	}
	text, isText := decodeText(c, body)
	switch value := jsontext.Value(text); {
	case c.isJSON() && len(bytes.TrimSpace(text)) == 0:
		return payload{}, nil
	case c.isJSON():
		return payload{data: value}, checkJSON(value)
	case !isText:
		return binaryPayload(c, body), nil
	case (value.Kind() == '{' || value.Kind() == '[') && value.IsValid():
		return payload{data: value}, nil
	case c.media == formType && isForm(string(text)):
		data, err := decodeForm(strings.TrimRight(string(text), "\r\n")) // as piped from echo
		return payload{data: data}, err
	}
	return payload{data: quote(string(text))}, nil
}

func checkJSON(value jsontext.Value) error {
	if value.IsValid() {
		return nil
	}
	err := json.Unmarshal(value, new(jsontext.Value))
	if e, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		return invalid("invalid JSON at byte %d: %.200v; correct it, or send it as text/plain", e.ByteOffset, e.Err)
	}
	return invalid("invalid JSON: correct it, or send it as text/plain")
}

// decodeText converts body to UTF-8 without a byte order mark. If body is not text, it
// returns body and false.
func decodeText(c contentType, body []byte) (text []byte, ok bool) {
	switch {
	case bytes.HasPrefix(body, []byte("\xff\xfe")) && c.isText():
		c.charset = "utf-16le"
	case bytes.HasPrefix(body, []byte("\xfe\xff")) && c.isText():
		c.charset = "utf-16be"
	case bytes.HasPrefix(body, []byte("\ufeff")), strings.EqualFold(c.charset, "utf-8"):
		c.charset = ""
	}
	if c.charset != "" {
		if encoding, err := htmlindex.Get(c.charset); err == nil {
			text, err := encoding.NewDecoder().Bytes(body)
			if err == nil && input.IsText(text) && !bytes.ContainsRune(text, utf8.RuneError) {
				return input.TrimBOM(text), true
			}
		}
	}
	if input.IsText(body) {
		return input.TrimBOM(body), true
	}
	// Windows PowerShell sends its legacy code page without naming it.
	if c.charset == "" && c.isText() {
		if text := input.LegacyText(body); !bytes.ContainsFunc(text, isBinary) {
			return text, true
		}
	}
	return body, false
}

func isBinary(r rune) bool { return r == utf8.RuneError || unicode.IsControl(r) && !unicode.IsSpace(r) }
