package restore

import (
	"bytes"
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/testutil/rottest"
	"hearth/internal/testutil/waittest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/client"
	"hearth/relay/datafolder"
)

// restore stops the relay, restores a source with force, and starts the relay without a listener.
func (h *home) restore(r computer.RestoreRequest) computer.RestoreSummary {
	h.Helper()
	h.must(h.relay.Shutdown(h.Context()))
	source, err := Locate(h.Context(), h.data, r)
	h.must(err)
	result, err := Run(h.Context(), h.data, source, Options{Force: true})
	h.must(err)

	restarted, err := relay.Open(h.Context(), h.data, relay.Options{})
	h.must(err)
	h.Cleanup(func() { h.must(restarted.Shutdown(context.Background())) })
	h.relay = restarted
	return result.Summary
}

func TestReplacedDataWorksLikeBackup(t *testing.T) {
	h := newHome(t)
	want := files{"early": "1", "late": random(1, 100_000)}
	notes := h.sync(foldersync.Options{Stream: "notes"}, files{"early": want["early"]})
	early := h.backUp(backup.Plan{})
	h.change(notes, want)
	h.restore(early)

	replaced := h.replaced()
	selection := computer.BackupSelection{Stream: stream("notes"), Passphrase: passphrase}

	rescued := t.TempDir()
	h.get(replaced, selection, rescued)
	h.wantFiles(rescued, want)

	if undo := h.restore(replaced); undo.Affected > 0 || undo.PairAgain || len(undo.LackingBlobs) > 0 {
		t.Errorf("undoing the restore has the effects %+v", undo)
	}
	undone := t.TempDir()
	h.get(h.backUp(backup.Plan{}), selection, undone)
	h.wantFiles(undone, want)
}

func TestRestoreNamesDevicesAhead(t *testing.T) {
	h := newHome(t)
	device := func(name string) *client.Stream {
		key, err := h.relay.Owner().AddKey(t.Context(), admin.KeyRequest{Name: name})
		h.must(err)
		s, err := client.Open(t.Context(), client.Options{
			Relay: client.Relay{URL: h.url, AccessKey: key.Secret}, Stream: "notes", Passphrase: passphrase, Create: true,
		})
		h.must(err)
		t.Cleanup(func() { h.must(s.Close()) })
		return s
	}
	addAndRead := func(s *client.Stream) {
		h.must(s.Push([]byte("note")))
		h.must(s.Flush(t.Context()))
		for _, err := range s.Pull(t.Context()) {
			h.must(err)
		}
	}

	laptop := device("laptop")
	addAndRead(device("tablet"))
	request := h.backUp(backup.Plan{})
	addAndRead(laptop)

	source, err := Locate(t.Context(), h.data, request)
	h.must(err)
	job, err := Open(h.data, source, nil)
	h.must(err)
	defer job.Source.Close()

	want := []string{"laptop"}
	waittest.Eventually(t, time.Millisecond, "the preview names the laptop", func() bool { // the relay notes a page after sending it
		preview, err := h.relay.PreviewRestore(t.Context(), job)
		return err == nil && slices.Equal(Describe(preview).Ahead, want)
	})

	if got := h.restore(request).Ahead; !slices.Equal(got, want) {
		t.Errorf("the restore names %q, want %q", got, want)
	}
}

// replaced returns the data that the only restore has replaced.
func (h *home) replaced() computer.RestoreRequest {
	h.Helper()
	backups, err := h.relay.Owner().Backups(h.Context())
	if err != nil || len(backups.Replaced) != 1 {
		h.Fatalf("got %+v, %v; want the replaced data", backups.Replaced, err)
	}
	return computer.RestoreRequest{File: backups.Replaced[0].Folder}
}

func TestReplacedDataWithCorruptStream(t *testing.T) {
	h := newHome(t)
	early := h.backUp(backup.Plan{})
	want := files{"late": "only here"}
	h.sync(foldersync.Options{Stream: "notes"}, want)
	h.sync(foldersync.Options{Stream: "photos"}, files{"cat": "1"})
	h.restore(early)

	replaced := h.replaced()
	h.must(rottest.FlipSegment(filepath.Join(replaced.File, datafolder.DatabaseFile), "photos", 2))

	rescued := t.TempDir()
	h.get(replaced, computer.BackupSelection{Stream: stream("notes"), Passphrase: passphrase}, rescued)
	h.wantFiles(rescued, want)

	if got := h.restore(replaced).Lacking; !slices.Equal(got, []string{"photos"}) {
		t.Errorf("the restore lacks %q, want the corrupt stream", got)
	}
}

// The replaced data shares the relay's blobs, so a damaged blob is the last copy of its intact pieces.
func TestReplacedDataWithDamagedBlob(t *testing.T) {
	h := newHome(t)
	early := h.backUp(backup.Plan{})
	h.sync(foldersync.Options{Stream: "notes"}, files{"late": random(1, 100_000)})
	h.restore(early)

	var blob string
	var damaged []byte
	h.must(filepath.WalkDir(filepath.Join(h.data, datafolder.BlobsDir), func(path string, _ fs.DirEntry, err error) error {
		if data, _ := os.ReadFile(path); len(data) > len(damaged) {
			blob, damaged = path, data
		}
		return err
	}))
	damaged[len(damaged)/2]++
	h.must(os.Remove(blob)) // it may be read-only
	h.must(os.WriteFile(blob, damaged, 0o600))

	if got := h.restore(h.replaced()).LackingBlobs; len(got) != 1 {
		t.Errorf("the restore lacks blobs of %v, want one stream", got)
	}
	if left, err := os.ReadFile(blob); !bytes.Equal(left, damaged) {
		t.Errorf("the damaged blob has changed: %v", err)
	}
	if _, err := os.Stat(filepath.Join(h.data, "backup-damage.json")); err == nil {
		t.Error("the restore has reported damage to the backups, which it has not read")
	}
}
