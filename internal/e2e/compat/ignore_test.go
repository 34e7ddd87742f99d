package compat

import (
	"os"
	"path/filepath"
	"testing"
)

// The ignore files of a synced folder.
const (
	sharedRules = ".hearthignore"
	localRules  = ".hearthignore.local"
	formerRules = ".hearthignore.local.former"
)

// wantOnlyTodo adds todo.md to dir and syncs. It checks that the running relay p then has no other
// file, except the shared rules. A joining computer may keep those as its former rules.
func (p *program) wantOnlyTodo(t *testing.T, dir string) {
	t.Helper()
	writeFile(t, dir, "todo.md", "after the upgrade")
	p.run(t, "sync", dir, "--once")

	other := t.TempDir()
	p.on(t.TempDir()).join(t, other, "--relay", p.url)
	check(t, os.RemoveAll(filepath.Join(other, sharedRules)))
	check(t, os.RemoveAll(filepath.Join(other, formerRules)))
	wantTree(t, other, map[string]string{"todo.md": "after the upgrade"})
}

// wantKeptRules lets the release sync a folder with each ignore file, and removes that file. It
// calls then, which must stop the release's relay, and checks that the rules still apply.
func wantKeptRules(t *testing.T, then func(t *testing.T, released *program, file string, stop func())) {
	t.Helper()
	for _, name := range []string{sharedRules, localRules} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			released, current := programsAfterEleventhRelease(t)
			current.data = released.data
			dir := t.TempDir()

			stop := released.serve(t)
			writeTree(t, dir, map[string]string{name: "*.private\n", "diary.private": "excluded"})
			released.join(t, dir)
			check(t, os.Remove(filepath.Join(dir, name)))
			then(t, released, filepath.Join(dir, name), stop)

			current.serve(t)
			current.wantOnlyTodo(t, dir)
		})
	}
}

// The rules of the release's last sync still apply if their file has vanished since.
func TestReleasedKeptRules(t *testing.T) {
	t.Parallel()
	wantKeptRules(t, func(_ *testing.T, _ *program, _ string, stop func()) { stop() })
}

// If the release has found an ignore file missing, a new file with other rules does not lift the kept rules.
func TestReleasedVanishedRules(t *testing.T) {
	t.Parallel()
	wantKeptRules(t, func(t *testing.T, released *program, file string, stop func()) {
		dir, name := filepath.Dir(file), filepath.Base(file)
		released.run(t, "sync", dir, "--once")
		stop()
		writeFile(t, dir, name, "*.iso\n")
	})
}

// The release holds a file back after another computer has lifted its rule. That lasts if the folder
// is replaced by a copy without the former rules.
func TestReleasedFormerRules(t *testing.T) {
	t.Parallel()
	released, current := programsAfterEleventhRelease(t)
	current.data = released.data
	dir := filepath.Join(t.TempDir(), "notes")
	laptop := released.on(t.TempDir())
	laptopDir := t.TempDir()

	stop := released.serve(t)
	writeTree(t, dir, map[string]string{sharedRules: "*.private\n", "diary.private": "excluded"})
	released.join(t, dir)
	laptop.join(t, laptopDir, "--relay", released.url)
	writeFile(t, laptopDir, sharedRules, "#\n")
	laptop.run(t, "sync", laptopDir, "--once")
	released.run(t, "sync", dir, "--once")
	stop()

	// The original stays, so that the copy cannot get its inode.
	check(t, os.Rename(dir, dir+"-original"))
	check(t, os.CopyFS(dir, os.DirFS(dir+"-original")))
	check(t, os.Remove(filepath.Join(dir, formerRules)))

	current.serve(t)
	current.wantOnlyTodo(t, dir)
}
