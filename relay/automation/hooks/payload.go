package hooks

import (
	"bytes"
	"encoding/base64"
	"encoding/json/jsontext"
	"mime"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"

	"hearth/internal/base/input"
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

	invalid  bool           // the body is declared as JSON, but data is its text or bytes
	source   []byte         // the text of a form or of repaired JSON, as sent
	embedded jsontext.Value // JSON that data holds only as a string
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
	if p.invalid {
		o.add("invalid_json", []byte("true"))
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
	value := jsontext.Value(text)
	structured := value.Kind() == '{' || value.Kind() == '['
	switch {
	case c.isJSON():
		return declaredJSON(c, text, isText), nil
	case !isText:
		return binaryPayload(c, body), nil
	case structured && value.IsValid():
		return payload{data: value}, nil
	case c.media == formType && isForm(string(text)):
		data, err := decodeForm(strings.TrimRight(string(text), "\r\n")) // as piped from echo
		return payload{data: data, source: text}, err
	case structured:
		return payload{data: quote(string(text)), embedded: repairJSON(text)}, nil
	}
	return payload{data: quote(string(text))}, nil
}

// declaredJSON converts a body that is labelled as JSON. It keeps an invalid one, because the
// owner can rarely correct a sender.
func declaredJSON(c contentType, text []byte, isText bool) payload {
	if len(bytes.TrimSpace(text)) == 0 {
		return payload{}
	}
	if jsontext.Value(text).IsValid() {
		return payload{data: text}
	}
	if !isText {
		p := binaryPayload(c, text)
		p.invalid = true
		return p
	}

	if repaired := repairJSON(text); repaired != nil {
		return payload{data: repaired, source: text}
	}
	return payload{data: quote(string(text)), invalid: true}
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
