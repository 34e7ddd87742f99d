package foldermanager

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/relay/client"
)

// protect creates a recovery file, makes it the recipient and chooses it. It returns the path.
func (f *fixture) protect() string {
	file, err := recovery.Generate()
	check(f.t, err)
	path := filepath.Join(f.t.TempDir(), "recovery.txt")
	check(f.t, file.Create(path))

	_, err = f.server.Change(f.t.Context(), admin.Change{BackupRecipient: &file.PublicKeys[0]})
	check(f.t, err)

	c, err := f.UseRecoveryKey(f.t.Context(), file.PublicKeys[0])
	if err != nil || c.Recipient != file.PublicKeys[0] || c.Chosen != c.Recipient || c.Folders[0].State != computer.Covered {
		f.t.Fatalf("coverage = %+v, %v", c, err)
	}
	return path
}

func TestJoinWithRecoveryFile(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	check(t, f.Pause(f.dir))
	path := f.protect()

	// A later folder is wrapped by its sync, and cannot take the reserved name.
	later := filepath.Join(t.TempDir(), admin.RecoveryStream)
	check(t, f.Add(t.Context(), computer.FolderRequest{Dir: later, Passphrase: passphrase}))
	apptest.Eventually(t, "the later folder is synced", func() bool { return f.List()[1].State == computer.FolderUpToDate })

	other := f.another()
	err := other.Add(t.Context(), computer.FolderRequest{Dir: other.dir, Stream: "notes", Passphrase: "forgotten", Join: true})
	if !errors.Is(err, computer.ErrWrongPassphrase) || !strings.Contains(err.Error(), "recovery file") {
		t.Errorf("a wrong passphrase: %v", err)
	}

	list, err := other.WrappedFolders(t.Context(), path)
	if err != nil || len(list) != 2 || list[0].Stream != "notes" || list[0].Creator == "" || list[1].Stream != admin.RecoveryStream+"-2" {
		t.Fatalf("folders = %+v, %v", list, err)
	}

	unseen := list[0]
	unseen.Creator = "someone else"
	if err := other.JoinWrapped(t.Context(), path, unseen, other.dir, nil); err == nil || len(other.List()) > 0 {
		t.Fatalf("a folder that was not shown: %v", err)
	}

	check(t, other.JoinWrapped(t.Context(), path, list[0], other.dir, nil))
	other.restart()
	other.waitFor(computer.FolderUpToDate)
	if text, err := os.ReadFile(filepath.Join(other.dir, "todo.md")); string(text) != "one" {
		t.Errorf("got %q, %v", text, err)
	}
}

func TestMoveAfterLosingTheRecoveryFile(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	path := f.protect()
	check(t, f.ReportRecoveryFileLost(t.Context()))
	f.moveTo("", "another horse")
	f.waitFor(computer.FolderUpToDate)

	if c, err := f.Coverage(t.Context()); err != nil || c.Folders[0].State != computer.CoverageLost {
		t.Errorf("coverage = %+v, %v", c, err)
	}

	other := f.another()
	list, err := other.WrappedFolders(t.Context(), path)
	if err != nil || len(list) != 1 || list[0].MovedTo != "notes--2" {
		t.Fatalf("folders = %+v, %v", list, err)
	}
	if err := other.JoinWrapped(t.Context(), path, list[0], other.dir, nil); err == nil || !strings.Contains(err.Error(), "has moved") {
		t.Errorf("joining the ended stream: %v", err)
	}
}

func TestRecoveryStreamIsNotJoinable(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	stream, err := client.Open(t.Context(), client.Options{Relay: f.relay(), Stream: admin.RecoveryStream, Key: *f.all()[0].key.Load(), Create: true})
	check(t, err)
	check(t, errors.Join(stream.EnableBlobs(t.Context()), stream.Close()))

	other := f.another()
	streams, err := other.listStreams(t.Context())
	if list := other.joinable(streams); err != nil || len(list) != 1 || list[0].Stream != "notes" {
		t.Errorf("joinable = %+v, %v", list, err)
	}
}
