package hooks

import (
	"bytes"
	"encoding/base64"
	"encoding/json/jsontext"
	"mime"
	"strings"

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
	original []byte         // the bytes as sent, if data has replaced some of them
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
		return decodeMultipart(c.boundary, body)
	}

	text, kind := decodeText(c, body)
	if kind == notText {
		p := binaryPayload(c, body)
		p.invalid = c.isJSON()
		return p, nil
	}

	p, err := textPayload(c, text, body)
	if kind == lossyText || p.original != nil {
		p.original = body
	}
	return p, err
}

// textPayload converts text, which is the decoded body.
func textPayload(c contentType, text, body []byte) (payload, error) {
	value := jsontext.Value(text)
	switch {
	case c.isJSON():
		return declaredJSON(text)
	case isStructured(value) && value.IsValid():
		return payload{data: value}, nil
	case c.media == formType && isForm(string(text)):
		return formPayload(c.charset, text, body)
	case isStructured(value):
		tokens := repairTokens(text)
		return payload{data: quote(string(text)), embedded: finishRepair(tokens)}, checkDepth(tokens)
	}
	return payload{data: quote(string(text))}, nil
}

// formPayload converts a URL-encoded body. Its charset also applies to the escaped bytes, so the
// fields are decoded after they are unescaped.
func formPayload(charset string, text, body []byte) (payload, error) {
	isUnicode := !bytes.Equal(input.Decode(body), body) || bytes.IndexByte(body, 0) >= 0 // a mark, or UTF-16
	if isUnicode {
		body = text
		charset = ""
	}

	p, err := decodeForm(charset, strings.TrimRight(string(body), "\r\n")) // as piped from echo
	p.source = text
	return p, err
}

func isStructured(value jsontext.Value) bool { return value.Kind() == '{' || value.Kind() == '[' }

// declaredJSON converts a body that is labelled as JSON. It keeps an invalid one, because the
// owner can rarely correct a sender.
func declaredJSON(text []byte) (payload, error) {
	if len(bytes.TrimSpace(text)) == 0 {
		return payload{}, nil
	}
	if jsontext.Value(text).IsValid() {
		return payload{data: text}, nil
	}

	tokens := repairTokens(text)
	if repaired := finishRepair(tokens); repaired != nil {
		return payload{data: repaired, source: text}, nil
	}
	return payload{data: quote(string(text)), invalid: true}, checkDepth(tokens)
}
