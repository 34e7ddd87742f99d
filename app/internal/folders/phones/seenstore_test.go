package phones

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/testutil/waittest"
)

func TestRestartKeepsSeenVersions(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	second := joinSecond(h)
	for _, name := range []string{"same", "edited"} {
		h.phone.dav(201, "PUT", "/photos/"+name, "first")
	}

	h.server.Close()
	restarted := startServer(t, h.data)
	waittest.Eventually(t, time.Millisecond, "the port", func() bool { return restarted.status().Port != 0 })

	h.write("edited", "on the computer")
	awaitReplica(h, second)
	h.phone.url = fmt.Sprint("http://127.0.0.1:", restarted.status().Port)
	for _, name := range []string{"same", "edited"} {
		h.phone.dav(204, "PUT", "/photos/"+name, "second")
	}

	copies, err := filepath.Glob(filepath.Join(h.dir, "edited (conflict *"))
	if len(copies) != 1 {
		t.Fatalf("conflict copies %q, error %v", copies, err)
	}
	wantContents(t, h.dir, map[string]string{"same": "second", "edited": "second", filepath.Base(copies[0]): "on the computer"})
}

func TestSeenIsSavedOnlyWhenDue(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	s := openSeenStore(data)
	see := func(size int64) {
		s.of("id", "digest").Add(foldersync.Serve(data, "d"), "f", foldersync.Info{Size: size})
	}
	wantSave := func(what string, after time.Duration, want bool) {
		t.Helper()
		s.saveIfDue(s.lastSaveAttempt.Add(after))
		if saved := os.Remove(filepath.Join(data, seenFile)) == nil; saved != want {
			t.Errorf("%s: saved %v, want %v", what, saved, want)
		}
	}

	wantSave("nothing", seenInterval, false)
	see(1)
	wantSave("a new version, too early", seenInterval-time.Second, false)
	wantSave("a new version", seenInterval, true)
	see(1)
	wantSave("the same version", seenInterval, false)

	s.dropRevoked(&registry{Phones: []*phone{{ID: "id"}}})
	wantSave("no revocation", seenInterval, false)
	s.dropRevoked(new(registry))
	wantSave("a revocation", seenInterval, true)
}
