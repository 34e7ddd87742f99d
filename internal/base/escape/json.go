package escape

import "github.com/go-json-experiment/json/jsontext"

// JSONString encodes s for use between the quotes of a JSON string.
func JSONString(s string) string {
	quoted, _ := jsontext.AppendQuote(nil, s) // invalid UTF-8 becomes U+FFFD
	return string(quoted[1 : len(quoted)-1])
}
