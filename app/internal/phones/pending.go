package phones

import "net/http"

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
