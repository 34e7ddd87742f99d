package foldersync

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
)

// In each case both computers start with base and change it offline. Then a syncs first.
var mergeCases = []struct {
	name             string
	base, a, b, want files
}{
	{"new", nil, files{"d/e/f": "1", "empty": ""}, files{"g": emptyDir}, files{"d/e/f": "1", "empty": "", "g": emptyDir}},
	{"separate edits", files{"f": "0", "g": "0"}, files{"f": "1"}, files{"g": "2"}, files{"f": "1", "g": "2"}},
	{"both edit", files{"f.md": "0"}, files{"f.md": "1"}, files{"f.md": "2"}, files{"f.md": "1", "f(b).md": "2"}},
	{"both create", nil, files{".f": "1"}, files{".f": "2"}, files{".f": "1", ".f(b)": "2"}},
	{"same changes", files{"f": "0", "g": "0"}, files{"f": "1", "g": gone, "h": "2"}, files{"f": "1", "g": gone, "h": "2"}, files{"f": "1", "h": "2"}},
	{"edit, delete", files{"d/f": "0", "d/g": "0"}, files{"d/f": "1"}, files{"d": gone}, files{"d/f": "1"}},
	{"delete, edit", files{"d/f": "0", "d/g": "0"}, files{"d": gone}, files{"d/f": "1"}, files{"d/f": "1"}},
	{"create, delete parent", files{"d/f": "0"}, files{"d/g": "1"}, files{"d": gone}, files{"d/g": "1"}},
	{"rename directory", files{"d/e/f": "0"}, files{"d": gone, "x/e/f": "0"}, nil, files{"x/e/f": "0"}},
	{"rename, edit", files{"f": "0"}, files{"f": gone, "g": "0"}, files{"f": "1"}, files{"f": "1", "g": "0"}},
	{"rename over a file", files{"f": "0", "g": "1"}, files{"f": gone, "g": "0"}, nil, files{"g": "0"}},
	{"rename twins", files{"f": "0", "g": "0"}, files{"f": gone, "g": gone, "x": "0", "y": "0", "z": "0"}, nil, files{"x": "0", "y": "0", "z": "0"}},
	{"change case", files{"d/f": "0"}, files{"d": gone, "D/F": "0"}, nil, files{"D/F": "0"}},
	{"swap kinds", files{"f": "0", "d/g": "1"}, files{"f": gone, "f/g": "2", "d": "3"}, nil, files{"f/g": "2", "d": "3"}},
	{"file, directory", nil, files{"x": "1"}, files{"x/f": "2"}, files{"x(a)": "1", "x/f": "2"}},
	{"directory, file", nil, files{"x/f": "1"}, files{"x": "2"}, files{"x(b)": "2", "x/f": "1"}},
	{"edit, replace parent", files{"x/f": "0"}, files{"x/f": "1"}, files{"x": "2"}, files{"x(b)": "2", "x/f": "1"}},
	{"replace parent, edit", files{"x/f": "0"}, files{"x": "2"}, files{"x/f": "1"}, files{"x(a)": "2", "x/f": "1"}},
}

// TestMerge runs each case with a kill of b at each crash point in turn, and then without.
func TestMerge(t *testing.T) {
	inBothFormats(t, testMerge)
}

func testMerge(t *testing.T, w *world) {
	a, b := w.pair(nil)
	runs := 0
	for _, c := range mergeCases {
		t.Run(c.name, func(t *testing.T) {
			defer func(parent *testing.T) { a.t, b.t = parent, parent }(a.t)
			a.t, b.t = t, t
			for n, killed := 1, true; killed; n++ {
				a.apply(files{fmt.Sprint(runs): gone})
				runs++
				in := func(f files) files {
					moved := make(files)
					for name, content := range f {
						moved[fmt.Sprint(runs, "/", name)] = content
					}
					return moved
				}
				a.apply(in(c.base))
				syncAll(a, b)
				a.apply(in(c.a))
				b.apply(in(c.b))
				syncAll(a)
				killed = !needtest.Short(t) && b.killAt(n)
				syncAll(b, a)
				wantFiles(in(c.want), a, b)
				dismiss(a, b)
			}
		})
	}
}

func TestEditAfterKillIsNoConflict(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	for _, victim := range []*machine{a, b} {
		for n, killed := 1, true; killed; n++ {
			a.apply(files{"f": fmt.Sprint("first", n)})
			if victim == b {
				syncAll(a)
			}
			killed = victim.killAt(n)
			want := files{"f": fmt.Sprint("second", n)}
			a.apply(want)
			syncAll(a, b)
			wantFiles(want, a, b)
		}
	}
}

func TestStreamOrderDecidesRace(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0", "g": "0"})
	a.apply(files{"f": "1", "g": gone})
	b.apply(files{"f": "2", "g": "3"})
	b.syncWith(1, func() { syncAll(a) }) // after b has pulled
	s := a.mustSync()
	wantFiles(files{"f": "1", "f(b)": "2", "g": "3"}, a, b)
	if len(s.Conflicts) != 1 {
		t.Fatalf("conflicts = %q", s.Conflicts)
	}
	a.apply(files{s.Conflicts[0]: gone})
	syncAll(a)
	if s := b.mustSync(); len(s.Conflicts) != 0 {
		t.Errorf("conflicts after deleting the copy = %q", s.Conflicts)
	}
}

func TestEditDuringDownloadIsKept(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	a.apply(files{"f": "1", "g": "1"})
	syncAll(a)
	b.syncWith(2, func() { b.apply(files{"f": "2", "g": "3"}) }) // before the renames
	syncAll(a)
	wantFiles(files{"f": "1", "f(b)": "2", "g": "1", "g(b)": "3"}, a, b)
}

func TestEditWithSameSizeAndTime(t *testing.T) {
	t.Parallel()
	needLinux(t)
	_, a, b := pair(t, nil)
	now := time.Now()
	for _, content := range []string{"1", "2", "1"} {
		a.apply(files{"f": content})
		check(t, os.Chtimes(a.path("f"), now, now))
		syncAll(a, b)
		wantFiles(files{"f": content}, b)
	}
}

func TestMetadata(t *testing.T) {
	t.Parallel()
	needLinux(t)
	_, a, b := pair(t, files{"f": "0"})
	modified := time.Date(2020, 1, 2, 3, 4, 5, 0, time.UTC)
	check(t, os.Chmod(b.path("f"), 0o640))
	check(t, os.Chmod(a.path("f"), 0o755))
	check(t, os.Chtimes(a.path("f"), modified, modified))
	syncAll(a, b, a)
	info, err := os.Stat(b.path("f"))
	check(t, err)
	if info.Mode() != 0o750 || !info.ModTime().Equal(modified) {
		t.Errorf("got %v, %v", info.Mode(), info.ModTime())
	}
	check(t, os.Chtimes(a.path("f"), time.Now(), time.Now()))
	if s := a.mustSync(); s.Sent != 1 {
		t.Errorf("touching a file made %d versions, want 1", s.Sent)
	}
	check(t, os.Chmod(a.path("f"), 0o644))
	b.apply(files{"f": "1"})
	syncAll(a, b, a)
	wantFiles(files{"f": "1"}, a, b)
}

func TestEditAndRenameReuseChunks(t *testing.T) {
	inBothFormats(t, testEditAndRenameReuseChunks)
}

func testEditAndRenameReuseChunks(t *testing.T, w *world) {
	content := randomText(5 << 20)
	a, b := w.pair(files{"f": content})
	editLimit := map[int]int64{1: 2 * maxChunk1, 2: 2 * normalChunk2}[w.format]
	content = content[:1<<20] + "inserted" + content[1<<20:]
	for _, step := range []struct {
		change files
		limit  int64
	}{{files{"f": content}, editLimit}, {files{"f": gone, "g": content}, 8 << 10}} {
		w.uploaded.Store(0)
		a.apply(step.change)
		syncAll(a, b)
		if n := w.uploaded.Load(); n == 0 || n > step.limit {
			t.Errorf("uploaded %d bytes, want at most %d", n, step.limit)
		}
	}
	wantFiles(files{"g": content}, b)
}

func TestConflictWithLongName(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	name := strings.Repeat("é", 125) + ".txt"
	for i := range 2 {
		a.apply(files{name: fmt.Sprint("a", i)})
		b.apply(files{name: fmt.Sprint("b", i)})
		syncAll(a, b)
	}
	if got := a.mustSync().Conflicts; len(got) != 2 || !strings.HasSuffix(got[0], ").txt") {
		t.Errorf("conflicts = %q", got)
	}
}
