//go:build unix

package relay_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dustin/go-humanize"

	"hearth/relay"
	"hearth/relay/admin/problem"
	"hearth/relay/relaytest"
)

// copyWithLinkedBlobs returns a stopped relay whose blobs have moved to another disk, and a copy
// of its data folder.
func copyWithLinkedBlobs(t *testing.T, blobs ...string) (r blobRelay, copied string) {
	r = startBlobRelay(t, t.TempDir(), relay.Options{})
	for _, data := range blobs {
		r.put(data, "200")
	}
	r.Stop(t)

	disk := filepath.Join(t.TempDir(), "blobs")
	r.check(os.Rename(filepath.Join(r.dir, "blobs"), disk))
	r.check(os.Symlink(disk, filepath.Join(r.dir, "blobs")))
	copied = t.TempDir()
	r.check(os.CopyFS(copied, os.DirFS(r.dir)))
	return r, copied
}

func TestCopyDeletesNothingInLinkedBlobs(t *testing.T) {
	t.Parallel()
	r, copied := copyWithLinkedBlobs(t, "photo")
	r = startBlobRelay(t, r.dir, relay.Options{})
	r.put("video", "200")
	unfinished := []string{filepath.Join(r.dir, "blobs", "tmp", "123"), filepath.Join(r.dir, "blobs", "import.part")}
	for _, path := range unfinished {
		r.check(os.WriteFile(path, nil, 0o600))
	}

	r.wantError(r.erase(copied), `run "hearth takeover"`)

	second := startBlobRelay(t, copied, relay.Options{})
	second.waitWarning(problem.Takeover, "Clean-ups cannot free space")
	second.put("note", "200")
	_, err := second.delete(second.Cursor(t, "photos"), "photo")
	r.wantError(err, `run "hearth takeover"`)
	second.wantServed("photo", "note")

	r.wantServed("photo", "video")
	r.wantWarnings()
	for _, path := range unfinished {
		_, err := os.Stat(path)
		r.check(err)
	}

	second.check(second.takeOver(false))
	second.wantWarnings()
	_, err = second.delete(second.Cursor(t, "photos"), "note")
	r.check(err)
	_, err = r.delete(r.Cursor(t, "photos"), "photo")
	r.wantError(err, "another data folder")

	// A takeover can be undone.
	r.Stop(t)
	r.check(r.takeOverStopped(r.dir, false))
	r.check(r.erase(r.dir))
	if r.file("photo") != "" {
		t.Error("the owner's erasure left its blobs")
	}
}

func TestRestoreLeavesLinkedBlobsToTheirOwner(t *testing.T) {
	t.Parallel()
	r, copied := copyWithLinkedBlobs(t, "photo", "deleted")
	r = startBlobRelay(t, r.dir, relay.Options{})
	folder := t.TempDir()
	b, err := r.Owner().BackUp(t.Context(), folder, nil)
	r.check(err)
	_, err = r.delete(r.Cursor(t, "photos"), "deleted")
	r.check(err)

	// The copy must not advise deleting the blobs of a stream that only the original has.
	r.Append(t, "videos", 0, []byte("x"))
	r.path = "/blobs/v1/streams/videos/" + r.Stream(t, "videos").Identity
	r.put("film", "200")

	relaytest.Restore(t, relay.Restore{File: filepath.Join(folder, b.Name), Force: true}, copied)
	r.wantWarnings()
	startBlobRelay(t, copied, relay.Options{}).wantWarnings(problem.Takeover)
}

func TestLinkedBlobsWithoutStampGoToTheFirstStart(t *testing.T) {
	t.Parallel()
	r, copied := copyWithLinkedBlobs(t, "photo")
	r.check(os.WriteFile(filepath.Join(r.dir, "blobs", "hearth-blobs"), nil, 0o600)) // as earlier releases wrote it

	startBlobRelay(t, r.dir, relay.Options{}).wantWarnings()
	r.wantError(r.erase(copied), "another data folder")
}

func TestCopyOwnsCopiedBlobs(t *testing.T) {
	t.Parallel()
	r, copied := copyWithLinkedBlobs(t, "photo", "video")
	blobs := filepath.Join(copied, "blobs")
	r.check(os.Remove(blobs))
	r.check(os.CopyFS(blobs, os.DirFS(filepath.Join(r.dir, "blobs"))))
	second := startBlobRelay(t, copied, relay.Options{})
	_, err := second.delete(second.Cursor(t, "photos"), "photo")
	r.check(err)
	second.Stop(t)

	// Its start has stamped them, so they can move to another disk.
	disk := filepath.Join(t.TempDir(), "blobs")
	r.check(os.Rename(blobs, disk))
	r.check(os.Symlink(disk, blobs))
	r.check(r.erase(copied))
	startBlobRelay(t, r.dir, relay.Options{}).wantServed("photo", "video")
}

func TestStartKeepsOtherFilesInLinkedBlobs(t *testing.T) {
	t.Parallel()
	r, _ := copyWithLinkedBlobs(t, "photo")
	temp := filepath.Join(r.dir, "blobs", "tmp")
	r.check(os.Mkdir(filepath.Join(temp, "2024"), 0o700))
	for _, name := range []string{"letter.txt", "2024/1", "2596996162"} {
		r.check(os.WriteFile(filepath.Join(temp, name), nil, 0o600))
	}

	startBlobRelay(t, r.dir, relay.Options{})
	left, err := filepath.Glob(filepath.Join(temp, "*"))
	if want := []string{filepath.Join(temp, "2024"), filepath.Join(temp, "letter.txt")}; !slices.Equal(left, want) {
		t.Errorf("got %q, %v; want %q", left, err, want)
	}
}

func TestErasureNamesLinkedDatabase(t *testing.T) {
	t.Parallel()
	r := startBlobRelay(t, t.TempDir(), relay.Options{})
	r.Stop(t)
	target := filepath.Join(t.TempDir(), "elsewhere.db")
	r.check(os.Rename(filepath.Join(r.dir, "hearth.db"), target))
	r.check(os.Symlink(target, filepath.Join(r.dir, "hearth.db")))

	r.check(r.stopped(r.dir, func(s *relay.ReadOnlyRelay) error {
		e, err := s.PreviewErasure(t.Context(), relaytest.Ref("photos"))
		if text := strings.Join(e.Consequences(humanize.Bytes), " "); !strings.Contains(text, "elsewhere.db, so every data folder") {
			t.Errorf("got %q, want a sentence about the link", text)
		}
		return err
	}))
}
