package escape

import (
	"encoding/xml"
	"strings"
)

// XML encodes s for use as the text of an element, or between the quotes of an attribute.
// A character that XML forbids becomes U+FFFD.
func XML(s string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(s)) // a Builder never fails
	return b.String()
}
