package httpkit

import (
	"net/http"
	"net/url"
	"path"
	"strings"
)

// PathPrefix returns the escaped sub-path at which a proxy serves the relay, such as
// "/hearth", or "". The guard has already refused the header from untrusted peers.
func PathPrefix(r *http.Request) string {
	prefix, err := url.PathUnescape(r.Header.Get("X-Forwarded-Prefix"))
	if err != nil {
		return ""
	}
	clean := url.URL{Path: path.Join("/", prefix)} // one leading slash, so it cannot name a host
	return strings.TrimSuffix(clean.EscapedPath(), "/")
}
