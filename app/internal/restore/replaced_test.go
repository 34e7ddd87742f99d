package restore

import (
	"context"
	"slices"
	"testing"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/testutil/waittest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/client"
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

	backups, err := h.relay.Owner().Backups(t.Context())
	if err != nil || len(backups.Replaced) != 1 {
		t.Fatalf("got %+v, %v; want the replaced data", backups.Replaced, err)
	}
	replaced := computer.RestoreRequest{File: backups.Replaced[0].Folder}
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
