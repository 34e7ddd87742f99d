package foldersync

import (
	"errors"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"

	"hearth/internal/testutil/needtest"
)

func TestIgnore(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"build/old": "0", "old.log": "0"})
	rules, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String("*.log\r\n!keep.log\r\n/build/\r\n")
	check(t, err)
	a.apply(files{ignoreName: rules, "build": gone, "new.log": "1", "keep.log": "1", "d/build/f": "1", ".f.swp": "1", "~$f.docx": "1"})
	c := w.computer("c")
	c.apply(files{"private.log": "private"}) // the rules arrive before the first upload
	syncAll(a, c, b)
	wantFiles(files{ignoreName: rules, "build/old": "0", "old.log": "0", "keep.log": "1", "d/build/f": "1"}, b)
	if b.stored()["private"] {
		t.Error("an ignored file was uploaded")
	}

	a.apply(files{".f.swp": gone, "~$f.docx": gone})
	a.apply(files{ignoreName: "#"})
	syncAll(a, b)
	a.apply(files{ignoreName: gone})
	syncAll(a, b)
	wantFiles(files{"build/old": "0", "old.log": "0", "new.log": "1", "keep.log": "1", "d/build/f": "1"}, a, b)
}

func TestIgnoreConflictUploadsNothingExcluded(t *testing.T) {
	t.Parallel()
	const first, second = "*.log\n!private\n", "private\n.*\n"
	w, a, _ := pair(t, files{ignoreName: first})
	c := w.computer("c")
	c.apply(files{ignoreName: second, "private": "1", "c.log": "1", "f": "1"})
	syncAll(c, c, a)
	wantFiles(files{ignoreName: first, ignoreName + "(c)": second, "f": "1"}, a)

	c.apply(files{c.status.Conflicts[0]: gone})
	syncAll(c, a)
	wantFiles(files{ignoreName: first, "private": "1", "f": "1"}, a)
}

// wantNotices is like wantProblems, for problems that must not count as failures.
func (c *machine) wantNotices(want map[string]string) {
	c.t.Helper()
	c.wantProblems(want)
	for _, p := range c.status.Problems {
		if !p.Skipped {
			c.t.Errorf("%s counts as a failure", p.Path)
		}
	}
}

// rulesOf returns the rules of a new folder named Notes.
func rulesOf(t *testing.T, content files) (*ignoreRules, error) {
	c := &machine{t: t, o: Options{Dir: filepath.Join(t.TempDir(), "Notes")}}
	check(t, os.Mkdir(c.o.Dir, 0o700))
	c.apply(content)
	tree, err := openTree(c.o.Dir, MaxFileSizeLimit, nil)
	check(t, err)
	t.Cleanup(func() { tree.root.Close() })
	rules := new(ignoreRules)
	_, err = rules.load(tree, "")
	return rules, err
}

func TestScratchNames(t *testing.T) {
	rules, err := rulesOf(t, files{ignoreName: "!keep.crdownload\n!/d/.Trash/\n"})
	check(t, err)
	for want, names := range map[error][]string{
		errIgnored: {
			"Unconfirmed 1.crdownload", "film.Xy12abCD.mp4.part", "a.tar.gz.part", "a.zip.download/a.zip", ".Trash-1000/files/f", "$RECYCLE.BIN/f",
			"d/desktop.ini", "d/Icon\r", "._photo.jpg", "~WRL0001.tmp", "~$a.docx", ".#a.txt", "#a.txt#", "a.txt~", ".a.swo", ".~lock.a.odt#", "lost+found/f",
			"desktop (conflict from b 2026-03-14 09.26).ini", localIgnoreName, "d/.hearthignore.local.txt", ".a.jpg.icloud",
		},
		nil: {
			"Icon", "Icons", "gear.part", "gear.v2.part", "data.tmp", "2020~/f", "2020.4~/f", "#holiday#/f", "~notes.txt", "to.download/f", "Trash/f", ".trash/f",
			"d/lost+found/f", "a.icloud", ".icloud", "notes.git", ".gitignore", ".github/f", "keep.crdownload", "d/.Trash/f",
		},
	} {
		for _, name := range names {
			if got := rules.check(name, false); !errors.Is(got, want) {
				t.Errorf("%s: got %v, want %v", name, got, want)
			}
		}
	}
}

func TestSyncedScratchFilesStay(t *testing.T) {
	t.Parallel()
	needLinux(t)
	_, a, b := pair(t, files{ignoreName: "!desktop.ini\n!*.crdownload", "desktop.ini": "0", "f.crdownload": "0"})
	a.apply(files{ignoreName: gone, "desktop.ini": gone})
	check(t, os.Symlink("user@host.1", a.path(".#f")))
	syncAll(a, b, a)
	wantFiles(files{"f.crdownload": "0"}, a)
	wantFiles(files{"desktop.ini": "0", "f.crdownload": "0"}, b)
}

func TestCachesDoNotKeepDirectory(t *testing.T) {
	inBothFormats(t, func(_ *testing.T, w *world) {
		a, b := w.pair(files{"Old/d/f": "0", "kept/f": "0", "wanted/f": "0", ignoreName: "!/wanted/Thumbs.db"})
		kept := files{"kept/.DS_Store": "1", "kept/.f.swp": "1", "wanted/Thumbs.db": "1"}
		b.apply(files{"Old/Thumbs.db": "1", "Old/d/.DS_Store": "1", "Old/d/._f": "1"})
		b.apply(kept)
		a.apply(files{"Old": gone, "kept": gone, "wanted": gone})
		syncAll(a, b, a)
		kept[ignoreName] = "!/wanted/Thumbs.db"
		wantFiles(kept, b)
		wantFiles(files{"kept": emptyDir, "wanted/Thumbs.db": "1", ignoreName: kept[ignoreName]}, a)
	})
}

func TestEstimateWarnings(t *testing.T) {
	c := &machine{t: t, o: Options{Dir: filepath.Join(t.TempDir(), "OneDrive", "Notes")}}
	c.apply(files{ignoreName: "./Private\n[", "Private/f": "0", ".f.icloud": "0", "HEAD": "0", "objects": emptyDir, "refs": emptyDir})
	size, err := Estimate(t.Context(), c.o.Dir, 0)
	check(t, err)
	want := []string{"belong to a cloud service", "is a git repository", "Private: it is probably", "line 2: unclosed", "f: only a cloud"}
	for _, part := range want {
		if !strings.Contains(strings.Join(size.Warnings, "\n"), part) {
			t.Errorf("no warning with %q", part)
		}
	}
	if size.Files != 2 || size.Skipped != 0 || len(size.Warnings) != len(want) {
		t.Errorf("got %+v", size)
	}
}

func TestLocalRulesKeepFilesPrivate(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{ignoreName: "private\n!*"})
	own := files{localIgnoreName: "private", "private": "private"}
	b.apply(own)
	syncAll(b)

	// An earlier release uploads the file like any other.
	a.push(entryOf(record{Path: localIgnoreName, Kind: kindFile, Vector: vector{1: 1}}))
	a.apply(files{ignoreName: "#"})
	syncAll(a, b)
	a.apply(files{ignoreName: gone})
	syncAll(a, b, a)
	wantFiles(own, b)
	wantFiles(files{}, a)
}

func TestLeaveOutDirectory(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		all := files{"Media/Video/film": "0", "Media/song": "0"}
		a, laptop := w.pair(all)
		rule := files{localIgnoreName: "/Media/Video"}

		// No sync runs between deleting the copy and removing the rule.
		laptop.apply(rule)
		syncAll(laptop)
		laptop.apply(files{"Media/Video": gone})
		laptop.lift(localIgnoreName)
		syncAll(laptop, a)
		wantFiles(all, a, laptop)

		laptop.apply(rule)
		laptop.apply(files{"Media/Video": gone})
		all["Media/Video/new"] = randomText(100_000)
		a.apply(all)
		syncAll(a, laptop, a)
		wantFiles(all, a)
		wantFiles(files{localIgnoreName: rule[localIgnoreName], "Media/song": "0"}, laptop)
		if w.format != 1 {
			wantTraffic(t, "download", &laptop.downloaded, 50_000)
		}

		check(t, os.Rename(laptop.path("Media"), laptop.path("Music")))
		syncAll(laptop, a, laptop)
		delete(all, "Media/song")
		all["Music/song"] = "0"
		wantFiles(all, a)

		laptop.apply(files{"Media": gone})
		syncAll(laptop, a)
		laptop.lift(localIgnoreName)
		syncAll(laptop, a)
		wantFiles(all, a, laptop)
	})
}

func TestEditWhileExcludedIsNoConflict(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/f": "0", "d/g": "0", "d/h": "0"})
	b.apply(files{localIgnoreName: "d", "d/f": "1"})
	a.apply(files{"d/g": "1", "d/h": gone})
	syncAll(a)
	b.wantOnlyHere("d", "only on this computer: f.")
	b.lift(localIgnoreName)
	syncAll(b, a)
	wantFiles(files{"d/f": "1", "d/g": "1"}, a, b)

	b.apply(files{"d": gone})
	syncAll(b, a)
	wantFiles(files{}, a, b)
}

func TestConflictCopyFollowsOriginal(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		const rules = "/*\n!/todo.txt\n"
		a, b := w.pair(files{ignoreName: rules, "todo.txt": "0"})
		a.apply(files{"todo.txt": "a"})
		b.apply(files{"todo.txt": "b"})
		syncAll(a, b, a)
		wantFiles(files{ignoreName: rules, "todo.txt": "a", "todo(b).txt": "b"}, a, b)
		if len(a.status.Conflicts) != 1 || len(b.status.Conflicts) != 1 {
			t.Fatalf("got conflicts %q and %q", a.status.Conflicts, b.status.Conflicts)
		}

		name := a.status.Conflicts[0]
		a.apply(files{name: "a2"})
		b.apply(files{name: "b2"})
		syncAll(a, b, a)
		if len(a.status.Conflicts) != 2 {
			t.Errorf("got conflicts %q, want a copy of the copy", a.status.Conflicts)
		}
	})
}

func TestCloudStub(t *testing.T) {
	inBothFormats(t, func(_ *testing.T, w *world) {
		a, b := w.pair(files{"d/f": "0", "d/g": "0", "e/h": "0"})
		a.apply(files{"d/f": gone, "d/.f.icloud": "stub", "d/g": gone, "d/.g.icloud": "stub", "e/h": gone, "e/.h.icloud": "stub"})
		b.apply(files{"d/g": "1"})
		syncAll(b)
		before := a.files()
		a.wantNotices(map[string]string{"d/f": "cloud", "d/g": "cloud", "e/h": "cloud"})
		wantFiles(before, a)
		syncAll(b)
		wantFiles(files{"d/f": "0", "d/g": "1", "e/h": "0"}, b)

		// A stub that moves cannot be uploaded, so its file stays under the old name.
		a.apply(files{"d/f": "0", "d/.f.icloud": gone, "d/g": "0", "d/.g.icloud": gone, "e/.h.icloud": gone, ".h.icloud": "stub"})
		a.wantNotices(map[string]string{"h": "cloud"})
		syncAll(b)
		want := files{"d/f": "0", "d/g": "1", "e/h": "0"}
		wantFiles(want, b)
		want[".h.icloud"] = "stub"
		wantFiles(want, a)
	})
}

// git runs git in a directory of the folder, and returns its output.
func (c *machine) git(dir string, args ...string) string {
	c.t.Helper()
	needtest.Program(c.t, "git")
	cmd := exec.Command("git", append([]string{"-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "protocol.file.allow=always"}, args...)...)
	cmd.Dir = c.path(dir)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1", "GIT_TEMPLATE_DIR="}
	out, err := cmd.CombinedOutput()
	if err != nil {
		c.t.Fatalf("git %q on %s: %v\n%s", args, c.o.Computer(), err, out)
	}
	return string(out)
}

func (c *machine) commit(dir, name string) {
	c.t.Helper()
	c.apply(files{path.Join(dir, name): name})
	c.git(dir, "add", name)
	c.git(dir, "commit", "-m", name)
}

func TestGitDataStaysLocal(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	a.git(".", "init", "-b", "main", "code")
	a.commit("code", "f")
	a.git(".", "clone", "--bare", "code", "bare")
	a.git(".", "clone", "--bare", "code", "named.git")
	a.git("code", "worktree", "add", "../tree")
	a.git("code", "submodule", "add", "../bare", "sub")
	a.wantNotices(map[string]string{"code/.git": "git", "bare": "git", "named.git": "git", "tree/.git": "git", "code/sub/.git": "git"})
	if size, err := Estimate(t.Context(), a.o.Dir, 0); err != nil || len(size.Warnings) != 1 || size.Files != 4 {
		t.Errorf("Estimate = %+v, %v", size, err)
	}

	syncAll(b)
	want := []string{"bare", "code/.gitmodules", "code/f", "code/sub/f", "tree/f"}
	if diff := gocmp.Diff(want, slices.Sorted(maps.Keys(b.files()))); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}

	a.apply(files{localIgnoreName: "*.git\nbare"})
	syncAll(a)
}

// The rules include the repositories at first, as earlier releases do.
func TestSyncedGitRepositoriesKeepWorking(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{ignoreName: "!.git\n!/bare"})
	a.git(".", "init", "-b", "main", "code")
	a.commit("code", "f")
	a.git(".", "clone", "--bare", "code", "bare")
	a.git("code", "submodule", "add", "../bare", "sub")
	a.git("code", "commit", "-m", "sub")
	syncAll(a, b)
	b.git("code/sub", "fsck")

	a.apply(files{ignoreName: gone})
	a.mustSync()
	b.mustSync()
	for _, c := range []*machine{a, b} {
		c.commit("code", c.o.Computer())
		c.git("code", "push", "../bare", "main")
		c.git("code", "gc")
		c.mustSync()
	}

	for _, c := range []*machine{a, b} {
		c.wantNotices(map[string]string{"code/.git": "git", "code/sub/.git": "git", "bare": "git"})
		for _, dir := range []string{"code", "bare"} {
			c.git(dir, "fsck")
			c.git(dir, "gc")
			c.git(dir, "clone", ".", t.TempDir())
			if got := c.git(dir, "log", "--all", "--format=%s"); got != c.o.Computer()+"\nsub\nf\n" {
				t.Errorf("log of %s on %s: %q", dir, c.o.Computer(), got)
			}
		}
	}

	a.apply(files{"bare": gone, "code": gone})
	a.mustSync()
	b.mustSync()
	b.git("bare", "fsck")
	b.git("code", "fsck")
	a.mustSync()
	wantFiles(files{"code/sub": emptyDir}, a)
}
