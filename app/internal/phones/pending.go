package phones

import "net/http"

func serveDAV(w http.ResponseWriter, _ *request) { w.WriteHeader(http.StatusNotImplemented) }

func serveFile(w http.ResponseWriter, _ *request) { w.WriteHeader(http.StatusNotImplemented) }

func statusOf(err error) (int, string) { return http.StatusServiceUnavailable, err.Error() }

// The page.

type page struct{}

func newPage(string) *page { return new(page) }

func (*page) serveDirectory(http.ResponseWriter, *request) {}

func (*page) servePage(http.ResponseWriter, *request) {}

func (*page) dropUploads(string) {}

func (*page) close() {}

func serveAsset(http.ResponseWriter, *http.Request) bool { return false }

func serveErrorPage(w http.ResponseWriter, _ *http.Request, status int, message string) {
	http.Error(w, message, status)
}
