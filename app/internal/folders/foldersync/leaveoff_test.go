package foldersync

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"hearth/internal/base/cause"
	"hearth/internal/testutil/needtest"
)

// leaveOff checks the paths that stay, given with parts of their reasons.
func (c *machine) leaveOff(kept map[string]string, dirs ...string) Freed {
	c.t.Helper()
	freed, err := c.LeaveOff(c.t.Context(), dirs, nil)
	check(c.t, err)
	wantKept(c.t, freed, kept)
	return freed
}

func wantKept(t testing.TB, freed Freed, kept map[string]string) {
	t.Helper()
	wrong := func(p Problem) bool { return kept[p.Path] == "" || !strings.Contains(p.Message, kept[p.Path]) }
	if len(freed.Kept) != len(kept) || slices.ContainsFunc(freed.Kept, wrong) {
		t.Fatalf("kept %v, want %v", freed.Kept, kept)
	}
}

// wantContent is wantFiles without the local ignore file.
func (c *machine) wantContent(want files) {
	c.t.Helper()
	want = maps.Clone(want)
	if rules, ok := c.files()[localIgnoreName]; ok {
		want[localIgnoreName] = rules
	}
	wantFiles(want, c)
}

func wantMessage(t *testing.T, err error, part string) {
	t.Helper()
	if err == nil || !strings.Contains(cause.Text(err), part) {
		t.Fatalf("got %v, want an error with %q", err, part)
	}
}

func TestLeaveOffUploadsFirstAndRepeats(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		const size = 600_000
		all := files{"note": "0", "Videos/old": randomText(size), "Videos/edited": "1", "Videos/sub/empty": "", "Videos/dir": emptyDir}
		a, b := w.pair(all)
		unsent := files{"Videos/new": "2", "Videos/edited": "3"}
		b.apply(unsent)
		maps.Copy(all, unsent)

		b.downloaded.Store(0)
		if freed := b.leaveOff(nil, "Videos"); freed.Files != 4 || freed.Bytes != size+2 || b.downloaded.Load() < size {
			t.Fatalf("freed %+v after reading %d bytes", freed, b.downloaded.Load())
		}
		syncAll(b, a)
		b.wantContent(files{"note": "0"})
		wantFiles(all, a)

		// A camera uses a name again, which must not replace the earlier file.
		b.apply(files{"Videos/sub/newer": "4", "Videos/new": "5"})
		b.wantProblems(map[string]string{"Videos": "only on this computer"})
		b.downloaded.Store(0)
		b.leaveOff(nil, "Videos")
		wantTraffic(t, "a repetition", &b.downloaded, size/2)
		syncAll(b, a)
		b.wantContent(files{"note": "0"})
		maps.Copy(all, files{"Videos/sub/newer": "4", "Videos/new(b)": "5"})
		wantFiles(all, a)

		check(t, b.BringBack([]string{"Videos"}))
		syncAll(b, a)
		b.wantContent(all)
		wantFiles(all, a)
	})
}

func TestLeaveOffKeepsWhatTheRelayLacks(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"V/lost": "1"})
	blobs, _ := w.blobFiles()
	check(t, os.Remove(blobs[0]))
	b.apply(files{
		localIgnoreName: "*.log\r\n/V/Private", "V/a.log": "2", "V/Private/p": "3", "V/.DS_Store": "4", "V/sent": "5",
		"V/db": "SQLite format 3\x00", "V/db-wal": journalMagic[0],
	})
	b.readOnly.Store(true)
	kept := map[string]string{"V/a.log": "ignored", "V/Private": "ignored", "V/db": "in use", "V/db-wal": "ignored"}
	freed, err := b.LeaveOff(t.Context(), []string{"V"}, nil)
	wantMessage(t, err, "no file can be freed: the relay refused")
	refused := maps.Clone(kept)
	maps.Copy(refused, map[string]string{"V/lost": "cannot return", "V/sent": "does not have this version"})
	wantKept(t, freed, refused)

	b.readOnly.Store(false)
	b.reopen()
	b.leaveOff(kept, "V")
	syncAll(a)
	wantFiles(files{"V/lost": "1", "V/sent": "5"}, a)
	if stored := a.stored(); !stored["1"] || stored["2"] || stored["3"] {
		t.Errorf("the relay has %v", stored)
	}
}

func TestLeaveOffWithReadOnlyKey(t *testing.T) {
	inBothFormats(t, func(_ *testing.T, w *world) {
		_, b := w.pair(files{"V/old": "1", "V/edited": "2"})
		b.readOnly.Store(true)
		b.apply(files{"V/edited": "3"})
		b.leaveOff(map[string]string{"V/edited": "does not have this version"}, "V")
		b.wantContent(files{"V/edited": "3"})
	})
}

// At each step, LeaveOff is killed or a file is edited. Even the loss of the rule then deletes nothing.
func TestLeaveOffIsInterrupted(t *testing.T) {
	needtest.Long(t, "repeats for each crash point")
	for _, mishap := range []string{"kill", "kill, and lose the rule", "edit"} {
		t.Run(mishap, func(t *testing.T) {
			t.Parallel()
			_, a, b := pair(t, nil)
			all := make(files)
			for n := 1; ; n++ {
				dir := fmt.Sprint("V", n)
				added := files{dir + "/one": dir + "1", dir + "/sub/two": dir + "2"}
				b.apply(added)
				syncAll(b)
				added[dir+"/new"] = dir + "3"
				b.apply(files{dir + "/new": dir + "3"})
				maps.Copy(all, added)

				reached := b.interruptLeaveOff(dir, n, func() {
					if mishap != "edit" {
						panic("killed")
					}
					if _, err := os.Stat(b.path(dir + "/one")); err == nil {
						b.apply(files{dir + "/one": dir + "4"})
						all[dir+"/one"] = dir + "4"
					}
				})

				if mishap == "kill, and lose the rule" {
					b.apply(files{localIgnoreName: "#"})
				}
				b.mustSync()
				b.leaveOff(nil, dir)
				syncAll(b, a)

				got := slices.Collect(maps.Values(a.files()))
				for name, content := range all {
					if !slices.Contains(got, content) {
						t.Fatalf("step %d: the other computer lacks %s", n, name)
					}
				}
				if _, err := os.Stat(b.path(dir)); err == nil {
					t.Fatalf("step %d: the directory is still here", n)
				}
				if !reached {
					return
				}
			}
		})
	}
}

// interruptLeaveOff calls do at the nth crash point, and reports whether there was one. do may panic.
func (c *machine) interruptLeaveOff(dir string, n int, do func()) (reached bool) {
	c.crashPoint = func() {
		n--
		if n == 0 {
			reached = true
			do()
		}
	}
	defer func() {
		if reached {
			recover()
		}
		c.reopen()
	}()

	_, err := c.LeaveOff(c.t.Context(), []string{dir}, nil)
	check(c.t, err)
	return reached
}

func TestLeaveOffNames(t *testing.T) {
	needLinux(t)
	t.Parallel()
	dirs := []string{"a*", "[ab]", "a?", "!a", "#a", "a #b", " a", "a ", `a\b`, "**", "A", "caf\u00e9"}
	others := files{"a/f": "1", "ab/f": "2", "b/f": "3", "a/b/f": "4", "b/A/f": "5"}
	_, a, b := pair(t, others)
	for _, dir := range dirs {
		b.apply(files{strings.ReplaceAll(dir, "\u00e9", "e\u0301") + "/f": dir})
	}

	b.leaveOff(nil, dirs...)
	syncAll(b, a)
	b.wantContent(others)
	if got, err := LeftOff(b.o.Data, b.o.Dir); err != nil || !slices.Equal(got, dirs) {
		t.Errorf("left off: %q, %v", got, err)
	}

	check(t, b.BringBack(dirs))
	syncAll(b)
	b.wantContent(a.files())
	if len(a.files()) != len(others)+len(dirs) || b.files()[localIgnoreName] != "#\n" {
		t.Errorf("the files are %v", b.files())
	}
}

func FuzzLeftOffRule(f *testing.F) {
	f.Add("*.log\n!/a", `[a]\* /b `)
	f.Fuzz(func(t *testing.T, text, dir string) {
		if checkLeavable(dir) != nil {
			return
		}

		text = addRules(text, dir)
		rules := leftOffRules(text)
		if rules[len(rules)-1] != (leftOffRule{dir: dir, generated: true}) || !newMatcher(text).MatchPath(dir, true) {
			t.Errorf("%q does not leave %q off", text, dir)
		}
	})
}

func TestLeaveOffNestedAndHandWritten(t *testing.T) {
	t.Parallel()
	all := files{"V/top": "1", "V/A/f": "2", "V/B/f": "3", "Hand/f": "4", "Glob/f": "5"}
	_, a, b := pair(t, all)
	b.leaveOff(nil, "V", "V/A", "V")
	wantMessage(t, b.BringBack([]string{"V/B"}), "left off as a whole")

	// Leaving off a child uploads nothing beside it.
	b.apply(files{"V/B/new": "6", "V/beside": "7"})
	b.leaveOff(nil, "V/B")
	b.apply(files{"V/beside": gone})
	check(t, b.BringBack([]string{"V", "V/B"}))
	syncAll(b, a)
	all["V/B/new"] = "6"
	wantFiles(all, a)
	b.wantContent(files{"V/top": "1", "V/B/f": "3", "V/B/new": "6", "Hand/f": "4", "Glob/f": "5"})

	// No sync sees these rules before they are removed.
	b.apply(files{localIgnoreName: "/Hand\nGl*/\n/Private/\n", "Hand": gone, "Private/p": "8"})
	check(t, b.BringBack([]string{"Hand"}))
	syncAll(b, a)
	b.apply(files{"Glob/new": "9"})

	wantMessage(t, b.BringBack([]string{"Glob"}), "hand-written rule")
	wantMessage(t, b.BringBack([]string{"Typo"}), "not left off")
	for dir, message := range map[string]string{
		"Private": "keeps Private from the relay", "Glob": "another rule", "Typo": "no directory", "V/top": "no directory",
		".": "whole folder", "../x": "invalid path", "a\nb": "line break",
	} {
		_, err := b.LeaveOff(t.Context(), []string{"Hand", dir}, nil)
		wantMessage(t, err, message)
	}
	b.mustSync()
	syncAll(a)
	wantFiles(all, a)
	if got := b.files(); got[localIgnoreName] != "Gl*/\n/Private/\n" || got["Hand/f"] != "4" {
		t.Errorf("the files are %v", got)
	}
}

func TestLeaveOffAtJoin(t *testing.T) {
	t.Parallel()
	const size = 500_000
	w, a, _ := pair(t, files{"V/A/film": randomText(size), "V b/f": "12", "note": "3", ignoreName: "/build/\n"})
	c := w.computer("c")
	c.apply(files{"V/own": "4"})
	c.leaveOff(nil, "V")
	syncAll(c, a)
	wantTraffic(t, "a join", &c.downloaded, size/2)

	l, err := ListDirectories(c.o.Data, c.o.Dir)
	check(t, err)
	want := []Directory{
		{Path: "V", Files: 2, Bytes: size + 1, Absent: size + 1, LeftOff: true},
		{Path: "V/A", Files: 1, Bytes: size, Absent: size, LeftOff: true},
		{Path: "V b", Files: 1, Bytes: 2},
	}
	if diff := gocmp.Diff(want, l.Directories); diff != "" || l.Due != 0 {
		t.Errorf("%d bytes are due; directories (-want +got):\n%s", l.Due, diff)
	}

	check(t, c.BringBack([]string{"V"}))
	l, err = ListDirectories(c.o.Data, c.o.Dir)
	check(t, err)
	l.Room = 0
	if got := []int64{l.Shortfall(nil), l.Shortfall([]string{"V/A"}), l.Shortfall([]string{"V", "V/A"})}; !slices.Equal(got, []int64{size + 1, 1, 0}) {
		t.Errorf("shortfalls: %v", got)
	}
}

func TestFormerNameIsNotLeftOff(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	for _, change := range []files{{"Clips/film": "1"}, {"Clips": gone, "V/film": "1"}} {
		a.apply(change)
		syncAll(a, b)
	}

	b.apply(files{localIgnoreName: "/V/\n"})
	syncAll(b)
	wantFiles(files{localIgnoreName: "/V/\n", "V/film": "1"}, b)
}

func TestLeftOffDirectoryIsRenamed(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		const size = 500_000
		a, b := w.pair(files{"Media/V/film": randomText(size), "Media/V/sub/clip": "1", "Media/cover": "2"})
		b.leaveOff(nil, "Media/V")
		b.downloaded.Store(0)

		for _, rename := range [][3]string{{"Media", "Old", "Old/V"}, {"Old/V", "Old/Films", "Old/Films"}} {
			check(t, os.Rename(a.path(rename[0]), a.path(rename[1])))
			syncAll(a)
			b.reopen()
			b.wantProblems(map[string]string{rename[2]: "left off this computer too"})
			b.wantContent(files{"Old/cover": "2"})
		}

		// A rename here does not include the directory.
		check(t, os.Rename(b.path("Old"), b.path("New")))
		b.mustSync()
		syncAll(a)
		b.mustSync()
		wantFiles(files{"Old/Films/film": randomText(size), "Old/Films/sub/clip": "1", "New/cover": "2"}, a)
		wantTraffic(t, "renames", &b.downloaded, size/2)

		// A copy is followed too, but only once. A directory that shares a small file is not.
		a.apply(files{"Copy/film": randomText(size), "Work/sub/clip": "1", "Work/text": "longer"})
		syncAll(a)
		b.reopen()
		b.wantProblems(map[string]string{"Copy": "left off this computer too"})
		check(t, b.BringBack([]string{"Copy"}))
		syncAll(b)
		if got := b.files(); len(got["Copy/film"]) != size || got["Work/sub/clip"] != "1" {
			t.Errorf("the files are %q", slices.Sorted(maps.Keys(got)))
		}
	})
}

func TestLeftOffDirectoryIsWatched(t *testing.T) {
	t.Parallel()
	_, _, b := pair(t, files{"V/film": "1"})
	b.leaveOff(nil, "V")
	b.apply(files{"V": emptyDir})

	var watched []string
	check(t, b.sync(t.Context(), everything(), func(dir string) { watched = append(watched, dir) }))
	b.apply(files{"V/new": "2"})
	b.pass("V/new")
	if got := b.status.Problems; !slices.Contains(watched, "V") || len(got) != 1 || !got[0].OnlyHere {
		t.Errorf("it watches %q, and reports %+v", watched, got)
	}
}
