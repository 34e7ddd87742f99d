//go:build !headless

package desktop

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"

	"hearth/app/internal/server"
	"hearth/internal/bucket/buckettest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/relay/protocol"
)

var notes = admin.StreamRef{Space: "default", Name: "notes"}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wantAppendAt appends an entry over HTTP and checks its position.
func wantAppendAt(t *testing.T, sw *switcher, head uint64) {
	t.Helper()
	srv := sw.LocalRelay().(*server.Server)
	body := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries([]byte{byte(head)})}.Append(nil)
	response, err := http.Post(srv.State().URL+"/v1/streams/notes/entries", protocol.MediaType, bytes.NewReader(body))
	check(t, err)
	response.Body.Close()
	if s, err := srv.Stream(t.Context(), notes); err != nil || s.Head != head {
		t.Fatalf("head = %d, %v; want %d", s.Head, err, head)
	}
}

// backUp appends the first entry and makes a backup.
func backUp(t *testing.T, sw *switcher) computer.RestoreRequest {
	t.Helper()
	wantAppendAt(t, sw, 1)
	b, err := sw.LocalRelay().BackUp(t.Context(), "", nil)
	check(t, err)
	return computer.RestoreRequest{File: filepath.Join(relay.BackupFolder(sw.overrides.Folder.Value), b.Name)}
}

func startRestorer(t *testing.T) restorer {
	t.Helper()
	folder := t.TempDir()
	return restorer{folder: folder, backend: startSwitcher(t, folder)}
}

func TestRestoreRunningRelay(t *testing.T) {
	r := startRestorer(t)
	request := backUp(t, r.backend)
	wantAppendAt(t, r.backend, 2)
	srv := r.owner().(*server.Server)
	_, err := srv.AddKey(t.Context(), admin.KeyRequest{Name: "Phone"})
	check(t, err)

	p, err := r.PreviewRestore(t.Context(), request, nil)
	check(t, err)
	want := computer.StreamChange{StreamRef: notes, Before: 2, After: 1, Result: "ends earlier", Affected: true}
	if p.Streams[0] != want || !slices.Equal(p.LostKeys, []string{"Phone"}) || r.owner() != srv {
		t.Errorf("preview = %+v, want %+v and a lost key, without a restart", p, want)
	}

	check(t, r.Restore(t.Context(), request, nil))
	wantAppendAt(t, r.backend, 2)
	old, err := relay.OpenReadOnly(t.Context(), r.LastRestore().Aside)
	check(t, err)
	defer old.Close()
	if s, err := old.Stream(t.Context(), notes); err != nil || s.Head != 2 {
		t.Errorf("head of the replaced data = %d, %v; want 2", s.Head, err)
	}
	check(t, r.DismissRestore())
	if got := r.LastRestore(); !got.Restored.IsZero() {
		t.Errorf("got %+v after dismissing", got)
	}
}

func TestUnfinishedRestoreKeepsRelay(t *testing.T) {
	r := startRestorer(t)
	request := backUp(t, r.backend)
	wantAppendAt(t, r.backend, 2)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	err := r.Restore(ctx, request, func(done, total uint64) {
		if done > total/3 { // while staging
			cancel()
		}
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want cancellation", err)
	}
	wantAppendAt(t, r.backend, 3)

	check(t, os.Truncate(request.File, 200))
	if r.Restore(t.Context(), request, nil) == nil || !r.LastRestore().Restored.IsZero() {
		t.Error("a truncated backup was restored")
	}
	wantAppendAt(t, r.backend, 4)
}

func newRecoveryFile(t *testing.T) (path, recipient string) {
	t.Helper()
	key, err := age.GenerateX25519Identity()
	check(t, err)
	path = filepath.Join(t.TempDir(), "recovery.txt")
	check(t, os.WriteFile(path, []byte(key.String()), 0o600))
	return path, key.Recipient().String()
}

func TestRestoreOnAnotherComputer(t *testing.T) {
	old, fresh := startRestorer(t), startRestorer(t)
	_, err := old.owner().AddKey(t.Context(), admin.KeyRequest{Name: "Phone"})
	check(t, err)
	const settings = `{"automations": {"secrets": {"token": "hidden"}, "channels": {"phone": {"type": "ntfy", "url": "http://127.0.0.1:9", "topic": "hidden"}}}}`
	check(t, os.WriteFile(filepath.Join(old.folder, "settings.json"), []byte(settings), 0o600))
	request := backUp(t, old.backend)
	if p, err := fresh.PreviewRestore(t.Context(), request, nil); err != nil || !p.PairAgain {
		t.Errorf("unencrypted: got %+v, %v; want PairAgain", p, err)
	}

	plain := startRestorer(t)
	check(t, plain.Restore(t.Context(), request, nil))
	if s := plain.LastRestore(); !s.NewRelay || !s.LacksSecrets || !slices.Equal(s.UnreadyChannels, []string{"phone"}) {
		t.Errorf("unencrypted: got %+v, want a new relay without its secrets", s)
	}

	right, recipient := newRecoveryFile(t)
	wrong, _ := newRecoveryFile(t)
	_, err = old.owner().Change(t.Context(), admin.Change{BackupRecipient: &recipient})
	check(t, err)
	b, err := old.owner().BackUp(t.Context(), "", nil)
	check(t, err)
	request.File = filepath.Join(relay.BackupFolder(old.folder), b.Name)
	for file, want := range map[string]string{"": "is encrypted", wrong: "does not have the backup's key", request.File: "invalid secret key file"} {
		request.RecoveryFile = file
		if _, err := fresh.PreviewRestore(t.Context(), request, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	request.RecoveryFile = right
	check(t, fresh.Restore(t.Context(), request, nil))
	if s := fresh.LastRestore(); s.PairAgain || s.LacksSecrets || relayID(t, fresh.backend) != relayID(t, old.backend) {
		t.Error("the encrypted backup did not keep the relay's identity and secrets")
	}
}

func TestCommittedRestoreDoesNotFail(t *testing.T) {
	r := startRestorer(t)
	request := backUp(t, r.backend)
	wantAppendAt(t, r.backend, 2)

	check(t, os.WriteFile(filepath.Join(r.folder, "folders"), nil, 0o600)) // so they cannot be listed
	check(t, r.Restore(t.Context(), request, nil))
	wantAppendAt(t, r.backend, 2)
}

func TestDamagedBackupNamesOtherPlace(t *testing.T) {
	r := startRestorer(t)
	wantAppendAt(t, r.backend, 1)
	path, recipient := newRecoveryFile(t)
	_, err := r.owner().Change(t.Context(), admin.Change{BackupRecipient: &recipient})
	check(t, err)

	s3 := buckettest.Start(t)
	b := admin.Bucket(s3.Config("hearth"))
	_, err = r.owner().(*server.Server).BackUpOffsite(t.Context(), b)
	check(t, err)
	local, err := r.owner().BackUp(t.Context(), "", nil)
	check(t, err)
	folder := relay.BackupFolder(r.folder)
	_, err = recovery.Update(path, recovery.Places{Folder: folder, Bucket: b.URL, Endpoint: s3.URL})
	check(t, err)

	file := filepath.Join(folder, local.Name)
	data, err := os.ReadFile(file)
	check(t, err)
	data[len(data)-1] ^= 1
	check(t, os.WriteFile(file, data, 0o600))

	request := computer.RestoreRequest{RecoveryFile: path, Bucket: admin.Bucket{KeyID: b.KeyID, Secret: b.Secret}}
	p, err := r.PreviewRestore(t.Context(), request, nil)
	if err == nil || !strings.Contains(err.Error(), file) {
		t.Errorf("got %v, want the damaged file's name", err)
	}
	if p.Alternative == nil || !strings.HasPrefix(p.Alternative.Request.Bucket.URL, b.URL+"/hearth-") {
		t.Errorf("alternative = %+v, want the bucket's backup", p.Alternative)
	}
	if len(p.Choices) != 1 || p.Choices[0].Request.File != file {
		t.Errorf("choices = %+v, want the folder's backup", p.Choices)
	}

	list, err := r.owner().Backups(t.Context())
	check(t, err)
	if len(list.Uncounted) != 1 || !list.Uncounted[0].Damaged {
		t.Errorf("backups = %+v, want the relay to know of the damage", list)
	}

	err = r.Restore(t.Context(), p.Request, nil)
	if err == nil || !strings.Contains(err.Error(), file) {
		t.Errorf("restore: got %v, want the damaged file's name", err)
	}
}

func TestMovedBackupsNeedChosenPlace(t *testing.T) {
	r := startRestorer(t)
	wantAppendAt(t, r.backend, 1)
	path, recipient := newRecoveryFile(t)
	former, current := t.TempDir(), t.TempDir()
	for _, folder := range []string{former, current} {
		_, err := r.owner().Change(t.Context(), admin.Change{BackupFolder: &folder, BackupRecipient: &recipient})
		check(t, err)
		_, err = r.owner().BackUp(t.Context(), "", nil)
		check(t, err)
	}
	_, err := recovery.Update(path, recovery.Places{Folder: former})
	check(t, err)

	_, err = r.PreviewRestore(t.Context(), computer.RestoreRequest{RecoveryFile: path}, nil)
	if err == nil || !strings.Contains(err.Error(), "later backups are in") {
		t.Errorf("got %v, want the note of the move", err)
	}

	for _, folder := range []string{former, current} {
		p, err := r.PreviewRestore(t.Context(), computer.RestoreRequest{File: folder, RecoveryFile: path}, nil)
		if err != nil || filepath.Dir(p.Request.File) != folder {
			t.Errorf("got %q and %v, want a backup in %s", p.Request.File, err, folder)
		}
	}
}
