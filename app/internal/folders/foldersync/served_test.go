package foldersync

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// phone uses the folder of a computer. It does not wait for the history.
type phone struct {
	*Served
	t *testing.T
}

func (c *machine) phone() phone {
	s := &Served{data: c.o.Data, dir: c.o.Dir}
	served.Store([2]string{s.data, s.dir}, s)
	c.t.Cleanup(s.dropRecent)
	return phone{s, c.t}
}

func (p phone) put(name, content string, c Condition) error {
	u, err := p.Create(name, -1, c)
	if err == nil {
		_, err = commit(p.t.Context(), u, content)
	}
	return err
}

func commit(ctx context.Context, u *Upload, content string) (Info, error) {
	defer u.Abort()
	if _, err := io.WriteString(u, content); err != nil {
		return Info{}, err
	}
	info, _, err := u.Commit(ctx, time.Time{})
	return info, err
}

func (p phone) remove(name string) error { return p.Remove(p.t.Context(), name, nil, nil) }

func (p phone) move(from, to string) error {
	_, err := p.Rename(p.t.Context(), from, to, nil, nil, nil)
	return err
}

func (p phone) stat(name string) error {
	_, err := p.Stat(name)
	return err
}

func (p phone) read(name string) error {
	file, _, err := p.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = io.ReadAll(file)
	return err
}

// wantList checks the names in a directory, and the error.
func (p phone) wantList(dir string, wantErr error, want ...string) {
	p.t.Helper()
	list, err := p.List(dir)
	var got []string
	for _, info := range list {
		got = append(got, info.Name)
	}
	if !errors.Is(err, wantErr) || !slices.Equal(got, want) {
		p.t.Fatalf("List(%q) = %q, %v; want %q, %v", dir, got, err, want, wantErr)
	}
}

// wantCopies is like wantFiles, but writes each conflict copy as "name(kept).ext".
func wantCopies(want files, computers ...*machine) {
	for _, c := range computers {
		c.t.Helper()
		got := make(files)
		for name, content := range c.files() {
			got[conflictPart().ReplaceAllString(name, "(kept)$1")] += content
		}
		if !maps.Equal(got, want) {
			c.t.Fatalf("%s has %q, want %q", c.o.Computer(), got, want)
		}
	}
}

func TestServedChangesReachOtherComputers(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"note": "1", "old/d/x": "2", "gone/d/y": "3", "over": "4", "from": "5"})
		p := a.phone()
		check(t, p.put("note", "edited", nil))
		check(t, p.Mkdir("cafe\u0301"))
		check(t, p.put("caf\u00e9/new", "6", nil))
		check(t, p.move("old", "cafe\u0301/moved"))
		check(t, p.move("from", "over"))
		check(t, p.remove("gone"))
		p.wantList(".", nil, "caf\u00e9", "note", "over")

		syncAll(a, b)
		wantFiles(files{"note": "edited", "caf\u00e9/new": "6", "caf\u00e9/moved/d/x": "2", "over": "5"}, a, b)
		if stored := b.stored(); !stored["1"] || !stored["3"] || !stored["4"] {
			t.Errorf("the history holds %v", stored)
		}
	})
}

func TestServedHidesWhatDoesNotSync(t *testing.T) {
	t.Parallel()
	needLinux(t)
	_, a, b := pair(t, files{ignoreName: "secret*\n/open/*.key\n", "open/x": "1", "keys/a.key": "2", "de\u0301compose\u0301": "3"})
	a.apply(files{"d/secret": "s", "secrets/x": "s", "secret.txt~": "s", "r/.git/config": "s", ".Trash/x": "s", "open/.DS_Store": "c"})
	check(t, os.Symlink("open", a.path("link")))
	check(t, os.Symlink("open/x", a.path("file link")))
	before := a.files()

	p := a.phone()
	p.wantList(".", nil, "d", "d\u00e9compos\u00e9", "keys", "open", "r")
	p.wantList("open", nil, ".DS_Store", "x")
	p.wantList("d", nil)
	p.wantList("secrets", ErrNotFound)
	p.wantList("link", ErrNotFound)

	hidden := []string{
		ignoreName, localIgnoreName, markerName, ".HEARTH-SYNC", "open/.hearth/x", "open/hearthignore.txt", tempPrefix + "x",
		"d/secret", "secrets/x", "secrets/new", "secret.txt~", "r/.git/config", ".Trash/x", "link", "link/x", "file link",
	}
	for _, name := range hidden {
		err := p.read(name)
		wantError(t, err, ErrNotFound)
		wantError(t, p.remove(name), ErrNotFound)
		wantError(t, p.move(name, "shown"), ErrNotFound)
		wantError(t, p.put(name, "x", nil), ErrForbidden)
		wantError(t, p.Mkdir(name), ErrForbidden)
		wantError(t, p.move("keys/a.key", name), ErrForbidden)
	}

	for _, dir := range []string{".", "d", "r"} {
		wantError(t, p.remove(dir), ErrForbidden)
		wantError(t, p.move(dir, "other"), ErrForbidden)
	}

	for _, name := range []string{"", "../x", "/x", "open//x", "open/../x", "a\x00", "\xff", strings.Repeat("n", maxName+1)} {
		wantError(t, p.stat(name), ErrName)
		wantError(t, p.put(name, "x", nil), ErrName)
		wantError(t, p.move("open/x", name), ErrName)
	}
	wantFiles(before, a)

	// The new name of a directory must not exclude its files.
	check(t, p.remove("open"))
	wantError(t, p.move("keys", "open"), ErrForbidden)

	// A new rule applies at once.
	check(t, p.stat("keys/a.key"))
	a.apply(files{localIgnoreName: "*.key"})
	wantError(t, p.stat("keys/a.key"), ErrUnavailable)
	a.apply(files{localIgnoreName: gone})

	check(t, p.put("d\u00e9compos\u00e9", "4", nil))
	if got := a.files()["de\u0301compose\u0301"]; got != "4" {
		t.Errorf("the file has %q under its name on disk", got)
	}

	a.mustSync()
	syncAll(b)
	wantFiles(files{ignoreName: before[ignoreName], "d": emptyDir, "r": emptyDir, "keys/a.key": "2", "d\u00e9compos\u00e9": "4"}, b)
}

func TestServedRefusalsChangeNothing(t *testing.T) {
	t.Parallel()
	initial := files{"f": "1", "d/x": "2", "e": emptyDir}
	_, a, b := pair(t, initial)
	a.o.MaxFileSize = 10
	a.reopen()

	p := a.phone()
	never := func(string) bool { return false }
	wantError(t, p.put("f", "x", never), ErrPrecondition)
	wantError(t, p.Remove(t.Context(), "f", never, nil), ErrPrecondition)
	_, err := p.Rename(t.Context(), "f", "d/x", nil, never, nil)
	wantError(t, err, ErrPrecondition)
	_, err = p.Rename(t.Context(), "f", "g", never, nil, nil)
	wantError(t, err, ErrPrecondition)

	wantError(t, p.put("d", "x", nil), ErrIsDir)
	wantError(t, p.put(".", "x", nil), ErrIsDir)
	wantError(t, p.put("none/x", "x", nil), ErrNoParent)
	wantError(t, p.put("f/x", "x", nil), ErrNoParent)
	wantError(t, p.put("f", "more than ten bytes", nil), ErrTooLarge)
	wantError(t, p.Mkdir("d"), ErrExists)
	wantError(t, p.Mkdir("none/d"), ErrNoParent)
	wantError(t, p.move("f", "e"), ErrIsDir)
	wantError(t, p.move("d", "e"), ErrIsDir)
	wantError(t, p.move("d", "f"), ErrIsDir)
	wantError(t, p.move("d", "d/in"), ErrForbidden)
	wantError(t, p.move("f", "f"), ErrForbidden)
	wantError(t, p.move("f", "none/f"), ErrNoParent)
	wantError(t, p.move("none", "f"), ErrNotFound)

	create := func(size int64) *Upload {
		u, err := p.Create("f", size, nil)
		check(t, err)
		return u
	}
	create(1).Abort()
	_, err = commit(t.Context(), create(5), "cut")
	wantError(t, err, ErrUnavailable)

	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = commit(canceled, create(1), "x")
	wantError(t, err, context.Canceled)
	wantError(t, p.Remove(canceled, "d", nil, nil), context.Canceled)

	u := create(1)
	check(t, os.Remove(a.path(u.staged.temp)))
	_, err = commit(t.Context(), u, "x")
	wantError(t, err, ErrUnavailable)

	_, err = p.Create("f", 11, nil)
	wantError(t, err, ErrTooLarge)
	p.uploadReserve = 1 << 60
	wantError(t, p.put("f", "x", nil), ErrNoSpace)

	syncAll(a, b)
	wantFiles(initial, a, b)
}

func TestServedListingNamesLeftOffPaths(t *testing.T) {
	t.Parallel()
	initial := files{"d/a/1": "1", "d/a/sub/2": "2", "d/b/3": "3", "d/note": "4"}
	for _, name := range []string{"1", "2", "3", "4", "5", "6"} {
		initial["e/"+name+".raw"] = name
	}

	_, _, b := pair(t, initial)
	b.apply(files{localIgnoreName: "*.raw\n"})
	b.leaveOff(nil, "d/a", "d/b")
	b.mustSync()

	examples := func(dir string) string {
		_, err := b.phone().List(dir)
		incomplete, ok := errors.AsType[*IncompleteError](err)
		if !ok || !errors.Is(err, ErrLeftOff) {
			t.Fatalf("List(%q): %v", dir, err)
		}
		return incomplete.Examples()
	}

	if got, want := examples("d"), `"d/a", "d/b"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := examples("e"); strings.Count(got, ".raw") != maxLacking {
		t.Errorf("got %s, want %d paths", got, maxLacking)
	}
}

func TestServedListingIsCompleteOrFails(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"d/videos/1": "1", "d/note": "2", "e/x.raw": "3", "f/old.log": "4", "f/build/x": "5"})
	a.apply(files{ignoreName: "*.log\nbuild/\n"})
	syncAll(a, b)
	b.apply(files{localIgnoreName: "*.raw\n", "f/build": gone})
	b.leaveOff(nil, "d/videos")
	b.mustSync()

	p := b.phone()
	p.wantList(".", nil, "d", "e", "f")
	p.wantList("d", ErrIncomplete, "note")
	p.wantList("d/videos", ErrUnavailable)
	p.wantList("e", ErrIncomplete)
	p.wantList("f", nil)
	wantError(t, p.stat("d/videos/1"), ErrUnavailable)
	wantError(t, p.stat("e/x.raw"), ErrUnavailable)
	wantError(t, p.stat("d/none"), ErrNotFound)
	wantError(t, p.remove("d"), ErrUnavailable)
	wantError(t, p.move("d", "g"), ErrUnavailable)
	wantError(t, p.put("d/videos/2", "x", nil), ErrForbidden)
	wantError(t, p.put("d/videos/2", "x", nil), ErrTargetLeftOff)
	if err := p.put("d/videos/2.log", "x", nil); !errors.Is(err, ErrForbidden) || errors.Is(err, ErrTargetLeftOff) {
		t.Errorf("a name that all computers ignore: %v", err)
	}

	check(t, b.BringBack([]string{"d/videos"}))
	p.wantList("d", ErrIncomplete, "note")
	b.mustSync()
	p.wantList("d", nil, "note", "videos")

	// A deletion that has not been sent leaves nothing lacking.
	check(t, p.remove("d/videos"))
	p.wantList("d", nil, "note")
	wantError(t, p.stat("d/videos/1"), ErrNotFound)

	// At each step of a join, a file is either there or unavailable.
	c := w.computer("c")
	joining := c.phone()
	joining.wantList(".", ErrUnavailable)
	c.crashPoint = func() {
		if list, err := joining.List("d"); !errors.Is(err, ErrUnavailable) && len(list) != 2 {
			t.Errorf("during the join: %v, %v", list, err)
		}
		if err := joining.stat("d/note"); err != nil {
			wantError(t, err, ErrUnavailable)
		}
	}
	c.mustSync()
	joining.wantList("d", nil, "note", "videos")

	check(t, joining.stat("d/note"))
	check(t, os.Remove(c.path(markerName)))
	wantError(t, joining.stat("d/note"), ErrUnavailable)
	joining.wantList("d", ErrUnavailable)
	wantError(t, joining.stat("none"), ErrUnavailable)
	wantError(t, joining.put("new", "x", nil), ErrUnavailable)

	b.close()
	p.wantList("d", nil, "note")
	check(t, p.stat("d/note"))
	check(t, Forget(b.o.Data, b.o.Dir))
	p.mu.Lock()
	if p.recent != nil {
		t.Error("the index is still open, so Windows cannot delete it")
	}
	p.mu.Unlock()
	p.wantList("d", ErrUnavailable)
}

func TestUploadOutlastsFirstScan(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"note": "1"})
	leftover := tempName("note")
	check(t, os.WriteFile(a.path(leftover), nil, 0o600))
	u, err := a.phone().Create("video", 1, nil)
	check(t, err)

	a.reopen()
	a.mustSync()
	a.wantNoFile(leftover)

	_, err = commit(t.Context(), u, "2")
	check(t, err)
	syncAll(a, b)
	wantFiles(files{"note": "1", "video": "2"}, a, b)
}

func TestServedUpload(t *testing.T) {
	t.Parallel()
	needLinux(t)
	_, a, b := pair(t, files{"run": "1", "image.jpg": "2"})
	check(t, os.Chmod(a.path("run"), 0o700))
	syncAll(a, b)

	// The same size and date still give a new ETag.
	p := a.phone()
	old, err := p.Stat("run")
	check(t, err)
	isOld := func(etag string) bool { return etag == old.ETag }
	late, err := p.Create("run", 1, isOld)
	check(t, err)
	u, err := p.Create("run", 1, isOld)
	check(t, err)
	io.WriteString(u, "3")
	info, created, err := u.Commit(t.Context(), old.Modified)
	check(t, err)
	if now, _ := p.Stat("run"); created || info != now || info.ETag == old.ETag || !info.Modified.Equal(old.Modified) {
		t.Errorf("Commit = %+v, %t; before: %+v; after: %+v", info, created, old, now)
	}

	_, err = commit(t.Context(), late, "4")
	wantError(t, err, ErrPrecondition)

	var uploads []*Upload
	for range 2 {
		u, err := p.CreateNumbered("image.jpg", 1)
		check(t, err)
		uploads = append(uploads, u)
	}
	for i, u := range uploads {
		info, err := commit(t.Context(), u, fmt.Sprint(5+i))
		if want := fmt.Sprintf("image (%d).jpg", 2+i); err != nil || info.Name != want {
			t.Errorf("Commit = %q, %v; want %q", info.Name, err, want)
		}
	}

	syncAll(a, b)
	wantFiles(files{"run": "3", "image.jpg": "2", "image (2).jpg": "5", "image (3).jpg": "6"}, a, b)
	if info, err := os.Stat(a.path("run")); err != nil || info.Mode() != fs.FileMode(0o700) {
		t.Errorf("the replaced file has lost its mode: %v, %v", info, err)
	}
}
