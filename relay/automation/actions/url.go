package actions

import (
	"cmp"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"hearth/internal/base/escape"
	"hearth/internal/base/lazyregexp"
	"hearth/relay/automation/rules"
)

// urlTemplate is a webhook's URL. Its path and query may contain expressions. Its host
// may not, because events are untrusted.
type urlTemplate struct {
	textTemplate        // path and query
	origin       string // scheme, host and port, as written
	host, port   string
}

var (
	originPattern = lazyregexp.New(`^\w+://[^/?]*`)

	// encodedPattern matches a query value that needs no further encoding.
	encodedPattern = lazyregexp.New(`^([\w.~!$'()*,=:@/-]|%[[:xdigit:]]{2})*$`)
)

// url parses a webhook URL.
func (n node) url() urlTemplate {
	text, ok := n.value.(string)
	if !ok {
		n.expected("text")
		return urlTemplate{}
	}
	n.value = strings.TrimSpace(text)
	a := urlTemplate{textTemplate: n.text(true)}
	start := ""
	if len(a.parts) > 0 {
		start = a.parts[0].literal
	}
	a.origin = originPattern().FindString(start)
	u, err := url.Parse(a.origin)
	switch {
	case err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "":
		n.fail("url", "must start with https:// or http:// and a literal host")
		return a
	case len(a.parts) > 1 && start == a.origin:
		n.fail("url", "the host cannot contain an expression; add a / after it")
	case strings.ContainsAny(start, "\r\n"):
		n.fail("url", "must be on one line")
	case u.User != nil:
		n.fail("url", "must not contain credentials; send them as a secret in the Authorization header")
	case slices.ContainsFunc(a.parts, func(p part) bool { return strings.Contains(p.literal, "#") }):
		n.fail("url", "must not contain a # fragment, which would not be sent")
	}
	a.parts[0].literal = start[len(a.origin):]
	a.host, a.port = u.Hostname(), portOf(u)
	n.parser.webhookURLs = append(n.parser.webhookURLs, a)
	if n.parser.settings != nil && !n.parser.settings.allows(a.host, a.port) {
		if addr, err := netip.ParseAddr(a.host); err == nil && !isPublic(addr) {
			n.fail("address", "%v", &blockedError{addr, a.host, a.port})
		}
	}
	return a
}

// portOf returns a URL's port, or the default port of its scheme.
func portOf(u *url.URL) string {
	return cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
}

// eval returns the URL in the form in which it is sent.
func (a urlTemplate) eval(b rules.Bindings) (string, error) {
	target, err := a.evalEncoded(b, encodeURL)
	if err != nil {
		return "", err
	}
	path, _, _ := strings.Cut(target, "?")
	for segment := range strings.SplitSeq(path, "/") {
		if name, _ := url.PathUnescape(segment); name == "." || name == ".." {
			return "", permanentf(invalidParams, "%s: path segment %s is not allowed", a.path, segment)
		}
	}
	return a.origin + target, nil
}

// encodeURL is the encoder for a path and query. An expression fills one path segment or
// query value, but a secret may hold a whole path.
func encodeURL(before string, f fragment) string {
	_, query, inQuery := strings.Cut(before, "?")
	switch {
	case f.isSecret() && inQuery:
		return encodeQuerySecret(query, f.text)
	case f.isSecret(), f.expression == nil:
		return escape.URLPathAndQuery(f.text)
	}
	return escape.URLComponent(f.text)
}

// encodeQuerySecret encodes a secret that follows before in a query or form. In place of
// a name it may hold whole fields. As a value it is encoded, unless it already is, like a
// token copied from a URL.
func encodeQuerySecret(before, secret string) string {
	isValue := strings.LastIndex(before, "=") > strings.LastIndex(before, "&")
	if isValue && !encodedPattern().MatchString(secret) {
		return escape.URLComponent(secret)
	}
	return escape.URLPathAndQuery(secret)
}
