package restore

import (
	"path/filepath"
	"testing"

	"hearth/internal/bucket/buckettest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
)

func TestOldRecoveryFile(t *testing.T) {
	h := newHome(t)
	server := buckettest.Start(t)
	next, err := recovery.Generate()
	h.must(err)

	folder := h.TempDir()
	var old [2]Source // in the folder and in the bucket
	var requests [2]computer.RestoreRequest
	for _, key := range []string{h.publicKey, h.publicKey, next.PublicKey("")} {
		h.must(h.relay.PlanOffsite(backup.Plan{Recipient: key}, true))
		requests = [2]computer.RestoreRequest{h.backUp(backup.Plan{Folder: folder, Recipient: key}), h.backUpOffsite(server)}
		for i, r := range requests {
			if key == h.publicKey {
				old[i], err = h.locate(r)
				h.must(err)
			}
		}
	}

	for i, r := range requests {
		newest, err := h.locate(r)
		h.must(err)
		if got := newest.Newer(t.Context(), h.reader.folder, nil); got.Count != 0 {
			t.Errorf("the newest backup has newer ones: %+v", got)
		}

		choice, found := newest.NewestOpenable(t.Context(), h.reader.folder, &backup.DecryptError{})
		if !found || choice.Request != old[i].Request {
			t.Fatalf("got %+v, want %s", choice, old[i].Location())
		}
		h.check(choice.Request)

		named, err := h.locate(choice.Request)
		h.must(err)
		if got := named.Newer(t.Context(), h.reader.folder, nil); got.Count != 1 || !got.OldKey {
			t.Errorf("%s: got %+v, want one newer backup with another key", named.Location(), got)
		}
		choices := named.WithList(t.Context(), h.reader.folder).Choices()
		if len(choices) != 3 || choices[0].Request != newest.Request || choices[1].Request != named.Request {
			t.Errorf("choices = %+v, want all three, newest first", choices)
		}
		if named.Newer(t.Context(), h.reader.folder, []string{"backup_recipient"}).OldKey {
			t.Error("a computer that keeps its key is warned of the old one")
		}
	}
}

func TestSummaryOmitsAsideOfUnusedRelay(t *testing.T) {
	aside := filepath.Join(t.TempDir(), "before-restore-1")
	for name, want := range map[string]string{admin.RelayStream: "", "notes": aside} {
		result := relay.Restored{Aside: aside, Streams: []relay.RestoredStream{{StreamRef: stream(name), Fate: relay.FateReplaced, Before: 1}}}
		if got := summarize(result, t.TempDir()).Aside; got != want {
			t.Errorf("with the stream %s: got %q, want %q", name, got, want)
		}
	}
}

// A preview cannot see that a blob in a bucket is corrupt. The restore does.
func TestPreviewAdmitsUnreadBlobs(t *testing.T) {
	h := newHome(t)
	h.covered("notes", "Notes", files{"a": random(1, 20_000)})
	server := buckettest.Start(t)
	inBucket := h.backUpOffsite(server)
	inFolder := h.backUp(backup.Plan{Incremental: true})
	const prefix = "hearth/" + backup.BlobsFolder
	for key, data := range server.Objects(prefix) {
		server.Put(prefix+key, make([]byte, len(data)))
	}

	locate := func(r computer.RestoreRequest) Source {
		source, err := h.locate(r)
		h.must(err)
		return source
	}
	wantUnread := func(r computer.RestoreRequest, dir string, want bool) {
		t.Helper()
		job, err := Open(dir, locate(r), nil)
		h.must(err)
		defer job.Source.Close()

		result, err := job.Preview(t.Context(), dir)
		if p := Describe(result); err != nil || p.UnreadBlobs != want || len(p.LackingBlobs) > 0 {
			t.Errorf("got %+v, %v; want UnreadBlobs = %t", p, err, want)
		}
	}

	dir := t.TempDir()
	wantUnread(inFolder, dir, false)
	wantUnread(inBucket, dir, true)
	_, err := Run(t.Context(), dir, locate(inBucket), Options{})
	h.wantError(err, `lacks files of the folders ["notes"], or they are damaged`)

	_, err = Run(t.Context(), dir, locate(inFolder), Options{})
	h.must(err)
	wantUnread(inFolder, dir, true) // the relay has the blobs now
}
