package phones

import (
	"bytes"
	"embed"
	"html/template"
	"net/http"
	"path"
	"path/filepath"
	"strings"
	"sync"

	"hearth/assets"
	"hearth/relay/guard"
)

// pagePolicy allows only the page's own files, and the probe of the computer's .local name.
const pagePolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; media-src 'self'; " +
	"connect-src 'self' http://*.local:* https://*.local:*; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

//go:embed web/page.html web/page.css web/*.js web/icons.svg
var web embed.FS

var templates = sync.OnceValue(func() *template.Template {
	return template.Must(template.ParseFS(web, "web/page.html"))
})

// assetTypes lists the page's files, whose types the system's table may not know.
var assetTypes = map[string]string{
	ownPrefix + "page.css":  "text/css; charset=utf-8",
	ownPrefix + "icons.svg": "image/svg+xml",
	ownPrefix + "page.js":   scriptType,
	ownPrefix + "common.js": scriptType,
	ownPrefix + "list.js":   scriptType,
	ownPrefix + "upload.js": scriptType,
	ownPrefix + "viewer.js": scriptType,
}

const scriptType = "text/javascript; charset=utf-8"

// page serves a phone's browser.
type page struct {
	data       string // the data folder
	thumbnails *thumbnailCache
	uploads    uploads
}

func newPage(data string) *page {
	return &page{
		data:       data,
		thumbnails: newThumbnailCache(filepath.Join(data, thumbnailsDir)),
		uploads:    uploads{byID: make(map[uploadKey]*upload), canceled: make(map[string]string)},
	}
}

// dropUploads deletes a phone's unfinished uploads.
func (p *page) dropUploads(phoneID string) {
	p.uploads.dropIf(func(key uploadKey) bool { return key.phone == phoneID })
}

// close deletes all unfinished uploads.
func (p *page) close() {
	p.uploads.dropIf(func(uploadKey) bool { return true })
}

// serveAsset serves the page's files, which need no credential. It reports whether r asked for one.
func serveAsset(w http.ResponseWriter, r *http.Request) bool {
	switch contentType := assetTypes[r.URL.Path]; {
	case !isRead(r):
		return false
	case r.URL.Path == ownPrefix+"icon.svg":
		respond(w, http.StatusOK, "image/svg+xml", "no-cache", assets.Icon)
	case contentType != "":
		content, _ := web.ReadFile("web/" + path.Base(r.URL.Path)) // it is embedded
		cacheControl := "no-cache"
		if contentType == "image/svg+xml" {
			cacheControl = "max-age=3600" // an upload adds icons, also while the computer does not answer
		}
		respond(w, http.StatusOK, contentType, cacheControl, content)
	default:
		return false
	}
	return true
}

// servePage serves the paths under /.hearth/ that need a credential.
func (p *page) servePage(w http.ResponseWriter, r *request) {
	route, rest, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, ownPrefix), "/")

	var err error
	switch {
	case route == "connect" && isRead(r.Request):
		render(w, http.StatusOK, "connect", map[string]any{
			"For":      r.URL.Query().Get("for"),
			"Folders":  r.registry.appNames(r.folders),
			"ReadOnly": r.phone.ReadOnly,
			"Plain":    !r.secure,
			"HTTP":     r.phone.HTTP,
		})
	case route == "check" && isRead(r.Request):
		err = serveCheck(w, r, "/"+rest)
	case route == "thumbnail" && isRead(r.Request):
		err = p.thumbnails.serve(w, r, "/"+rest)
	case route == "upload" && r.Method == http.MethodPatch:
		err = p.uploads.serve(w, r, "/"+rest)
	case route == "upload" && r.Method == http.MethodDelete:
		p.uploads.cancel(uploadKeyOf(r)).send(w)
	default:
		err = &refusal{http.StatusNotFound, "There is no page at this address."}
	}

	if err != nil {
		refuse(w, r.Request, err)
	}
}

// serveCheck tells an open page whether its directory is still served, without the cost of a listing.
func serveCheck(w http.ResponseWriter, r *request, urlPath string) error {
	t, err := r.locate(urlPath)
	if err == nil && t.files != nil {
		_, err = t.files.Stat(t.path)
	}
	if err != nil {
		return err
	}

	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// locateFile is like locate, but refuses "/".
func (r *request) locateFile(urlPath string) (target, error) {
	t, err := r.locate(urlPath)
	if err == nil && t.files == nil {
		err = &refusal{http.StatusNotFound, "The address names no file."}
	}
	return t, err
}

// serveErrorPage sends message as a page to a browser, and as plain text to apps and the script.
func serveErrorPage(w http.ResponseWriter, r *http.Request, status int, message string) {
	if !strings.Contains(r.Header.Get("Accept"), "text/html") {
		if status == http.StatusUnauthorized { // the page has this as its heading
			message = "This phone is not connected. " + message
		}
		respond(w, status, "text/plain; charset=utf-8", "no-store", []byte(message+"\n"))
		return
	}

	render(w, status, "error", map[string]any{"Status": status, "Message": message})
}

func render(w http.ResponseWriter, status int, name string, data any) {
	var html bytes.Buffer
	if err := templates().ExecuteTemplate(&html, name, data); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}

	respond(w, status, "text/html; charset=utf-8", "no-cache", html.Bytes())
}

func respond(w http.ResponseWriter, status int, contentType, cacheControl string, body []byte) {
	header := w.Header()
	header.Set("Content-Type", contentType)
	header.Set("Cache-Control", cacheControl)
	header.Set("Content-Security-Policy", pagePolicy)
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Referrer-Policy", "same-origin")

	w.WriteHeader(status)
	_ = guard.Send(w, body) // fails only if the phone is gone
}

func isRead(r *http.Request) bool {
	return r.Method == http.MethodGet || r.Method == http.MethodHead
}
