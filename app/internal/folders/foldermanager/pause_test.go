package foldermanager

import (
	"os"
	"path/filepath"
	"testing"

	"hearth/app/internal/folders/foldersync"
	"hearth/relay/admin/computer"
)

func (f *fixture) addFolder() string {
	f.t.Helper()
	dir := foldersync.Resolve(f.t.TempDir())
	check(f.t, f.Add(f.t.Context(), computer.FolderRequest{Dir: dir, Passphrase: passphrase}))
	return dir
}

// wantPauses takes a letter for each folder: A if PauseAll has paused it, S if Pause has, and else "-".
func (f *fixture) wantPauses(want string) {
	f.t.Helper()
	var got string
	for _, folder := range f.List() {
		paused := folder.State == computer.FolderPaused
		byAll := folder.PausedByAll
		switch {
		case paused && byAll:
			got += "A"
		case paused:
			got += "S"
		case byAll:
			got += "?"
		default:
			got += "-"
		}
	}
	if got != want {
		f.t.Fatalf("pauses = %s, want %s", got, want)
	}
}

func TestResumeAllKeepsSinglePauses(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	check(t, f.Pause(f.addFolder()))
	check(t, f.PauseAll())
	check(t, f.PauseAll())
	f.restart()
	f.wantPauses("AS")
	if dirs, err := Paused(f.data); err != nil || len(dirs) != 2 {
		t.Errorf("Paused = %q, %v; want both folders", dirs, err)
	}

	check(t, f.ResumeAll())
	f.waitFor(computer.FolderUpToDate)
	f.restart()
	f.wantPauses("-S")

	check(t, f.Pause(f.dir))
	check(t, f.PauseAll())
	check(t, f.ResumeAll())
	f.wantPauses("SS")
}

func TestChangesDuringPauseAll(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	second := f.addFolder()
	check(t, f.PauseAll())

	moved := f.dir + "-moved"
	check(t, os.Rename(f.dir, moved))
	f.dir = moved
	check(t, f.Add(t.Context(), computer.FolderRequest{Dir: moved, Join: true}))
	f.moveTo("", "battery staple")
	f.wantPauses("AA")

	check(t, f.Resume(second, computer.FolderResume{}))
	third := f.addFolder()
	f.wantPauses("A--")

	check(t, f.PauseAll())
	check(t, f.Pause(second))
	check(t, f.Remove(t.Context(), third))
	f.wantPauses("AS")

	check(t, f.ResumeAll())
	f.wantPauses("-S")
}

func TestFailedPauseAllChangesNothing(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	second := f.addFolder()
	check(t, f.PauseAll())
	f.addFolder()
	f.addFolder()

	list := filepath.Join(f.data, listFile)
	check(t, os.Remove(list))
	check(t, os.MkdirAll(filepath.Join(list, "blocked"), 0o700))
	if f.PauseAll() == nil || f.ResumeAll() == nil {
		t.Error("got no error although the list cannot be saved")
	}
	f.wantPauses("AA--")

	check(t, os.RemoveAll(list))
	check(t, f.Pause(second)) // saves the state of all folders
	f.restart()
	f.wantPauses("AS--")
}
