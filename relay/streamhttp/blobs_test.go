package streamhttp

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// FuzzRange checks that a range stays within the blob, and equals that of package http.
func FuzzRange(f *testing.F) {
	for _, seed := range []string{"", "bytes=0-0", "bytes=3-", "bytes=-4", "bytes=-0", "bytes=5-2", "bytes=0-9223372036854775807", "bytes=1-2,4-5"} {
		f.Add(seed, uint8(10))
		f.Add(seed, uint8(0))
	}
	f.Fuzz(func(t *testing.T, header string, size uint8) {
		start, length, status := parseRange(header, int64(size))
		if start < 0 || length < 0 || start+length > int64(size) {
			t.Fatalf("got %d bytes at %d of %d", length, start, size)
		}
		if status != http.StatusPartialContent || !strings.HasPrefix(header, "bytes=") || strings.ContainsFunc(header, func(r rune) bool { return r < '-' || r > 'z' }) {
			return
		}

		content := make([]byte, size)
		for i := range content {
			content[i] = byte(i)
		}
		req := httptest.NewRequest(http.MethodGet, "/", http.NoBody)
		req.Header.Set("Range", header)
		w := httptest.NewRecorder()
		http.ServeContent(w, req, "", time.Time{}, strings.NewReader(string(content)))
		if w.Code != status || w.Body.String() != string(content[start:start+length]) {
			t.Errorf("got %d bytes at %d, want status %d and %s", length, start, w.Code, w.Header().Get("Content-Range"))
		}
	})
}
