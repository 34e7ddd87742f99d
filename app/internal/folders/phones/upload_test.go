package phones

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/relay/admin/computer"
)

// slicePath returns the address for a slice of the six bytes of image.jpg.
func slicePath(id string, offset int) string {
	return fmt.Sprintf("/.hearth/upload/photos/up/image.jpg?id=%s&size=6&modified=1700000000500&offset=%d", id, offset)
}

// wantSlice sends a slice, and returns the upload's state, which must be want with any token.
func wantSlice(t *testing.T, p *testPhone, id string, offset int, body string, want uploadState) uploadState {
	t.Helper()
	resp := p.do(http.MethodPatch, slicePath(id, offset), body)

	var got uploadState
	err := json.Unmarshal([]byte(resp.body), &got)
	want.Token = got.Token
	if want.Name != "" && want.Month == "" {
		want.Month = "November 2023" // of slicePath
	}
	if err != nil || got != want || got.Token == "" {
		t.Fatalf("slice %q at %d: %+v, want %+v", body, offset, resp, want)
	}
	return got
}

// newUploadHome returns a home with the empty directory "up", and its path.
func newUploadHome(t *testing.T) (*home, string) {
	h := newHome(t)
	dir := filepath.Join(h.dir, "up")
	check(t, os.Mkdir(dir, 0o700))
	return h, dir
}

func wantFileCount(t *testing.T, dir string, want int) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) != want {
		t.Fatalf("the directory has %v (%v), want %d files", entries, err, want)
	}
}

func TestUploadResumes(t *testing.T) {
	h, dir := newUploadHome(t)
	other := h.addPhone(computer.PhoneRequest{Name: "Ben", Dirs: []string{h.dir}})

	wantSlice(t, h.phone, "a", 0, "abc", uploadState{Offset: 3})
	wantSlice(t, h.phone, "a", 0, "abc", uploadState{Offset: 3}) // repeated
	wantSlice(t, h.phone, "a", 5, "f", uploadState{Offset: 3})   // after a gap
	wantSlice(t, h.phone, "a", 0, "", uploadState{Offset: 3})

	// Another phone cannot continue the upload, and takes the name first.
	wantSlice(t, other, "a", 3, "xyz", uploadState{})
	wantSlice(t, other, "a", 0, "uvwxyz", uploadState{Offset: 6, Name: "image.jpg"})

	for range 2 { // as after a lost response
		wantSlice(t, h.phone, "a", 3, "def", uploadState{Offset: 6, Name: "image (2).jpg"})
	}
	h.phone.do(http.MethodDelete, slicePath("a", 0), "")

	wantFileCount(t, dir, 2)
	for name, want := range map[string]string{"image.jpg": "uvwxyz", "image (2).jpg": "abcdef"} {
		got, err := os.ReadFile(filepath.Join(dir, name))
		check(t, err)
		info, err := os.Stat(filepath.Join(dir, name))
		check(t, err)
		if string(got) != want || info.ModTime().UnixMilli() != 1700000000500 {
			t.Errorf("%s has %q of %v", name, got, info.ModTime())
		}
	}
}

func TestCanceledUploadHasFinalState(t *testing.T) {
	t.Parallel()
	h, dir := newUploadHome(t)
	wantCancel := func(id string, want uploadState) {
		t.Helper()
		resp := h.phone.do(http.MethodDelete, slicePath(id, 0), "")

		var got uploadState
		if err := json.Unmarshal([]byte(resp.body), &got); err != nil || got != want {
			t.Errorf("cancel %s: %+v, want %+v", id, resp, want)
		}
	}

	wantCancel("overtaken", uploadState{})
	if got := h.phone.do(http.MethodPatch, slicePath("overtaken", 0), "abcdef"); got.status != http.StatusGone {
		t.Errorf("a slice after the cancellation: %+v", got)
	}
	wantFileCount(t, dir, 0)

	saved := wantSlice(t, h.phone, "saved", 0, "abcdef", uploadState{Offset: 6, Name: "image.jpg"})
	wantCancel("saved", saved)
	wantFileCount(t, dir, 1)
}

func TestUploadStoresNoDuplicate(t *testing.T) {
	t.Parallel()
	h, dir := newUploadHome(t)
	h.write("up/image.jpg", "abcdef")
	h.write("up/image (2).jpg/in a directory", "abcdeg")
	h.write("up/image (3).jpg", "abc")
	before, err := os.Stat(filepath.Join(dir, "image.jpg"))
	check(t, err)

	month := before.ModTime().Format(monthLayout) // the file keeps its date
	wantSlice(t, h.phone, "a", 0, "abcdef", uploadState{Offset: 6, Name: "image.jpg", Month: month, Duplicate: true})
	wantSlice(t, h.phone, "b", 0, "abc", uploadState{Offset: 3}) // in a second tab
	wantSlice(t, h.phone, "c", 0, "abcdeg", uploadState{Offset: 6, Name: "image (4).jpg"})
	wantSlice(t, h.phone, "b", 3, "deg", uploadState{Offset: 6, Name: "image (4).jpg", Duplicate: true})
	wantFileCount(t, dir, 4)

	after, err := os.Stat(filepath.Join(dir, "image.jpg"))
	check(t, err)
	if !after.ModTime().Equal(before.ModTime()) {
		t.Errorf("the date changed from %v to %v", before.ModTime(), after.ModTime())
	}
}

func TestUploadStartsAgainWithoutItsFile(t *testing.T) {
	h, dir := newUploadHome(t)
	wantSlice(t, h.phone, "a", 0, "abc", uploadState{Offset: 3})
	check(t, os.RemoveAll(dir))
	check(t, os.Mkdir(dir, 0o700))

	if got := h.phone.do(http.MethodPatch, slicePath("a", 3), "def"); got.status != http.StatusServiceUnavailable {
		t.Fatalf("the last slice: %+v", got)
	}
	wantSlice(t, h.phone, "a", 3, "", uploadState{})
	wantSlice(t, h.phone, "a", 0, "abcdef", uploadState{Offset: 6, Name: "image.jpg"})
}

func TestUploadRefusals(t *testing.T) {
	h, dir := newUploadHome(t)
	for _, c := range []struct {
		path, body string
		status     int
	}{
		{"photos/up/a?id=a&size=1&modified=0&offset=2", "", http.StatusBadRequest},
		{"photos/up/a?id=a&size=-1&modified=0&offset=0", "", http.StatusBadRequest},
		{"photos/up/a?size=1&modified=0&offset=0", "x", http.StatusBadRequest},
		{"photos/up/a?id=a&size=1&modified=0&offset=0", "xx", http.StatusRequestEntityTooLarge},
		{"photos/up/a?id=a&size=999999999999999&modified=0&offset=0", "x", http.StatusRequestEntityTooLarge},
		{"photos/up/missing/a?id=a&size=9999999&modified=0&offset=0", strings.Repeat("x", maxSlice), http.StatusConflict},
		{"photos/up/Thumbs.db?id=a&size=1&modified=0&offset=0", "x", http.StatusForbidden},
		{"other/a?id=a&size=1&modified=0&offset=0", "x", http.StatusForbidden},
	} {
		if got := h.phone.do(http.MethodPatch, "/.hearth/upload/"+c.path, c.body); got.status != c.status {
			t.Errorf("%s: %+v, want status %d", c.path, got, c.status)
		}
	}
	wantFileCount(t, dir, 0)

	for i := range maxUploads {
		wantSlice(t, h.phone, fmt.Sprint(i), 0, "a", uploadState{Offset: 1})
	}
	if got := h.phone.do(http.MethodPatch, slicePath("a", 0), "a"); got.status != http.StatusTooManyRequests {
		t.Errorf("one upload too many: %+v", got)
	}

	h.server.Close()
	wantFileCount(t, dir, 0)
}

func TestIdleUploadIsDropped(t *testing.T) {
	h, dir := newUploadHome(t)
	h.stops[h.dir]()
	file := target{files: foldersync.Serve(h.data, h.dir), path: "up/a"}

	synctest.Test(t, func(t *testing.T) {
		p := newPage(h.data)
		for range 2 {
			_, err := p.uploads.open(uploadKey{"phone", "a"}, file, 1)
			check(t, err)
			time.Sleep(uploadIdleTimeout - time.Second)
			wantFileCount(t, dir, 1)
		}

		time.Sleep(2 * time.Second)
		wantFileCount(t, dir, 0)
	})
}

func TestSliceNeedsNoValidDate(t *testing.T) {
	t.Parallel()
	for _, date := range []string{"", "0", "NaN", "undefined", "99999999999999999999"} {
		s, err := parseSlice(url.Values{"id": {"a"}, "size": {"1"}, "offset": {"0"}, "modified": {date}})
		if err != nil || !s.modified.IsZero() {
			t.Errorf("%q: got %+v, %v", date, s, err)
		}
	}
}

func FuzzParseSlice(f *testing.F) {
	f.Add("id=a&size=6&modified=1700000000500&offset=3")
	f.Fuzz(func(t *testing.T, raw string) {
		query, _ := url.ParseQuery(raw)
		s, err := parseSlice(query)
		if err == nil && (s.offset < 0 || s.offset > s.size) {
			t.Errorf("parseSlice(%q) = %+v", raw, s)
		}
	})
}
