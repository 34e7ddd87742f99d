package relay_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/relay"
	"hearth/relay/admin/problem"
)

func TestCopiedDataFolder(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "old")
	r.Stop(t)
	dir := t.TempDir()
	r.check(os.CopyFS(dir, os.DirFS(r.dir)))
	r = r.startIn(r.dir)

	wantUnchanged := r.freeze()
	second := r.startIn(dir)
	second.wantBusy("old")
	second.waitWarning(problem.Takeover, "another copy")
	wantUnchanged()

	second.check(second.takeOver(false))
	second.put("new", "200")
	second.wantWarnings()

	wantUnchanged = r.freeze()
	_, err := r.delete(r.Cursor(t, "photos"), "old")
	r.wantError(err, "another copy")
	r.put("late", "503 busy")
	r.waitWarning(problem.Takeover, "another copy")
	wantUnchanged()

	// A takeover can be undone.
	r.Stop(t)
	r.check(r.takeOverStopped(r.dir, false))
	second.put("late", "503 busy")
	r = r.startIn(r.dir)
	r.verify()
	r.wantServed("old", "new")
}

func TestTakeOverRefusals(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "kept", "lost")
	stranger := bucketRelay{startBlobRelay(t, t.TempDir(), relay.Options{}), r.s3}
	stranger.put("strange", "200")
	stranger.configure(r.s3.Config("live"))
	stranger = stranger.restart()

	r.Stop(t)
	r.s3.Delete(r.key("lost"))
	moved := filepath.Join(t.TempDir(), "moved")
	r.check(os.Rename(r.dir, moved))
	r = r.startIn(moved)

	wantUnchanged := r.freeze()
	r.wantError(stranger.takeOver(true), "another relay")
	r.wantError(r.takeOver(false), "lacks 1 of 2 blobs")
	wantUnchanged()

	r.check(r.takeOver(true))
	r.wantListed("kept")
	r.wantWarnings(problem.BlobsLost)

	r.s3.Put(ownerMarker, []byte(`{"purpose": "backups"}`))
	r.wantError(r.takeOver(true), "holds a relay's backups")
}

func TestForcedTakeoverOfStoppedRelay(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "lost")
	r.Stop(t)
	r.emptyBucket()
	r.wantError(r.takeOverStopped(r.dir, false), "--force")
	r.check(r.takeOverStopped(r.dir, true))

	r = r.startIn(r.dir)
	r.verify()
	r.wantWarnings(problem.BlobsLost)
	r.put("lost", "200")
	r.wantWarnings()
}

func TestInterruptedTakeover(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "old")
	r.Stop(t)
	r.copyFromBucket()
	r.s3.Delete(r.key("old"))
	full := refusing("PUT", http.StatusForbidden, "QuotaExceeded", "full")
	r.s3.Intercept(func(w http.ResponseWriter, req *http.Request) bool {
		return strings.HasSuffix(req.URL.Path, blobID("old").String()) && full(w, req)
	})
	r.wantError(r.takeOverStopped(r.dir, false), "bucket is full")

	r.s3.Intercept(nil)
	r = r.startIn(r.dir)
	r.wantBusy("old")
	r.check(r.takeOver(false))
	r.wantServed("old")
}
