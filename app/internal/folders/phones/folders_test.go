package phones

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/app/internal/folders/foldersync"
	"hearth/relay/admin/computer"
)

// addTitled syncs a folder with a title and a stream of its own, and returns its path.
func (h *home) addTitled(title string) string {
	dir := filepath.Join(foldersync.Resolve(h.t.TempDir()), title)
	check(h.t, os.Mkdir(dir, 0o700))
	h.sync(dir, fmt.Sprint("stream", len(h.stops)))
	return dir
}

func TestNonLatinFolder(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	dir := h.addTitled("Документы")
	phone := h.addPhone(computer.PhoneRequest{Name: "Ben", Dirs: []string{dir}})
	href := encodePath("/документы/")

	root := phone.propfind("/", "1")
	wantHrefs(t, root, "/", href)
	if root[1].Name != "Документы" {
		t.Errorf("got the display name %q", root[1].Name)
	}
	if page := phone.dav(http.StatusOK, "GET", "/", "").body; !strings.Contains(page, `href="`+href+`"`) {
		t.Errorf("the page has no link to %s:\n%s", href, page)
	}

	phone.dav(http.StatusCreated, "PUT", "/документы/a.txt", "a")
	phone.dav(http.StatusCreated, "MOVE", "/Документы/a.txt", "", "Destination", href+"b.txt")
	wantContents(t, dir, map[string]string{"b.txt": "a"})
	h.phone.dav(http.StatusForbidden, "GET", "/Документы/b.txt", "")
}

// A folder that release 0.4 named "folder" keeps that path, and gains its title as a second path.
func TestReleasedFolderName(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	dir := h.addTitled("Документы")
	phone := h.addPhone(computer.PhoneRequest{Name: "Ben", Dirs: []string{dir}})
	check(t, h.store.apply(func(reg *registry) error {
		reg.Folders[1].Name = "folder"
		reg.named("Ben").Folders = []string{"folder"}
		return nil
	}))

	phone.dav(http.StatusCreated, "PUT", "/folder/a.txt", "a")
	root := phone.propfind("/", "1")
	wantHrefs(t, root, "/", "/folder/")
	if root[1].Name != "Документы" {
		t.Errorf("got the display name %q", root[1].Name)
	}

	href := encodePath("/документы/")
	wantHrefs(t, phone.propfind(href, "1"), href, href+"a.txt")
	if page := phone.dav(http.StatusOK, "GET", "/.hearth/connect", "").body; !strings.Contains(page, "<b>документы</b>") {
		t.Errorf("the page does not name the path:\n%s", page)
	}

	// A later folder with the same title takes neither path, even if it is the phone's only folder.
	phone = h.addPhone(computer.PhoneRequest{Name: "Ben", Dirs: []string{h.addTitled("Документы")}})
	wantHrefs(t, phone.propfind("/", "1"), "/", encodePath("/документы-2/"))
	phone.dav(http.StatusForbidden, "GET", "/документы/", "")
	phone.dav(http.StatusForbidden, "GET", "/folder/", "")
}

// A display name is safe, and is a path to its own folder.
func TestDisplayNames(t *testing.T) {
	reg := &registry{Folders: []folder{
		{Name: "photos", Title: "Photos"},
		{Name: "photos-2", Title: "PHOTOS"},
		{Name: "hearth", Title: ".hearth"},
		{Name: "a-b", Title: "a\u202eb"},
		{Name: "folder", Title: "نامه\u200cها"},
		{Name: "folder-2", Title: "Мои\u0306"}, // decomposed, as on macOS
	}}
	var got []string
	for _, f := range reg.Folders {
		got = append(got, reg.displayName(f))
	}

	want := []string{"Photos", "photos-2", "hearth", "a-b", "نامه\u200cها", "Мои\u0306"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if f := reg.lookup("мой"); f.Name != "folder-2" {
		t.Errorf("the composed title selects %+v", f)
	}
}
