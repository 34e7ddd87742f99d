package escape

import (
	"net/url"
	"strings"

	"hearth/internal/base/lazyregexp"
)

// URLComponent encodes s as one path segment, or as a name or value in a query or form.
func URLComponent(s string) string {
	return strings.ReplaceAll(url.QueryEscape(s), "+", "%20") // a path does not decode +
}

// urlSpecial matches a percent escape, or a character that is invalid in a path or query.
var urlSpecial = lazyregexp.New(`%[[:xdigit:]]{2}|[^\w.~!$&'()*+,;=:@/?\[\]-]`)

// URLPathAndQuery encodes the characters that are invalid in a path or query. It keeps
// delimiters and percent escapes, so s must be trusted.
func URLPathAndQuery(s string) string {
	return urlSpecial().ReplaceAllStringFunc(s, func(match string) string {
		if len(match) > 1 && match[0] == '%' {
			return match
		}
		return URLComponent(match)
	})
}
