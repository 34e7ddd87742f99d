package phones

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"mime"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/relay/guard"
)

func TestServeFile(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	for name, inlineType := range map[string]string{
		"a.JPG": "image/jpeg", "a.mov": "video/quicktime", "a.mp3": "audio/mpeg", "a.pdf": "application/pdf", "a.txt": plainText,
		"a.html": "", "a.svg": "", "a.xml": "", "a.js": "", "a.jpg.htm": "", "README": "", "é; b.bin": "",
	} {
		h.write(name, "<html><script></script>")
		got := h.phone.dav(200, "GET", "/photos/"+encodePath(name), "").header

		disposition, parameters, _ := mime.ParseMediaType(got.Get("Content-Disposition"))
		attached := disposition == "attachment" && parameters["filename"] == name && strings.HasPrefix(got.Get("Content-Security-Policy"), "sandbox;")
		if attached != (inlineType == "") || !attached && got.Get("Content-Type") != inlineType {
			t.Errorf("%s: %v", name, got)
		}
		if got.Get("X-Content-Type-Options") != "nosniff" || got.Get("Cache-Control") != "no-cache" {
			t.Errorf("%s: %v", name, got)
		}
	}

	first := h.phone.dav(206, "GET", "/photos/a.mov", "", "Range", "bytes=1-4")
	if first.body != "html" {
		t.Errorf("range = %q", first.body)
	}
	etag := first.header.Get("ETag")
	h.phone.dav(304, "GET", "/photos/a.mov", "", "If-None-Match", etag)
	h.phone.dav(416, "GET", "/photos/a.mov", "", "Range", "bytes=100-")

	// Folder sync can deliver a version with an earlier date.
	h.write("a.mov", "earlier")
	check(t, os.Chtimes(filepath.Join(h.dir, "a.mov"), time.Time{}, time.Unix(1e9, 0)))
	h.phone.dav(200, "GET", "/photos/a.mov", "", "If-None-Match", etag)
	h.phone.dav(200, "GET", "/photos/a.mov", "", "If-Modified-Since", first.header.Get("Last-Modified"))
	h.phone.dav(200, "GET", "/photos/a.mov", "", "If-Range", etag, "Range", "bytes=1-4")
}

// slowLine is a connection that needs a minute for each read or write.
type slowLine struct {
	*httptest.ResponseRecorder
	upload   io.Reader
	deadline time.Time
}

func (l *slowLine) SetWriteDeadline(t time.Time) error {
	l.deadline = t
	return nil
}

func (l *slowLine) Read(p []byte) (int, error) {
	time.Sleep(time.Minute)
	return l.upload.Read(p)
}

func (l *slowLine) Write(p []byte) (int, error) {
	time.Sleep(time.Minute)
	if time.Now().After(l.deadline) {
		return 0, os.ErrDeadlineExceeded
	}
	return l.ResponseRecorder.Write(p)
}

func TestDAVRenewsDeadlines(t *testing.T) {
	h := newHome(t)
	h.stops[h.dir]()
	video := bytes.Repeat([]byte("frame"), 1<<20)
	file := target{files: foldersync.Serve(h.data, h.dir), path: "a.mov"}

	synctest.Test(t, func(t *testing.T) {
		line := &slowLine{ResponseRecorder: httptest.NewRecorder(), upload: bytes.NewReader(video)}
		serveDAV(line, &request{Request: httptest.NewRequest(http.MethodPut, "/photos/a.mov", line), target: file, phone: new(phone)})
		if line.Code != 201 || !line.deadline.After(time.Now()) {
			t.Errorf("PUT: status %d at %v, with the deadline %v", line.Code, time.Now(), line.deadline)
		}

		serveFile(line, &request{Request: httptest.NewRequest(http.MethodGet, "/photos/a.mov", http.NoBody), target: file})
		if !bytes.Equal(line.Body.Bytes(), video) {
			t.Errorf("GET: %d of %d bytes", line.Body.Len(), len(video))
		}
	})
}

// The other tests cause the remaining errors.
func TestStatusOf(t *testing.T) {
	for err, want := range map[error]int{
		foldersync.ErrNoSpace: 507, foldersync.ErrTooLarge: 413, foldersync.ErrCollision: 409, foldersync.ErrIncomplete: 503,
		errors.Join(foldersync.ErrUnavailable, foldersync.ErrNotFound):     503,
		&fs.PathError{Op: "read", Path: "/home/anna", Err: fs.ErrNotExist}: 503,
		&guard.TooLargeError{Limit: 1}:                                     413,
	} {
		if got, message := statusOf(err); got != want || strings.Contains(message, "/home") {
			t.Errorf("statusOf(%v) = %d, %q; want %d", err, got, message, want)
		}
	}
}

func TestRefusalNamesCauseWithoutPath(t *testing.T) {
	tooLong := &fs.PathError{Op: "open", Path: "/home/anna", Err: errors.New("file name too long")}
	for err, want := range map[error]string{
		foldersync.ErrIncomplete:                        "left off",
		foldersync.ErrUnsavedCopy:                       "conflict copy",
		errors.Join(foldersync.ErrName, tooLong):        "the name is not allowed: file name too long",
		errors.Join(foldersync.ErrUnavailable, tooLong): "disk is connected",
	} {
		if _, got := statusOf(err); !strings.Contains(got, want) || strings.Contains(got, "/home") {
			t.Errorf("statusOf(%v) = %q, want %q", err, got, want)
		}
	}
}
