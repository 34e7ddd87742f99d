package guard

import (
	"net/http"
	"net/url"
	"strings"

	"hearth/relay/protocol"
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

// originKind classifies the sender of an admitted request.
type originKind int

const (
	ownOrigin     originKind = iota // the server's own page, or not a browser
	listedOrigin                    // in Rules.Origins
	foreignOrigin                   // see Rules.AdmitForeign
)

// checkOrigin classifies a request, or refuses it as a cross-site browser request.
func (g *Guard) checkOrigin(r *http.Request, secure bool) (originKind, *RefusedError) {
	if sent := r.Header.Values("Origin"); len(sent) > 0 {
		o, ok := parseOrigin(sent[0])
		if !ok || len(sent) > 1 {
			return 0, refused(protocol.OriginRefused, "null or invalid Origin header")
		}
		if _, ok := g.origins[o]; ok {
			return listedOrigin, nil
		}

		scheme := "http"
		if secure {
			scheme = "https"
		}
		if own, ok := originOf(scheme, r.Host); !ok || o != own {
			if g.admitForeign && servesForeign(r) {
				return foreignOrigin, nil
			}
			return 0, refused(protocol.OriginRefused, "origin %.120q may not use this route: to allow it, add it to allowed_origins in the relay's settings.json", sent[0])
		}
	}
	for _, site := range r.Header.Values("Sec-Fetch-Site") {
		if site != "same-origin" && site != "none" {
			return 0, refused(protocol.OriginRefused, "cross-site requests are not allowed")
		}
	}
	return ownOrigin, nil
}
