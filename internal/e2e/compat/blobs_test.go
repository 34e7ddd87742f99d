package compat

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/bucket/buckettest"
)

// bucketKey holds the variables with the key of a test bucket.
var bucketKey = []string{"AWS_ACCESS_KEY_ID=" + buckettest.KeyID, "AWS_SECRET_ACCESS_KEY=" + buckettest.Secret}

// sizes maps the names of files or objects to their sizes in bytes.
type sizes map[string]int

func folderSizes(t *testing.T, dir string) sizes {
	t.Helper()
	found := sizes{}
	for name, content := range readTree(t, dir) {
		found[name] = len(content)
	}
	return found
}

func bucketSizes(s *buckettest.Server, prefix string) sizes {
	found := sizes{}
	for name, content := range s.Objects(prefix) {
		found[name] = len(content)
	}
	return found
}

// wantPhotos checks that the files have the size of that many photos, and little more.
func wantPhotos(t *testing.T, files sizes, photos int) {
	t.Helper()
	total := 0
	for _, size := range files {
		total += size
	}
	if total/photoSize != photos {
		t.Errorf("got %d bytes, want those of %d photos: %v", total, photos, files)
	}
}

// After the upgrade, the relay reads, adds and deletes blobs in each kind of store, without a
// takeover. A second computer follows the clean-up.
func TestReleasedBlobStore(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"folder", "link", "bucket"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			released, current := programsWithBlobs(t)
			current.data = released.data
			blobs := filepath.Join(released.data, "blobs")
			stored := func() sizes { return folderSizes(t, blobs) }

			switch kind {
			case "link":
				check(t, os.Symlink(t.TempDir(), blobs))
			case "bucket":
				s := buckettest.Start(t)
				stored = func() sizes { return bucketSizes(s, "content/") }
				const settings = `{"blob_store": %q, "blob_store_endpoint": %q}`
				writeFile(t, released.data, "settings.json", fmt.Sprintf(settings, s.Config("content").URL, s.URL))
				released.env = bucketKey
				current.env = bucketKey
			}

			dir, laptopDir := t.TempDir(), t.TempDir()
			laptop := released.on(t.TempDir())
			want := map[string]string{"kept.jpg": photo(), "edited.jpg": photo()}

			stop := released.serve(t)
			writeFile(t, dir, "kept.jpg", want["kept.jpg"])
			writeFile(t, dir, "edited.jpg", photo())
			writeFile(t, dir, "purged.jpg", photo())
			released.join(t, dir)
			laptop.join(t, laptopDir, "--relay", released.url)

			check(t, os.Remove(filepath.Join(dir, "purged.jpg")))
			released.run(t, "sync", dir, "--once")
			laptop.run(t, "sync", laptopDir, "--once")
			released.run(t, "cleanup", dir, "--purge", "purged.jpg", "--yes")
			changes := released.run(t, "history", dir, "--changes", "--json")
			stop()
			wantPhotos(t, stored(), 2)

			current.serve(t)
			compareJSON(t, "history --changes", changes, current.run(t, "history", dir, "--changes", "--json"))
			writeFile(t, dir, "edited.jpg", want["edited.jpg"])
			current.run(t, "sync", dir, "--once")
			wantPhotos(t, stored(), 3)

			current.run(t, "cleanup", dir, "--keep", "0", "--yes")
			wantPhotos(t, stored(), 2)
			current.run(t, "verify")
			current.wantJoin(t, want)

			laptop.newestOr(current).run(t, "sync", laptopDir, "--once", "--relay", current.url)
			wantTree(t, laptopDir, want)
		})
	}
}

// A weekly clean-up keeps the release's period. Before release 0.12, minutes may have been meant as months.
func TestReleasedWeeklyCleanup(t *testing.T) {
	t.Parallel()
	released, current := programsWithBlobs(t)
	current.data = released.data
	dir := t.TempDir()

	period := "90 days"
	keep := "90d"
	if released.isAfterEleventhRelease() {
		period = "6 minutes"
		keep = "6min"
	}

	stop := released.serve(t)
	released.join(t, dir)
	released.run(t, "cleanup", dir, "--keep", keep, "--weekly", "--yes")
	stop()

	current.serve(t)
	out := current.run(t, "cleanup", dir, "--dry-run")
	if !strings.Contains(out, "Weekly clean-up: keeps earlier versions for "+period) {
		t.Errorf("got %s, want a weekly clean-up that keeps versions for %s", out, period)
	}
}

// A check of a stored and of an unknown blob gets the same answer as from the release.
func TestReleasedBlobIsIntact(t *testing.T) {
	t.Parallel()
	released, current := programsAfterThirdRelease(t)
	current.data = released.data

	stop := released.serve(t)
	released.request(t, http.MethodPost, "/v1/streams/notes/entries", "\xa2\x00\x01\x01\x81\x45hello")
	stream := "notes/" + field(t, released.get(t, "/admin/stream?space=default&name=notes"), "identity")

	const content = "a blob"
	stored := sha256.Sum256([]byte(content))
	unknown := sha256.Sum256(nil)
	released.request(t, http.MethodPut, fmt.Sprintf("/blobs/v1/streams/%s/%x", stream, stored), content)

	route := fmt.Sprintf("/blobs/v1/checks/%s?ids=%x,%x", stream, stored, unknown)
	want := released.get(t, route)
	stop()

	current.serve(t)
	compareCBOR(t, route, want, current.get(t, route))
}
