package eventmcp_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

const allowedOrigin = "https://agent.example"

// browser enforces CORS for a page at allowedOrigin: it sends preflight requests and
// hides unexposed headers (Fetch, sections 3.3 and 4.8).
type browser struct{}

// RoundTrip implements [http.RoundTripper].
func (browser) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Origin", allowedOrigin)
	preflight, err := http.NewRequestWithContext(r.Context(), http.MethodOptions, r.URL.String(), http.NoBody)
	if err != nil {
		return nil, err
	}
	preflight.Header = http.Header{"Origin": {allowedOrigin}, "Access-Control-Request-Method": {r.Method}}
	allowed, err := http.DefaultTransport.RoundTrip(preflight)
	if err != nil {
		return nil, err
	}
	_ = allowed.Body.Close()
	if !slices.Contains(headerList(allowed, "Access-Control-Allow-Methods"), strings.ToLower(r.Method)) {
		return nil, fmt.Errorf("preflight does not allow method %s", r.Method)
	}
	for name := range r.Header {
		if name != "Accept" && name != "Origin" && !slices.Contains(headerList(allowed, "Access-Control-Allow-Headers"), strings.ToLower(name)) {
			return nil, fmt.Errorf("preflight does not allow header %s", name)
		}
	}
	result, err := http.DefaultTransport.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	exposed := append(headerList(result, "Access-Control-Expose-Headers"), "content-type", "content-length")
	for name := range result.Header {
		if !slices.Contains(exposed, strings.ToLower(name)) {
			result.Header.Del(name)
		}
	}
	return result, nil
}

// headerList splits a comma-separated header into lowercase values.
func headerList(r *http.Response, header string) []string {
	return strings.Split(strings.ToLower(strings.ReplaceAll(r.Header.Get(header), " ", "")), ",")
}

// A browser client at an allowed origin can use a session.
func TestBrowserClient(t *testing.T) {
	r := start(t)
	s := r.connectOver(browser{}, &mcp.ClientOptions{})
	r.call(s, "publish_event", `{"stream_id":"home","event":{"type":"a"}}`, nil)
	if s.ID() == "" {
		t.Error("the session ID is not exposed")
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}
