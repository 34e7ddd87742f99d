package foldersync

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin/computer"
)

var longAgo = time.Date(2019, 5, 6, 7, 8, 10, 0, time.UTC)

func noProgress(_, _ int64) {}

// dates returns the modification times of the files and directories within dir.
func dates(t *testing.T, dir string) map[string]int64 {
	found := make(map[string]int64)
	check(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || name == "." || name == markerName {
			return err
		}
		info, err := os.Stat(filepath.Join(dir, name))
		if err == nil {
			found[name] = info.ModTime().UnixNano()
		}
		return err
	}))
	return found
}

// backdate gives each path an old time of its own, and returns the times.
func (c *machine) backdate() map[string]int64 {
	for name := range dates(c.t, c.o.Dir) {
		when := longAgo.Add(time.Duration(len(name)) * time.Hour)
		check(c.t, os.Chtimes(c.path(name), when, when))
	}
	return dates(c.t, c.o.Dir)
}

func wantDates(want map[string]int64, computers ...*machine) {
	for _, c := range computers {
		c.t.Helper()
		if diff := cmp.Diff(want, dates(c.t, c.o.Dir)); diff != "" {
			c.t.Fatalf("dates of %s (-want +got):\n%.2000s", c.o.Computer(), diff)
		}
	}
}

// rewind restores while no sync runs, as the command does.
func (c *machine) rewind(w computer.Rewind) computer.RewindPlan {
	c.t.Helper()
	c.close()
	want, err := PlanRewind(c.t.Context(), c.o, w)
	check(c.t, err)
	plan, err := Rewind(c.t.Context(), c.o, w, noProgress)
	check(c.t, err)
	if diff := cmp.Diff(want, plan); diff != "" {
		c.t.Errorf("the restore differs from its plan:\n%s", diff)
	}
	c.reopen()
	return plan
}

func describe(e computer.Edits) string {
	var parts []string
	for _, f := range e.Files {
		parts = append(parts, strings.TrimSpace(fmt.Sprint(f.Action, " ", f.Path, " ", f.From)))
	}
	return strings.Join(parts, ", ")
}

func (c *machine) wantChanges(want ...string) {
	c.t.Helper()
	changes, err := Changes(c.o.Data, c.o.Dir)
	check(c.t, err)
	var got []string
	for _, change := range changes {
		got = append(got, fmt.Sprintf("%d %s: %s", change.Number, change.Computer, describe(change.Edits)))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		c.t.Fatalf("changes (-want +got):\n%s", diff)
	}
}

func numbered(dir string, n int, content string) files {
	made := make(files)
	for i := range n {
		made[fmt.Sprint(dir, "/", i)] = content
		if content != gone {
			made[fmt.Sprint(dir, "/", i)] += fmt.Sprint(dir, i)
		}
	}
	return made
}

func TestChangesAndRenames(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "one", "d/g": "twin", "d/h": "twin"})
	for _, change := range []files{{"f": "two"}, {"f": gone, "moved": "two", "d": gone, "e/h": "twin", "e/g": "twin"}, {"moved": "three"}, {"moved": gone, "f": "three"}} {
		b.apply(change)
		syncAll(b, a)
	}
	a.wantChanges("1 a: added d/g, added d/h, added f", "2 b: changed f", "3 b: renamed e/g d/g, renamed e/h d/h, renamed moved f",
		"4 b: changed moved", "5 b: renamed f moved")

	versions, err := History(a.o.Data, a.o.Dir, "f")
	check(t, err)
	var got []string
	for _, v := range versions {
		got = append(got, fmt.Sprint(v.Number, v.Path, v.Size))
	}
	if diff := cmp.Diff([]string{"1f3", "2f3", "3f0", "4moved3", "5moved5", "6f5"}, got); diff != "" {
		t.Error(diff)
	}

	a.rewind(computer.Rewind{Path: "f", Before: 4})
	wantFiles(files{"f": "two", "e/g": "twin", "e/h": "twin"}, a)
	if got := describe(a.rewind(computer.Rewind{Path: ".", Before: 2}).Edits); got != "renamed d/g e/g, renamed d/h e/h, changed f" {
		t.Errorf("plan: %s", got)
	}
	syncAll(b)
	wantFiles(files{"f": "one", "d/g": "twin", "d/h": "twin"}, a, b)
}

func TestRewindKeepsUnsyncedWork(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/edited": "0", "d/deleted": "1", "d/both": "2", "outside": "3"})
	a.apply(files{"d/both": "synced", "outside": "synced", ignoreName: "private"})
	syncAll(a)

	b.apply(files{"d/edited": "unsynced", "d/deleted": gone, "d/both": "unsynced too", "d/new": "new"})
	b.rewind(computer.Rewind{Path: "d", Before: 2})
	want := files{
		"d/edited": "0", "d/edited(b)": "unsynced", "d/deleted": "1", "d/both": "2", "d/both(b)": "unsynced too", "d/new": "new",
		"outside": "synced", ignoreName: "private",
	}
	syncAll(a)
	wantFiles(want, a, b)

	b.rewind(computer.Rewind{Path: ".", Before: 2})
	wantFiles(files{"d/edited": "0", "d/deleted": "1", "d/both": "2", "outside": "3", ignoreName: "private"}, b)
}

func TestRewindBesideRunningSync(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/f": "0"})
	a.apply(files{"d": "a file now"})
	syncAll(a)

	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- b.Run(ctx) }()
	_, err := Rewind(ctx, b.o, computer.Rewind{Path: ".", Before: 2}, noProgress)
	got := b.files()
	cancel()
	wantError(t, <-done, context.Canceled)
	check(t, err)
	if diff := cmp.Diff(files{"d/f": "0"}, got); diff != "" {
		t.Error(diff)
	}
}

func TestRewindLeavesExpiredFiles(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"expired": randomText(100_000), "secret": "purged"})
	a.apply(files{"expired": "1", "secret": gone, "f": "0"})
	syncAll(a)
	w.runCleanup(a, computer.CleanupPolicy{Keep: new(time.Duration), Purge: []string{"secret"}})

	plan := b.rewind(computer.Rewind{Path: ".", Before: 2})
	if diff := cmp.Diff([]string{"expired", "secret"}, plan.Expired); diff != "" {
		t.Error(diff)
	}
	if got := b.files(); got["expired"] != "1" || got["f"] != "0" { // it could be what became of the secret
		t.Errorf("files: %.20q", got)
	}
}

func TestRewindByTime(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, nil)
	for i, hour := range []int{1, 2, -1000} { // the last has a wrong clock
		a.push(entryOf(record{Path: "f", Kind: kindFile, Vector: vector{1: uint64(i + 1)}, Modified: int64(i+1) * 2e9, Synced: longAgo.Add(time.Duration(hour) * time.Hour).Unix()}))
	}

	a.rewind(computer.Rewind{Path: ".", AsOf: longAgo.Add(90 * time.Minute)})
	wantDates(map[string]int64{"f": 2e9}, a)

	for _, w := range []computer.Rewind{{Path: ".", AsOf: longAgo}, {Path: ".", Before: 1}, {Path: ".", Before: 9}, {Path: "other", Before: 2}, {Path: ".", Version: 1}} {
		if _, err := PlanRewind(t.Context(), a.o, w); err == nil {
			t.Errorf("accepted %+v", w)
		}
	}
}

func TestCopyEarlier(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(nil)
		original := files{"d/e/f": "0", "d/empty": emptyDir, "g": "1"}
		a.apply(original)
		originalDates := a.backdate()
		syncAll(a)
		a.apply(files{"d": gone, "g": "2"})
		syncAll(a)

		for top, want := range map[string]files{".": original, "d": {"e/f": "0", "empty": emptyDir}, "d/e/f": {"f": "0"}} {
			to := &machine{t: t, o: Options{Dir: filepath.Join(t.TempDir(), "new")}}
			_, err := CopyEarlier(t.Context(), b.o, computer.Rewind{Path: top, Before: 2}, to.o.Dir, noProgress)
			check(t, err)
			wantFiles(want, to)
			if top == "." {
				wantDates(originalDates, to)
			}
			if _, err := CopyEarlier(t.Context(), b.o, computer.Rewind{Path: top, Before: 2}, to.o.Dir, noProgress); err == nil {
				t.Errorf("the second copy of %s replaced the first", top)
			}
		}
		syncAll(b)
		wantFiles(files{"g": "2"}, a, b)
	})
}

func TestRewindKeepsIgnoreRules(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{ignoreName: "*.log\n", "f": "0"})
	a.apply(files{ignoreName: "*.log\nsecret\n", "secret": "never upload", "f": "1"})
	syncAll(a, b)
	b.rewind(computer.Rewind{Path: ".", Before: 2})
	syncAll(a, b)
	if b.files()["secret"] != "" {
		t.Error("the ignored file reached b")
	}
}

func TestRewindKeepsMisplacedIgnoreFile(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	a.apply(files{"f": "1", "d/" + ignoreName: "secret\n", "d/secret": "never upload"})
	a.mustSync()
	b.mustSync()
	b.rewind(computer.Rewind{Path: ".", Before: 2})
	a.mustSync()
	b.mustSync()
	if b.files()["d/secret"] != "" {
		t.Error("the held-back file reached b")
	}
}

func TestRewindKeepsNewNameOfExpiredFile(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"draft": randomText(100_000)})
	a.apply(files{"draft": gone, "final": randomText(100_000)})
	syncAll(a)
	a.apply(files{"final": "edited"})
	syncAll(a)
	w.runCleanup(a, computer.CleanupPolicy{Keep: new(time.Duration)})
	plan := a.rewind(computer.Rewind{Path: ".", Before: 2})
	if len(a.files()) == 0 {
		t.Errorf("neither name is left: %s; expired %v", describe(plan.Edits), plan.Expired)
	}
}

func TestRewindKeepsFileWithLostHistory(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"old": "0"})
	backup := w.backUp()
	a.reopen() // for a change of its own
	a.apply(files{"thesis": "monday"})
	syncAll(a)
	a.apply(files{"thesis": "tuesday"})
	syncAll(a)
	w.restore(backup)
	syncAll(a)
	plan := a.rewind(computer.Rewind{Path: ".", Before: 2})
	if a.files()["thesis"] == "" {
		t.Errorf("it existed then: %s; expired %v", describe(plan.Edits), plan.Expired)
	}
}
