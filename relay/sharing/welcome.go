package sharing

import (
	_ "embed"
	"net/http"
	"strings"

	"hearth/relay/access"
)

// welcomePage is static, because any client on the network can read it.
//
//go:embed welcome.html
var welcomePage []byte

// wantsWelcome reports whether a browser requests the root path.
func wantsWelcome(r *http.Request) bool {
	return r.URL.Path == "/" && (r.Method == http.MethodGet || r.Method == http.MethodHead) &&
		strings.Contains(r.Header.Get("Accept"), "text/html")
}

func (s *Service) serveWelcome(w http.ResponseWriter, r *http.Request) {
	if client := access.Anonymous(r); !client.Loopback {
		s.recordBrowser(client.Remote.String())
	}
	header := w.Header()
	header.Set("Content-Type", "text/html; charset=utf-8")
	header.Set("Cache-Control", "no-store") // a cached page would confirm nothing
	header.Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'")
	_, _ = w.Write(welcomePage)
}

func (s *Service) recordBrowser(addr string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, o := range s.waiting() {
		o.Browser = addr
		s.options.Changed()
	}
}
