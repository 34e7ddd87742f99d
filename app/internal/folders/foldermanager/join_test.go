package foldermanager

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/restore"
	"hearth/relay"
	"hearth/relay/admin/computer"
)

// wantJoin joins the stream "notes" into dir, and checks the fixture's file there.
func (f *fixture) wantJoin(dir, text string) {
	f.t.Helper()
	check(f.t, f.Add(f.t.Context(), computer.FolderRequest{Dir: dir, Stream: "notes", Passphrase: passphrase, Join: true}))
	f.waitFor(computer.FolderUpToDate)
	got, err := os.ReadFile(filepath.Join(dir, "todo.md"))
	if string(got) != text || len(f.List()[0].Conflicts) > 0 {
		f.t.Errorf("got %q, %v, in %+v; want %q", got, err, f.List()[0], text)
	}
}

// The backup is from before the folder was added, or from before its last change.
func TestJoinAfterRestore(t *testing.T) {
	t.Parallel()
	for _, backedUp := range []bool{false, true} {
		f := newFixture(t)
		source, data := f.server, f.data
		if !backedUp {
			source, data = startRelay(t)
		}
		backup, err := source.BackUp(t.Context(), "", nil)
		check(t, err)
		check(t, os.WriteFile(f.file, []byte("four"), 0o600))
		f.waitUntil(func() bool { return f.listed(f.dir).Size == 4 })

		check(t, f.server.Close())
		request := computer.RestoreRequest{File: filepath.Join(relay.BackupFolder(data), backup.Name)}
		_, err = restore.Run(t.Context(), f.data, restore.Source{Request: request}, restore.Options{Force: true})
		check(t, err)
		startRelayOn(t, f.data)
		f.waitUntil(func() bool {
			folder := f.List()[0]
			return !folder.Recovered.IsZero() && folder.State == computer.FolderUpToDate
		})

		other := f.another()
		other.wantJoinable("Notes=notes")
		other.wantJoin(other.dir, "four")
	}
}

// The window lists a folder that only "hearth sync" syncs as one to join.
func TestJoinFolderOfSyncCommand(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.another()
	o := other.newFolder(savedFolder{Dir: other.dir}).options
	o.Stream, o.Passphrase = "notes", passphrase
	command, err := foldersync.Open(t.Context(), o)
	check(t, err)
	_, err = command.Sync(t.Context())
	check(t, err)
	other.wantJoinable("Notes=notes")

	err = other.Add(t.Context(), computer.FolderRequest{Dir: other.dir, Stream: "notes", Passphrase: passphrase, Join: true})
	if !errors.Is(err, foldersync.ErrInUse) {
		t.Errorf("while the command runs: got %v, want ErrInUse", err)
	}
	second := filepath.Join(foldersync.Resolve(t.TempDir()), "Notes 2")
	other.wantJoin(second, "one")
	check(t, other.Remove(t.Context(), second))

	_, err = command.Sync(t.Context())
	check(t, errors.Join(err, command.Close()))
	other.wantJoin(other.dir, "one")
}

func TestMeasuringCreatesNoIndex(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	check(t, f.Pause(f.dir))
	folder := f.folders[0]
	files, err := filepath.Glob(filepath.Join(folder.stateDir, "index.db*"))
	check(t, err)
	for _, name := range files {
		check(t, os.Remove(name))
	}

	folder.measure()
	if _, known, err := foldersync.Check(folder.options); known || err != nil {
		t.Errorf("known = %t, %v; the folder must join anew", known, err)
	}
}
