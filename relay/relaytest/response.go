package relaytest

import (
	"io"
	"net/http"
	"strconv"
	"testing"
)

// Send sends a request with the given headers, which may include Host.
func Send(t testing.TB, c *http.Client, method, url string, header http.Header, body io.Reader) *http.Response {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, url, body)
	if err != nil {
		t.Fatal(err)
	}
	for name, values := range header {
		req.Header[name] = values
		if name == "Host" {
			req.Host = values[0]
		}
	}

	resp, err := c.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	return resp
}

// ReadBody reads and closes the body of an API's response, and checks the headers and the
// framing that every API requires.
func ReadBody(t testing.TB, method string, resp *http.Response) []byte {
	t.Helper()
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}

	for name, want := range map[string]string{
		"Cache-Control":                "no-store",
		"X-Content-Type-Options":       "nosniff",
		"Cross-Origin-Resource-Policy": "same-origin",
	} {
		if got := resp.Header.Get(name); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}

	length := resp.Header.Get("Content-Length")
	size, err := strconv.Atoi(length)
	framed := err == nil && size == len(body)
	if resp.StatusCode == http.StatusNoContent {
		framed = len(body) == 0
	} else if method == http.MethodHead {
		framed = err == nil && len(body) == 0
	}
	if !framed {
		t.Errorf("%d bytes of body with Content-Length %q", len(body), length)
	}
	return body
}
