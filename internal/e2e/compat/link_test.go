package compat

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// link pairs p with a shared relay and runs the link until stop is called or the test ends.
func (p *program) link(t *testing.T, relay *program, pairFlags ...string) (stop func()) {
	t.Helper()
	code := field(t, relay.run(t, append([]string{"pair", "--json"}, pairFlags...)...), "code")
	return p.start(t, "link", code, "--relay", relay.address(), "--listen", "127.0.0.1:0")
}

// address returns the HOST:PORT of a running program.
func (p *program) address() string { return strings.TrimPrefix(p.url, "http://") }

// upstream returns the relay that a running link names, to which folders are pinned. It returns "" before release 0.8.
func (p *program) upstream(t *testing.T) string {
	t.Helper()
	return p.send(t, "", http.MethodGet, "/health", "").Header.Get("Hearth-Upstream")
}

// A link that the release paired works after both computers are upgraded.
func TestReleasedLink(t *testing.T) {
	t.Parallel()
	relay, current := programsAfterFirstRelease(t)
	stopRelay := relay.serve(t, "--share", "--name", "study")
	laptop := relay.on(t.TempDir())
	stopLink := laptop.link(t, relay)
	laptop.await(t, `"connected"`, 1, "status", "--json")
	status := laptop.run(t, "status", "--json")
	upstream := laptop.upstream(t)
	ca := relay.run(t, "ca")
	stopLink()
	stopRelay()

	relay = current.on(relay.data)
	relay.serve(t, "--share", "--name", "study")
	if relay.run(t, "ca") != ca {
		t.Error("the CA certificate differs from the release")
	}

	laptop = current.on(laptop.data)
	laptop.start(t, "link", "--relay", relay.address(), "--listen", "127.0.0.1:0")
	laptop.await(t, `"connected"`, 1, "status", "--json")
	compareJSON(t, "status", status, laptop.run(t, "status", "--json"), "address", "url", "time", "revision")
	if got := laptop.upstream(t); upstream != "" && got != upstream {
		t.Errorf("the link names its relay %q, want %q", got, upstream)
	}

	laptop.run(t, "publish", "house", `{"type":"upgraded"}`)
	relay.await(t, `"upgraded"`, 1, "follow", "house", "--once")
}

func TestLinkAcrossVersions(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, relay, laptop *program) {
		relay.serve(t, "--share")
		laptop.link(t, relay)

		laptop.run(t, "publish", "house", `{"type":"paired"}`)
		relay.await(t, `"paired"`, 1, "follow", "house", "--once")
	})
}

func TestDigitsAcrossVersions(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, relay, laptop *program) {
		relay.serve(t, "--share")
		digits := field(t, relay.run(t, "pair", "--json"), "short_code")
		laptop.start(t, "link", digits, "--relay", relay.address(), "--listen", "127.0.0.1:0")
		laptop.await(t, `"connected"`, 1, "status", "--json")
	})
}

// An administrator that the release paired keeps its rights.
func TestReleasedAdministrator(t *testing.T) {
	t.Parallel()
	relay, current := programsWithBlobs(t)
	laptop := relay.on(t.TempDir())
	dir := t.TempDir()

	stopRelay := relay.serve(t, "--share")
	stopLink := laptop.link(t, relay, "--admin")
	writeFile(t, dir, "todo.md", "kept")
	writeFile(t, dir, "old.jpg", photo())
	laptop.join(t, dir)
	stopLink()
	stopRelay()

	relay = current.on(relay.data)
	laptop = current.on(laptop.data)
	relay.serve(t, "--share")
	laptop.start(t, "link", "--relay", relay.address(), "--listen", "127.0.0.1:0")
	laptop.await(t, `"connected"`, 1, "status", "--json")

	laptop.run(t, "keys", "add", "tablet")
	relay.await(t, `"name": "tablet"`, 1, "keys", "list", "--json")

	check(t, os.Remove(filepath.Join(dir, "old.jpg")))
	laptop.run(t, "sync", dir, "--once")
	laptop.run(t, "cleanup", dir, "--purge", "old.jpg", "--yes")
	wantPhotos(t, folderSizes(t, filepath.Join(relay.data, "blobs")), 0)

	backups := t.TempDir()
	laptop.run(t, "backup", "--incremental", backups)
	if names := backupNames(folderSizes(t, backups)); len(names) != 1 {
		t.Errorf("got backups %q, want one", names)
	}
	laptop.run(t, "verify")
	relay.wantJoin(t, map[string]string{"todo.md": "kept"})
}
