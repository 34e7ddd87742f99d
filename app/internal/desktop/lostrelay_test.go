//go:build !headless

package desktop

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/folders/foldermanager"
	"hearth/app/internal/link"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

// A linked computer replaces its relay only while that is out of reach. Its folder then syncs on
// and uploads what the backup lacks.
func TestLinkedComputerBecomesRelay(t *testing.T) {
	t.Setenv("HEARTH_KEYRING", "off")
	ctx, home, laptop := t.Context(), startRestorer(t), startRestorer(t)
	id := relayID(t, home.backend)
	check(t, connectTo(t, laptop.backend, home.backend))
	apptest.Eventually(t, "the laptop connects", func() bool { return !laptop.relayLost() })

	folders, err := foldermanager.Load(laptop.folder)
	check(t, err)
	folders.Start()
	defer folders.Close()
	check(t, folders.Add(ctx, computer.FolderRequest{Dir: t.TempDir(), Passphrase: "correct horse"}))
	dir := folders.List()[0].Dir

	recoveryFile, recipient := newRecoveryFile(t)
	_, err = home.owner().Change(ctx, admin.Change{BackupRecipient: &recipient})
	check(t, err)
	b, err := home.owner().BackUp(ctx, "", nil)
	check(t, err)
	request := computer.RestoreRequest{File: filepath.Join(relay.BackupFolder(home.folder), b.Name), RecoveryFile: recoveryFile}
	if err := laptop.Restore(ctx, request, nil); !errors.Is(err, errRelayIsBack) {
		t.Fatalf("restore beside the relay: got %v, want %v", err, errRelayIsBack)
	}

	check(t, home.backend.Close())
	check(t, os.WriteFile(filepath.Join(dir, "later.txt"), []byte("after the backup"), 0o600))
	apptest.Eventually(t, "the relay is lost", laptop.relayLost)
	if command, err := laptop.RestoreCommand(request); command != "" || err != nil {
		t.Errorf("RestoreCommand = %q, %v; want none", command, err)
	}
	_, err = laptop.PreviewRestore(ctx, request, nil)
	check(t, err)
	if laptop.Restore(ctx, computer.RestoreRequest{File: request.File}, nil) == nil {
		t.Fatal("restored without the recovery file")
	}
	if _, err := link.Load(laptop.folder); err != nil || !laptop.linked() {
		t.Fatalf("a failed restore has ended the link: %v", err)
	}

	check(t, laptop.Restore(ctx, request, nil))
	if _, err := link.Load(laptop.folder); !errors.Is(err, link.ErrNotLinked) || relayID(t, laptop.backend) != id {
		t.Fatalf("link: %v; want none, and the lost relay's ID", err)
	}
	apptest.Eventually(t, "the later file is uploaded", func() bool {
		versions, _ := folders.History(dir, "later.txt")
		return len(versions) == 1 && folders.List()[0].State == computer.FolderUpToDate
	})
}
