package phones

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/relay/admin/computer"
)

// wantPage requests a page as a browser does, and checks its status and parts of its text.
func wantPage(t *testing.T, p *testPhone, path string, status int, parts ...string) string {
	t.Helper()
	got := p.do(http.MethodGet, path, "", "Accept", "text/html")
	if got.status != status || got.header.Get("Content-Security-Policy") != pagePolicy {
		t.Fatalf("GET %s = %+v, want status %d and the page's policy", path, got, status)
	}
	for _, part := range parts {
		if !strings.Contains(got.body, part) {
			t.Errorf("GET %s lacks %q:\n%s", path, part, got.body)
		}
	}
	return got.body
}

func TestDirectoryPage(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	for i, name := range []string{"old.jpg", "new.heic", "newest, 1.txt"} {
		h.write("a/"+name, "x")
		modified := time.Date(2024, 4, 15+10*i, 12, 0, 0, 0, time.UTC)
		check(t, os.Chtimes(filepath.Join(h.dir, "a", name), modified, modified))
	}
	h.write("a/Zoo/notes.txt", "x")
	h.write("a/bar/notes.txt", "x")

	body := wantPage(t, h.phone, "/photos/a/", http.StatusOK, `class="grid"`, "2 folders · 3 files",
		`<source type="image/heic" data-srcset="./new.heic">`, `src="/.hearth/thumbnail/photos/a/old.jpg?v=`)
	var got []string
	for _, match := range regexp.MustCompile(`<a href="\./([^"]*)|<h2>([^<]*)`).FindAllStringSubmatch(body, -1) {
		got = append(got, match[1]+match[2])
	}
	want := []string{"bar/", "Zoo/", "May 2024", "newest%2C%201.txt", "April 2024", "new.heic", "old.jpg"}
	if !slices.Equal(got, want) {
		t.Errorf("entries = %q, want %q", got, want)
	}

	wantPage(t, h.phone, "/photos/a/Zoo/", http.StatusOK, `class="list"`, "1 file")
	for _, date := range []string{"-1.0", "x", "6", "99999999999999999999.0"} {
		wantPage(t, h.phone, "/photos/a/?view=other&after=z&modified="+date, http.StatusOK, `class="grid"`)
	}
	if got := h.phone.do(http.MethodGet, "/photos/a", ""); got.header.Get("Location") != "/photos/a/" {
		t.Errorf("a directory without a slash: %+v", got)
	}
}

func TestPagesListEachEntryOnce(t *testing.T) {
	t.Parallel()
	var infos []foldersync.Info
	var want []string
	for i := range 3 * entriesPerPage {
		name := fmt.Sprintf("%03d &+%%", i)
		modified := time.Unix(-1e9, int64(-i/7)) // seven files share a date
		infos = append(infos, foldersync.Info{Name: name, IsDir: i < entriesPerPage+50, Modified: modified})
		want = append(want, name)
	}

	var got []string
	months := 0
	for next := "?"; next != ""; {
		query, err := url.ParseQuery(next[1:])
		check(t, err)

		var page directoryPage
		page.fill("/photos/", infos, parseCursor(query))
		for _, entry := range slices.Concat(page.Dirs, page.Files) {
			got = append(got, entry.Name)
			if entry.Month != "" {
				months++
			}
		}

		// The computer deletes the first entry, and the entry that the cursor names.
		infos = slices.DeleteFunc(infos[1:], func(info foldersync.Info) bool { return info.Name == got[len(got)-1] })
		next = page.Next
	}
	if !slices.Equal(got, want) || months != 1 {
		t.Errorf("the pages have %d months and the entries %q", months, got)
	}
}

func TestPageHidesScratchFiles(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.write("a.jpg", "x")
	hidden := []string{".DS_Store", "Thumbs.db", "._a.jpg", "b.jpg.crdownload", ".nomedia", ".obsidian/app.json"}
	for _, name := range hidden {
		h.write(name, "x")
	}

	wantPage(t, h.phone, "/", http.StatusOK, ">1 item<")
	body := wantPage(t, h.phone, "/photos/", http.StatusOK, ">1 file<", `class="grid"`)
	listing := h.phone.do("PROPFIND", "/photos/", "", "Depth", "1").body
	for _, path := range hidden {
		name, _, _ := strings.Cut(path, "/")
		if strings.Contains(body, name) {
			t.Errorf("the page shows %s", name)
		}
		if !strings.Contains(listing, name) {
			t.Errorf("WebDAV hides %s", name)
		}
	}
}

func TestIncompleteDirectoryHasNote(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.stops[h.dir]()
	h.write("a/here.txt", "x")
	h.write("a/left.raw", "x")
	h.sync(h.dir, "photos")

	h.stops[h.dir]()
	h.write(".hearthignore.local", "*.raw\n")
	check(t, os.Remove(filepath.Join(h.dir, "a", "left.raw")))
	h.sync(h.dir, "photos")
	wantPage(t, h.phone, "/photos/a/", http.StatusOK, "here.txt", "left off the computer, such as &#34;a/left.raw&#34;", "Bring back")
}

func TestRefusalsOverPlainHTTP(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	strict := h.addPhone(computer.PhoneRequest{Name: "strict", Dirs: []string{h.dir}})
	strict.url = h.url
	check(t, h.store.RevokePhone("Anna"))

	for p, want := range map[*testPhone]string{h.phone: "revoked", strict: "https://"} {
		for _, path := range []string{"/photos/", pairPath} {
			got := p.do(http.MethodGet, path, "")
			if !strings.Contains(got.body, want) || got.header.Get("WWW-Authenticate") != "" {
				t.Errorf("%s gets %+v at %s, want %q and no challenge", p.user, got, path, want)
			}
		}
	}
}

func TestErrorPageDoesNotRepeatHeading(t *testing.T) {
	t.Parallel()
	r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
	r.Header.Set("Accept", "text/html")
	w := httptest.NewRecorder()
	serveErrorPage(w, r, http.StatusUnauthorized, errNotConnected.Error())

	if body := w.Body.String(); strings.Count(body, "is not connected") != 1 || !strings.Contains(body, "<p>On the computer") {
		t.Errorf("want the heading once, and then the advice:\n%s", body)
	}
}

func TestErrorPages(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	wantPage(t, h.phone, "/.hearth/other", http.StatusNotFound, "Not found", "Show folders")
	wantPage(t, h.phone, "/.hearth/thumbnail/", http.StatusNotFound)
	if body := wantPage(t, h.phone, "/photos/%3Cb%3E", http.StatusNotFound); strings.Contains(body, "<b>") {
		t.Errorf("a name became markup:\n%s", body)
	}
	if got := h.phone.do(http.MethodGet, "/.hearth/other", ""); got.body != "There is no page at this address.\n" {
		t.Errorf("an app gets %+v, want plain text", got)
	}

	h.stops[h.dir]()
	check(t, os.Rename(h.dir, h.dir+" unplugged"))
	wantPage(t, h.phone, "/", http.StatusOK, "Not available")
	body := wantPage(t, h.phone, "/photos/", http.StatusServiceUnavailable, "Not available right now")
	if strings.Contains(body, filepath.Dir(h.dir)) {
		t.Errorf("the page shows the computer's path:\n%s", body)
	}
}
