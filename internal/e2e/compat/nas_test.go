package compat

import (
	"os"
	"path/filepath"
	"testing"
)

// Releases up to 0.6 sync a NAS's thumbnails and bin. Their versions stay in the log after the upgrade.
func TestSyncedNASDirectories(t *testing.T) {
	t.Parallel()
	released, current := programsAfterFirstRelease(t)
	if released.isAfterSixthRelease() {
		t.Skip("this release leaves these directories on the NAS")
	}

	relay := released.on(t.TempDir())
	stop := relay.serve(t)

	nas, laptop := t.TempDir(), t.TempDir()
	files := map[string]string{
		"#recycle/tax.pdf":        "tax",
		"Rome/a.jpg":              "Rome",
		"Rome/@eaDir/a.jpg/T.jpg": "small Rome",
		"Oslo/a.jpg":              "Oslo",
		"Oslo/.@__thumb/a.jpg":    "small Oslo",
	}
	writeTree(t, nas, files)
	released.join(t, nas, "--relay", relay.url)
	released.on(current.data).join(t, laptop, "--relay", relay.url)
	stop()

	relay = current.on(relay.data)
	relay.serve(t)
	syncBoth := func() {
		for range 2 {
			current.run(t, "sync", laptop, "--once", "--relay", relay.url)
			current.on(released.data).run(t, "sync", nas, "--once", "--relay", relay.url)
		}
	}
	syncBoth()
	wantTree(t, nas, files)
	wantTree(t, laptop, files)

	check(t, os.RemoveAll(filepath.Join(laptop, "#recycle")))
	check(t, os.RemoveAll(filepath.Join(laptop, "Rome")))
	check(t, os.RemoveAll(filepath.Join(nas, "Oslo")))
	syncBoth()
	wantTree(t, nas, map[string]string{"#recycle/tax.pdf": "tax"})

	for _, dir := range []string{nas, laptop} {
		for _, name := range []string{"Rome", "Oslo"} {
			if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
				t.Errorf("%s has returned in %s", name, dir)
			}
		}
	}
}
