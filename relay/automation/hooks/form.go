package hooks

import (
	"bytes"
	"encoding/json/jsontext"
	"io"
	"mime/multipart"
	"net/url"
	"slices"
	"strings"
)

// maxFields limits the fields of a form or query. Each costs far more memory than its bytes.
const maxFields = 10_000

// form collects fields in order, which url.Values does not keep.
type form struct {
	names  []string
	values map[string][][]byte
	count  int
}

func (f *form) add(name string, value []byte) error {
	f.count++
	if f.count > maxFields {
		return invalid("the form has more than %d fields", maxFields)
	}
	name = string([]rune(name)) // names that differ only in invalid bytes are equal in JSON
	if f.values == nil {
		f.values = make(map[string][][]byte)
	}
	if f.values[name] == nil {
		f.names = append(f.names, name)
	}
	f.values[name] = append(f.values[name], value)
	return nil
}

// encode returns a JSON object in which a repeated field is an array, or nil without fields.
func (f *form) encode() []byte {
	var o object
	for _, name := range f.names {
		if values := f.values[name]; len(values) == 1 {
			o.add(name, values[0])
		} else {
			o.add(name, slices.Concat([]byte("["), bytes.Join(values, []byte(",")), []byte("]")))
		}
	}
	return o.close()
}

// embedded returns the JSON object or array that a field holds as text, or nil. Most senders
// name that field "payload" or "data", so these come first.
func (f *form) embedded() jsontext.Value {
	for _, name := range slices.Concat([]string{"payload", "data"}, f.names) {
		if len(f.values[name]) != 1 {
			continue
		}

		text := jsontext.Value(scalar(f.values[name][0]))
		if !isStructured(text) {
			continue
		}
		if value := finishRepair(repairTokens(text)); value != nil {
			return value
		}
	}
	return nil
}

// isForm distinguishes a form from other text that contains "=", such as a sentence, a log,
// XML or broken JSON.
func isForm(text string) bool {
	for pair := range strings.SplitSeq(text, "&") {
		if name, _, _ := strings.Cut(pair, "="); strings.ContainsAny(name, " \t\"{<?") {
			return false
		}
	}
	return strings.Index(text, "=") > 0 && !strings.Contains(strings.TrimSpace(text), "\n")
}

// decodeForm converts a URL-encoded form or query. All values stay strings.
func decodeForm(charset, text string) (payload, error) {
	var p payload
	t, _ := decoder(charset)
	decode := func(escaped string) string {
		decoded, lossy := convert(t, []byte(unescape(escaped, url.QueryUnescape)))
		if lossy && p.original == nil {
			p.original = []byte(text)
		}
		return string(decoded)
	}

	var f form
	for pair := range strings.SplitSeq(text, "&") {
		if pair == "" {
			continue
		}
		name, value, _ := strings.Cut(pair, "=")
		if err := f.add(decode(name), quote(decode(value))); err != nil {
			return payload{}, err
		}
	}

	p.data = f.encode()
	p.embedded = f.embedded()
	return p, nil
}

// unescape decodes text, or keeps it if the sender did not encode it, as in "hum=45%".
func unescape(text string, decode func(string) (string, error)) string {
	if decoded, err := decode(text); err == nil {
		return decoded
	}
	return text
}

// decodeMultipart converts a multipart form.
func decodeMultipart(boundary string, body []byte) (payload, error) {
	var f form
	for parts := multipart.NewReader(bytes.NewReader(body), boundary); ; {
		part, err := parts.NextPart()
		if err == io.EOF { //nolint:errorlint // a wrapped EOF means that the form is truncated
			return payload{data: f.encode(), embedded: f.embedded()}, nil
		}
		var content []byte
		if err == nil {
			content, err = io.ReadAll(part)
		}
		if err != nil {
			return payload{}, invalid("invalid multipart form: %.200v", err)
		}

		value, err := decodePart(part, content)
		if err != nil {
			return payload{}, err
		}
		if err := f.add(part.FormName(), value); err != nil {
			return payload{}, err
		}
	}
}

// decodePart returns a field's text or JSON, or an object that describes a file or other bytes.
func decodePart(part *multipart.Part, content []byte) ([]byte, error) {
	c := parseContentType(part.Header.Get("Content-Type"))
	text, kind := decodeText(c, content)
	var p payload
	switch {
	case kind != exactText:
		p = binaryPayload(c, content)
	case !c.isJSON():
		p.data = quote(string(text))
	case jsontext.Value(text).IsValid():
		p.data = text
	default:
		if err := checkDepth(repairTokens(text)); err != nil {
			return nil, err
		}
		p.data = quote(string(text))
	}
	if kind == exactText && part.FileName() == "" {
		return p.data, nil
	}

	var file object
	file.addText("filename", part.FileName())
	p.addTo(&file)
	return file.close(), nil
}
