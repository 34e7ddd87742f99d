package actions

import (
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"hearth/relay/reflex/rules"
)

// urlTemplate is a webhook's URL. Its path and query may contain expressions. Its host
// may not, because events are untrusted.
type urlTemplate struct {
	textTemplate
	host, port string
}

// url parses a webhook URL.
func (n node) url() urlTemplate {
	a := urlTemplate{textTemplate: n.text(true)}
	if _, ok := n.value.(string); !ok {
		return a
	}
	start := ""
	if len(a.parts) > 0 {
		start = a.parts[0].literal
	}
	u, err := url.Parse(start)
	switch {
	case err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "":
		n.fail("url", "must start with https:// or http:// and a literal host")
		return a
	case len(a.parts) > 1 && !strings.ContainsAny(start[len(u.Scheme)+len("://"):], "/?"):
		n.fail("url", "the host cannot contain an expression; add a / after it")
	case u.User != nil:
		n.fail("url", "must not contain credentials; send them as a secret in the Authorization header")
	case slices.ContainsFunc(a.parts, func(p part) bool { return strings.Contains(p.literal, "#") }):
		n.fail("url", "must not contain a # fragment, which would not be sent")
	}
	a.host, a.port = u.Hostname(), u.Port()
	if a.port == "" {
		a.port = map[string]string{"http": "80", "https": "443"}[u.Scheme]
	}
	if n.parser.settings != nil && !n.parser.settings.allows(a.host, a.port) {
		if addr, err := netip.ParseAddr(a.host); err == nil && !isPublic(addr) {
			n.fail("address", "%v", &blockedError{addr, a.host, a.port})
		}
	}
	return a
}

// eval returns the URL. Each expression's value is escaped as a single path segment or
// query value, unless the expression uses only secrets.
func (a urlTemplate) eval(b rules.Bindings) (string, error) {
	var joined strings.Builder
	for _, part := range a.parts {
		v, err := a.evalPart(part, b)
		if err != nil {
			return "", err
		}
		s, err := formatValue(v)
		if err != nil {
			return "", err
		}
		if x := part.expression; x != nil && (len(x.Uses) != 1 || x.Uses["secret"] == nil) {
			s = strings.ReplaceAll(url.QueryEscape(s), "+", "%20") // %20 is valid in both path and query
		}
		joined.WriteString(s)
	}
	path, _, _ := strings.Cut(joined.String(), "?")
	for segment := range strings.SplitSeq(path, "/") {
		if segment == "." || segment == ".." {
			return "", permanentf(invalidParams, "%s: path segment %s is not allowed", a.path, segment)
		}
	}
	return joined.String(), nil
}
