package httpkit

import (
	"net/http"
	"testing"
)

func TestPathPrefix(t *testing.T) {
	for header, want := range map[string]string{
		"": "", "/": "", "/%": "", "/hearth": "/hearth", "hearth/": "/hearth", "/a%20b/ü": "/a%20b/%C3%BC",
		"//example.com": "/example.com", `/\">?`: "/%5C%22%3E%3F",
	} {
		if got := PathPrefix(&http.Request{Header: http.Header{"X-Forwarded-Prefix": {header}}}); got != want {
			t.Errorf("%q: got %q, want %q", header, got, want)
		}
	}
}
