package foldermanager

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/relay/admin/computer"
)

// editFiles changes the files while the folder is paused, and syncs them.
func (f *fixture) editFiles(change func(name string) error) {
	check(f.t, f.Pause(f.dir))
	for i := range 6 {
		check(f.t, change(filepath.Join(f.dir, strconv.Itoa(i))))
	}
	check(f.t, f.Resume(f.dir, computer.FolderResume{}))
	f.waitFor(computer.FolderUpToDate)
}

func TestUndoAndDismissWhilePaused(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.editFiles(func(name string) error { return os.WriteFile(name, []byte(name), 0o600) })
	deleteAll := func() computer.Folder {
		f.editFiles(os.Remove)
		check(t, f.Pause(f.dir))
		d := f.listed(f.dir)
		if len(d.MassChanges) != 1 || d.MassChanges[0].Deleted != 6 {
			t.Fatalf("details = %+v, want 6 deleted files", d)
		}
		return d
	}

	before := deleteAll()
	plan, err := f.Rewind(t.Context(), f.dir, computer.Rewind{Path: ".", Undo: before.MassChanges[0].Number}, noProgress)
	if d := f.listed(f.dir); err != nil || plan.Added != 6 || len(d.MassChanges) > 0 || d.Revision == before.Revision {
		t.Fatalf("plan = %+v, %v; details = %+v", plan, err, d)
	}

	deleteAll()
	check(t, f.DismissMassChanges(f.dir))
	if d := f.listed(f.dir); len(d.MassChanges) > 0 {
		t.Errorf("details = %+v after dismissing", d)
	}
}

func TestCopyIsReadOnlyAndTemporary(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	name, err := f.CopyVersion(t.Context(), f.dir, computer.FileVersion{Path: "todo.md", Number: 1}, noProgress)
	check(t, err)
	text, err := os.ReadFile(name)
	check(t, err)
	info, err := os.Stat(name)
	check(t, err)
	if string(text) != "one" || info.Mode()&0o333 != 0 || !contains(f.data, name) {
		t.Errorf("%s has mode %v and holds %q", name, info.Mode(), text)
	}

	f.Close()
	if _, err := os.Stat(name); err == nil {
		t.Error("the copy outlives the manager")
	}
}

func TestConflictIsListedAndResolved(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	const name = "todo (conflict from laptop 2026-03-14 09.26).md"
	check(t, os.WriteFile(filepath.Join(f.dir, name), []byte("other"), 0o600))
	apptest.Eventually(t, "the conflict is listed", func() bool { return len(f.listed(f.dir).Conflicts) == 1 })

	check(t, f.Pause(f.dir))
	check(t, f.ResolveConflict(f.dir, name, true))
	if text, _ := os.ReadFile(f.file); string(text) != "other" || len(f.listed(f.dir).Conflicts) > 0 {
		t.Errorf("the file holds %q; details = %+v", text, f.listed(f.dir))
	}
}

func TestHistoryAfterMove(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.editFiles(func(name string) error { return os.WriteFile(name, []byte(name), 0o600) })
	f.editFiles(os.Remove)
	f.moveTo("", "battery staple")
	f.waitFor(computer.FolderUpToDate)

	if versions, err := f.History(f.dir, "0"); err != nil || len(versions) != 2 || versions[0].Expired {
		t.Errorf("History = %+v, %v", versions, err)
	}

	notices := f.listed(f.dir).MassChanges
	if len(notices) != 1 {
		t.Fatalf("notices = %+v", notices)
	}
	_, err := f.Rewind(t.Context(), f.dir, computer.Rewind{Path: ".", Undo: notices[0].Number}, noProgress)
	check(t, err)

	name := filepath.Join(f.dir, "0")
	if text, err := os.ReadFile(name); string(text) != name {
		t.Errorf("the file holds %q, %v", text, err)
	}
}
