package restore

import (
	"path/filepath"
	"testing"

	"hearth/internal/bucket/buckettest"
	"hearth/internal/recovery"
	"hearth/relay"
	"hearth/relay/backup"
	"hearth/relay/console"
)

func TestOldRecoveryFile(t *testing.T) {
	h := newHome(t)
	server := buckettest.Start(t)
	next, err := recovery.Generate()
	h.must(err)

	folder := h.TempDir()
	var old [2]Source // in the folder and in the bucket
	var requests [2]console.RestoreRequest
	for _, key := range []string{h.publicKey, h.publicKey, next.PublicKey("")} {
		h.must(h.relay.PlanOffsite(backup.Plan{Recipient: key}, true))
		requests = [2]console.RestoreRequest{h.backUp(backup.Plan{Folder: folder, Recipient: key}), h.backUpOffsite(server)}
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
		if named.Newer(t.Context(), h.reader.folder, []string{"backup_recipient"}).OldKey {
			t.Error("a computer that keeps its key is warned of the old one")
		}
	}
}

func TestSummaryOmitsAsideOfUnusedRelay(t *testing.T) {
	aside := filepath.Join(t.TempDir(), "before-restore-1")
	for name, want := range map[string]string{console.RelayStream: "", "notes": aside} {
		result := relay.Restored{Aside: aside, Streams: []relay.RestoredStream{{StreamRef: stream(name), Fate: relay.FateReplaced, Before: 1}}}
		if got := Summarize(result, t.TempDir()).Aside; got != want {
			t.Errorf("with the stream %s: got %q, want %q", name, got, want)
		}
	}
}
