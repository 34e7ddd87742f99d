package foldersync

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"hearth/relay/client"
)

const (
	takeCopy = `cp -a "$1" "$1-old"`
	putBack  = `rm -r "$1"; mv "$1-old" "$1"`
)

// copiedPair is like pair, but also takes a copy of b's folder for putBack.
func copiedPair(t *testing.T, initial files) (w *world, a, b *machine) {
	w, a, b = pair(t, initial)
	needBirthTime(b)
	b.shell(takeCopy)
	return w, a, b
}

func TestHalfRestoredFileReplacesNothing(t *testing.T) {
	t.Parallel()
	_, a, b := copiedPair(t, files{"now": "video", "dated": "video"})
	b.shell(`cd "$1-old"; truncate -s 2 now dated; truncate -s 5 now dated; touch -r "$1/dated" dated`)
	b.shell(putBack)
	syncAll(b, a)

	const broken = "vi\x00\x00\x00"
	wantFiles(files{"now": "video", "now(b)": broken, "dated": "video", "dated(b)": broken}, a, b)
}

func TestCopySendsNoMetadata(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/newer": "1", "older": "2", "script": "3"})
	needBirthTime(b)
	a.shell(`chmod +x "$1/script"`)
	syncAll(a, b)

	b.shell(takeCopy + `; cd "$1-old"; touch d/newer; touch -d 2001-01-01 older; chmod -R go= .; chmod -x script`)
	b.shell(putBack)
	for range 2 {
		if s := b.mustSync(); s.Sent != 0 {
			t.Errorf("sent %d changes", s.Sent)
		}
	}

	for name := range a.files() {
		want, err := os.Stat(a.path(name))
		check(t, err)
		got, err := os.Stat(b.path(name))
		check(t, err)
		if !got.ModTime().Equal(want.ModTime()) {
			t.Errorf("%s has the date %v, want %v", name, got.ModTime(), want.ModTime())
		}
	}
}

func TestCopyUndoesNothingOfOthers(t *testing.T) {
	t.Parallel()
	_, a, b := copiedPair(t, files{"letter": "0", "old/1": "1", "old/2": "2"})
	a.shell(`cd "$1"; rm letter; mv old new`)
	syncAll(a, b)

	var notice string
	b.options.OnCopy = func(text string) { notice = text }
	b.shell(putBack)
	for range 2 {
		b.wantProblems(map[string]string{"letter": "was deleted"})
		b.reopen()
	}
	syncAll(a)
	wantFiles(files{"new/1": "1", "new/2": "2"}, a)
	wantFiles(files{"new/1": "1", "new/2": "2", "letter": "0"}, b)
	if !strings.Contains(notice, "5 missing or different files") {
		t.Errorf("notice: %q", notice)
	}
}

func TestCopyThatIsBehindHasNoConflict(t *testing.T) {
	t.Parallel()
	_, a, b := copiedPair(t, files{"edited": "1", "deleted": "2", "kind/f": "3"})
	a.apply(files{"edited": "new", "deleted": gone, "kind": "file"})
	syncAll(a)

	b.shell(putBack)
	syncAll(b, a)
	wantFiles(files{"edited": "new", "kind": "file"}, a, b)
}

func TestCopySendsBasesThatRelayLacks(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"edited": "1", "deleted": "2"})
	needBirthTime(b)
	backup := w.backUp()
	b.apply(files{"edited": "new", "deleted": gone})
	syncAll(b)

	w.restore(backup)
	b.shell(takeCopy + ";" + putBack)
	syncAll(b, a)
	wantFiles(files{"edited": "new"}, a, b)
}

func TestJoinOfCopyEndsAfterNextPull(t *testing.T) {
	t.Parallel()
	_, a, b := copiedPair(t, files{"letter": "1", "later": "2"})
	a.apply(files{"letter": "edited"})
	syncAll(a, b)
	a.apply(files{"letter": gone})
	syncAll(a)

	b.shell(putBack)
	b.failAfter.Store(0)
	_, err := b.Sync(t.Context())
	wantError(t, err, client.ErrUnavailable)
	b.failAfter.Store(never)
	for range 2 {
		b.reopen()
		b.wantProblems(map[string]string{"letter": "was deleted"})
	}

	// After the join, a directory wins over a file again.
	a.apply(files{"kind": "file"})
	b.apply(files{"kind/f": "3", "later": "edited", "letter": gone})
	b.reopen()
	syncAll(a, b, a)
	wantFiles(files{"later": "edited", "kind/f": "3", "kind(a)": "file"}, a, b)
}

func TestOlderDirectoryDisplacesNoFile(t *testing.T) {
	t.Parallel()
	for _, forget := range []bool{false, true} {
		_, a, b := copiedPair(t, files{"report/index": "1"})
		a.apply(files{"report": "file"})
		syncAll(a, b)

		b.close()
		b.shell(putBack)
		if forget {
			check(t, Forget(b.o.Data, b.o.Dir))
		}
		b.reopen()
		syncAll(b, a)
		wantFiles(files{"report": "file", "report(b)/index": "1"}, a, b)

		conflicts, err := Conflicts(b.o.Data, b.o.Dir, b.status.Conflicts)
		check(t, err)
		if len(conflicts) != 1 || conflicts[0].Original.Path != "" {
			t.Errorf("conflicts: %+v, want the directory without a choice", conflicts)
		}
	}
}

func TestOlderDirectoryUploadsNoIgnoredFile(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{ignoreName: "report/key\n", "report/index": "1"})
	needBirthTime(b)
	b.shell(takeCopy + `; printf secret >"$1-old/report/key"`)
	a.apply(files{"report": "file"})
	syncAll(a, b)

	b.shell(putBack)
	syncAll(b, a)
	want := files{ignoreName: "report/key\n", "report": "file", "report(b)/index": "1"}
	wantFiles(want, a)
	want["report(b)/key"] = "secret"
	wantFiles(want, b)
}

func TestCopyKeepsIgnoredFilesHidden(t *testing.T) {
	t.Parallel()
	all := files{"d/intact": "1", "d/broken": "2"}
	_, a, b := pair(t, all)
	needBirthTime(b)
	b.apply(files{localIgnoreName: "/d\n"})
	b.mustSync()

	b.shell(takeCopy + `; printf x >"$1-old/d/broken";` + putBack)
	b.reopen()
	b.apply(files{"d/intact": gone})
	b.lift(localIgnoreName)
	syncAll(b, a)
	all["d/broken(b)"] = "x"
	wantFiles(all, a, b)
}

func TestCopyFollowsRenameOfLeftOffDirectory(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"old/video": "1"})
	needBirthTime(b)
	b.leaveOff(nil, "old")
	a.shell(`cd "$1"; mv old new`)
	syncAll(a)

	b.shell(takeCopy + ";" + putBack)
	b.mustSync()
	if names := slices.Collect(maps.Keys(b.files())); !slices.Equal(names, []string{localIgnoreName}) {
		t.Errorf("the copy has %q", names)
	}
}

func TestCopyKeepsNoticeOfMassChange(t *testing.T) {
	t.Parallel()
	photos := make(files)
	for i := range 60 {
		photos[fmt.Sprint("d/", i)] = fmt.Sprint(i)
	}
	_, a, b := copiedPair(t, photos)
	a.apply(files{"d": gone})
	syncAll(a, b)

	b.shell(putBack)
	b.reopen()
	if s := b.mustSync(); len(s.MassChanges) != 1 {
		t.Errorf("mass changes: %+v", s.MassChanges)
	}
}

func TestLongComparisonIsAnnounced(t *testing.T) {
	t.Parallel()
	_, _, b := copiedPair(t, nil)
	video := record{Path: "video", Kind: kindFile, Chunks: slices.Repeat([]chunk{{Size: 1 << 20}}, 1025)}
	check(t, b.db.saveBases([]fileState{{base: video}}))

	var notices []string
	b.o.OnCopy = func(notice string) { notices = append(notices, notice) }
	b.shell(putBack)
	b.reopen()
	if !slices.Equal(notices, []string{comparisonNotice, copyNotice(1)}) {
		t.Errorf("notices: %q", notices)
	}
}

// inRestoredAndWiped runs a test with a function that takes the relay back to the initial files, and
// with one that wipes it.
func inRestoredAndWiped(t *testing.T, initial files, test func(t *testing.T, a, b *machine, loseRelay func())) {
	t.Parallel()
	for _, wiped := range []bool{false, true} {
		t.Run(fmt.Sprint("wiped=", wiped), func(t *testing.T) {
			t.Parallel()
			w, a, b := pair(t, initial)
			needBirthTime(b)
			backup := w.backUp()
			if wiped {
				backup = t.TempDir()
			}
			test(t, a, b, func() { w.restore(backup) })
		})
	}
}

func TestCopyBesideRestoredRelayDoesNotWin(t *testing.T) {
	inRestoredAndWiped(t, files{"note": "first", "same": "0"}, func(_ *testing.T, a, b *machine, loseRelay func()) {
		b.apply(files{"note": "old"})
		syncAll(b)
		b.apply(files{"thesis": "one chapter", "report/index": "1", "album": "a file", "draft": emptyDir})
		b.shell(takeCopy)
		b.apply(files{"thesis": "two chapters", "note": "new", "report": "a file", "album": gone, "album/photo": "2", "draft": "3"})
		syncAll(b, a)

		loseRelay()
		b.shell(putBack)
		syncAll(b, a, b, a)
		wantFiles(files{
			"thesis": "two chapters", "thesis(b)": "one chapter", "note": "new", "note(b)": "old", "same": "0",
			"report": "a file", "report(b)/index": "1", "album/photo": "2", "album(b)": "a file", "draft": "3", "draft(b)": emptyDir,
		}, a, b)
	})
}

func TestCopyDuringRecoveryDoesNotWin(t *testing.T) {
	inRestoredAndWiped(t, nil, func(t *testing.T, a, b *machine, loseRelay func()) {
		b.apply(files{"thesis": "one chapter"})
		b.shell(takeCopy)
		b.apply(files{"thesis": "two chapters"})
		syncAll(b, a)

		loseRelay()
		check(t, newPass(b.Folder, nil).resetStream(t.Context()))
		b.shell(putBack)
		syncAll(b, a, b)
		wantFiles(files{"thesis": "two chapters", "thesis(b)": "one chapter"}, a, b)
	})
}

func TestEditOfCopyBesideRestoredRelayIsConflict(t *testing.T) {
	inRestoredAndWiped(t, files{"thesis": "one chapter"}, func(_ *testing.T, a, b *machine, loseRelay func()) {
		b.shell(takeCopy)
		b.apply(files{"thesis": "two chapters"})
		syncAll(b, a)

		loseRelay()
		b.shell(putBack)
		syncAll(b, b)
		for _, name := range b.status.Conflicts {
			b.apply(files{name: gone})
		}
		b.apply(files{"thesis": "another chapter"})
		syncAll(b, a, b)
		wantFiles(files{"thesis": "another chapter", "thesis(b)": "two chapters"}, a, b)
	})
}

func TestCopyBesideRestoredRelayUndoesNothingOfOthers(t *testing.T) {
	t.Parallel()
	w, a, b := copiedPair(t, files{"letter": "0", "old": "1"})
	backup := w.backUp()
	a.shell(`cd "$1"; rm letter; mv old new`)
	syncAll(a, b)

	w.restore(backup)
	b.shell(putBack)
	b.wantProblems(map[string]string{"letter": "was deleted"})
	syncAll(a)
	wantFiles(files{"new": "1"}, a)
	wantFiles(files{"new": "1", "letter": "0"}, b)
}

func TestSecondRestoreRevivesNoConflict(t *testing.T) {
	t.Parallel()
	w, a, b := copiedPair(t, nil)
	a.apply(files{"note": "lost the race"})
	syncAll(a, b)

	w.restore(t.TempDir())
	b.shell(putBack)
	syncAll(b)
	b.apply(files{"note": "current"})
	syncAll(b, a, b)
	want := files{"note": "current", "note(a)": "lost the race"}
	wantFiles(want, a, b)

	w.restore(t.TempDir())
	syncAll(a, b, a)
	if heads, err := b.db.missingHeads(); len(heads) > 0 || err != nil {
		t.Errorf("former heads: %v, %v", heads, err)
	}
	wantFiles(want, a, b)
}

func TestDirectoryInTheWayWaits(t *testing.T) {
	_, a, b := copiedPair(t, files{"report/closed/f": "1", "report/index": "2"})
	a.apply(files{"report": "file"})
	syncAll(a, b)

	b.shell(`printf new >"$1-old/report/new";` + putBack + `; chmod 0 "$1/report/closed"`)
	dropCapabilities(t)
	for i := range 3 {
		name := fmt.Sprint("other", i)
		b.apply(files{name: name})
		b.wantProblems(map[string]string{"report": "report/closed: permission denied", "report/closed": "denied"})
		syncAll(a)
		if got := a.files(); got["report"] != "file" || got[name] != name || len(got) != i+2 {
			t.Fatalf("a has %q", got)
		}
		if i == 1 {
			b.reopen()
		}
	}

	check(t, os.Chmod(b.path("report/closed"), 0o755))
	syncAll(b, a)
	wantFiles(files{
		"report": "file", "report(b)/closed/f": "1", "report(b)/index": "2", "report(b)/new": "new",
		"other0": "other0", "other1": "other1", "other2": "other2",
	}, a, b)
	if b.joining {
		t.Error("the join has not ended")
	}
}
