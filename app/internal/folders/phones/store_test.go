package phones

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"hearth/app/internal/folders/foldersync"
	"hearth/relay/admin/computer"
)

func (p *testPhone) wantGet(path string, status int) {
	p.t.Helper()
	if got := p.do("GET", path, ""); got.status != status {
		p.t.Errorf("GET %s = %d, want %d: %.200s", path, got.status, status, got.body)
	}
}

func TestBadPhoneChangesNothing(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.write("2024/a.txt", "a")
	before, err := os.ReadFile(filepath.Join(h.data, phonesFile))
	check(t, err)

	for _, c := range []struct {
		name string
		dirs []string
		want string
	}{
		{" ", []string{h.dir}, "1 to 64"},
		{strings.Repeat("ä", 65), []string{h.dir}, "1 to 64"},
		{"a\nb", []string{h.dir}, "printable"},
		{"a\xff", []string{h.dir}, "printable"},
		{"Anna", nil, "at least one folder"},
		{"Anna", []string{""}, "not a synced folder"},
		{"Anna", []string{h.dir, t.TempDir()}, "not a synced folder"},
		{"Anna", []string{filepath.Join(h.dir, "2024")}, "not a synced folder"},
	} {
		if _, err := h.store.AddPhone(computer.PhoneRequest{Name: c.name, Dirs: c.dirs}); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%q, %q: got %v, want %q", c.name, c.dirs, err, c.want)
		}
	}

	if after, _ := os.ReadFile(filepath.Join(h.data, phonesFile)); !slices.Equal(before, after) {
		t.Errorf("the file has changed:\n%s", after)
	}
}

func TestNewCodeKeepsRightsAndSecrets(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.write("a.txt", "a")
	tv := h.addPhone(computer.PhoneRequest{Name: "tv", Dirs: []string{h.dir}, ReadOnly: true, HTTP: true})

	code, err := h.store.NewPhoneCode("TV")
	check(t, err)
	if got := postCode(t, code.URL); got.status != http.StatusNoContent {
		t.Errorf("pairing: %+v", got)
	}
	tv.dav(http.StatusForbidden, "DELETE", "/photos/a.txt", "")
	tv.wantGet("/photos/a.txt", http.StatusOK)
}

func TestConcurrentPasswordsUpToTheLimit(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	_, err := h.store.edit(func(reg *registry) error {
		reg.Phones[0].Passwords = slices.Repeat(reg.Phones[0].Passwords, maxSecrets-4)
		return nil
	})
	check(t, err)

	var commands sync.WaitGroup
	logins := make([]computer.PhoneLogin, 4)
	for i := range logins {
		commands.Go(func() { logins[i], _ = NewStore(h.data).NewPhonePassword("Anna") })
	}
	commands.Wait()

	h.phone.wantGet("/", http.StatusOK)
	for _, login := range logins {
		typed := &testPhone{t: t, url: h.url, user: "Anna ", password: strings.ToUpper(login.Password) + " "}
		typed.wantGet("/", http.StatusOK)
	}
	if _, err := h.store.NewPhonePassword("Anna"); !strings.Contains(fmt.Sprint(err), "already has 100") {
		t.Errorf("got %v", err)
	}
}

func TestFolderNames(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	var dirs []string
	for _, name := range []string{"Müller’s Fotos", ".hearth", "写真", "Мои Фото", "PHOTOS!", "Łódź", "📷", "!", "я\u202eя"} {
		dirs = append(dirs, h.addTitled(name))
	}

	// The names outlast all phones.
	h.addPhone(computer.PhoneRequest{Name: "Anna", Dirs: dirs})
	check(t, h.store.RevokePhone("Anna"))
	slices.Reverse(dirs)
	h.addPhone(computer.PhoneRequest{Name: "Ben", Dirs: dirs})

	reg, err := readRegistry(h.data, nil)
	check(t, err)
	var got []string
	for _, f := range reg.foldersOf(reg.Phones[0]) {
		got = append(got, f.Name+"="+f.Title)
	}
	if want := "folder=! hearth=.hearth mullers-fotos=Müller’s Fotos photos-2=PHOTOS! łódź=Łódź мои-фото=Мои Фото я-я=я\u202eя 写真=写真 📷=📷"; strings.Join(got, " ") != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFolderMovesAndIsRemoved(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.write("a.txt", "a")
	h.stops[h.dir]()

	moved := filepath.Join(filepath.Dir(h.dir), "pictures")
	check(t, os.Rename(h.dir, moved))
	h.phone.wantGet("/photos/a.txt", http.StatusServiceUnavailable)
	h.sync(moved, "photos")
	h.phone.wantGet("/photos/a.txt", http.StatusOK)
	h.stops[moved]()

	// Another folder at either path is not the phone's.
	check(t, foldersync.Forget(h.data, moved))
	rejoined := filepath.Join(filepath.Dir(h.dir), "again")
	check(t, os.Rename(moved, rejoined))
	for _, dir := range []string{h.dir, moved} {
		check(t, os.Mkdir(dir, 0o700))
		h.sync(dir, "other-"+filepath.Base(dir))
	}
	h.phone.wantGet("/photos/", http.StatusServiceUnavailable)
	h.wantProblem("no longer synced")

	h.sync(rejoined, "photos")
	h.phone.rights.Dirs = []string{rejoined}
	h.pairingURL()
	h.phone.wantGet("/photos/a.txt", http.StatusOK)
	h.wantProblem("")
}

func TestCopiedDataFolderServesNoPhone(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.stops[h.dir]()
	copied := &home{t: t, data: t.TempDir()}
	check(t, os.CopyFS(copied.data, os.DirFS(h.data)))
	copied.store = startServer(t, copied.data).Store

	copied.wantProblem("copied or moved")
	if _, err := copied.store.NewPhonePassword("Anna"); err == nil {
		t.Error("the copy has created a password")
	}

	ben := copied.addPhone(computer.PhoneRequest{Name: "Ben", Dirs: []string{h.dir}, HTTP: true})
	h.phone.url = ben.url
	h.phone.wantGet("/", http.StatusUnauthorized)

	_, err := copied.store.NewPhoneCode("Anna")
	check(t, err)
	copied.wantProblem("")
	h.phone.wantGet("/", http.StatusUnauthorized)

	copied.addPhone(h.phone.rights).wantGet("/", http.StatusOK)
	h.phone.wantGet("/", http.StatusUnauthorized)
}
