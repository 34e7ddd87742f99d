package guard

import (
	"net/http"
	"net/url"
	"strings"
)

// origin is a web origin (RFC 6454).
type origin struct {
	scheme, host, port string
}

// parseOrigin parses a serialized origin. It rejects "null".
func parseOrigin(text string) (origin, bool) {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" || u.User != nil || u.Path != "" || u.RawQuery != "" || u.ForceQuery || strings.Contains(text, "#") {
		return origin{}, false
	}
	return originOf(u.Scheme, u.Host)
}

// originOf returns the normalized origin for a scheme and host[:port].
func originOf(scheme, hostPort string) (origin, bool) {
	u := url.URL{Host: hostPort}
	host, ok := canonicalHost(u.Hostname())
	if !ok {
		return origin{}, false
	}
	o := origin{scheme: strings.ToLower(scheme), host: host, port: u.Port()}
	if o.port == "" {
		switch o.scheme {
		case "http":
			o.port = "80"
		case "https":
			o.port = "443"
		}
	}
	return o, true
}

// checkOrigin refuses cross-site browser requests. For an origin in Rules.Origins, it
// returns the Origin header as sent.
func (g *Guard) checkOrigin(r *http.Request, secure bool) (allowed string, refusal *RefusedError) {
	if sent := r.Header.Values("Origin"); len(sent) > 0 {
		o, ok := parseOrigin(sent[0])
		if !ok || len(sent) > 1 {
			return "", refused(OriginRefused, "null or invalid Origin header")
		}
		if _, ok := g.origins[o]; ok {
			return sent[0], nil
		}
		scheme := "http"
		if secure {
			scheme = "https"
		}
		if own, ok := originOf(scheme, r.Host); !ok || o != own {
			return "", refused(OriginRefused, "origin %.120q is not allowed: to allow it, add it to allowed_origins in the relay's settings.json", sent[0])
		}
	}
	for _, site := range r.Header.Values("Sec-Fetch-Site") {
		if site != "same-origin" && site != "none" {
			return "", refused(OriginRefused, "cross-site requests are not allowed")
		}
	}
	return "", nil
}
