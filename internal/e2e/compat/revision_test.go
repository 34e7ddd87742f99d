package compat

import (
	"bufio"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// haveSameRevision reports whether two programs have the same revision of the owner's routes.
func haveSameRevision(t *testing.T, a, b *program) bool {
	t.Helper()
	readRevision := func(p *program) string {
		relay := p.on(t.TempDir())
		stop := relay.serve(t)
		stop()
		return relay.revision
	}
	return readRevision(a) == readRevision(b)
}

// wantMismatch runs a command that must fail with the sentence about the versions, and with advice.
func (p *program) wantMismatch(t *testing.T, advice string, args ...string) {
	t.Helper()
	p.wantFailure(t, []string{"this program", advice}, args...)
}

// wantProtocols checks that p can use the streams of its relay. It returns a synced folder whose
// history has the deleted photo old.jpg.
func (p *program) wantProtocols(t *testing.T) (dir string) {
	t.Helper()
	p.run(t, "append", "list", "milk")
	p.run(t, "publish", "house", `{"type":"door.opened"}`)
	p.await(t, "milk", 1, "read", "list")
	p.await(t, "door.opened", 1, "read", "house")
	p.wantFollow(t, "list", "bread")

	dir = t.TempDir()
	writeFile(t, dir, "todo.md", "kept")
	writeFile(t, dir, "old.jpg", photo())
	p.join(t, dir)
	check(t, os.Remove(filepath.Join(dir, "old.jpg")))
	p.run(t, "sync", dir, "--once")
	return dir
}

// wantManagement checks that p can use the streams of a relay with its own revision, and manage it.
func (p *program) wantManagement(t *testing.T, relay *program) {
	t.Helper()
	p.run(t, "keys", "add", "tablet")
	relay.await(t, "tablet", 1, "keys", "list")
	backUp(t, p)

	dir := p.wantProtocols(t)
	p.await(t, `"name": "list"`, 1, "streams", "--json")
	p.run(t, "cleanup", dir, "--purge", "old.jpg", "--yes")
	wantPhotos(t, folderSizes(t, filepath.Join(relay.data, "blobs")), 0)
}

// wantOnlyProtocols checks that p can use the streams of a relay with another revision, but not manage it.
func (p *program) wantOnlyProtocols(t *testing.T, relay *program, advice string) {
	t.Helper()
	backups := t.TempDir()
	p.wantMismatch(t, advice, "keys", "add", "tablet")
	p.wantMismatch(t, advice, "backup", backups)
	p.wantMismatch(t, advice, "streams")
	relay.await(t, "tablet", 0, "keys", "list")
	if files := folderSizes(t, backups); len(files) > 0 {
		t.Errorf("the relay has written %v", files)
	}

	dir := p.wantProtocols(t)
	p.wantMismatch(t, advice, "cleanup", dir, "--purge", "old.jpg", "--yes")
	wantPhotos(t, folderSizes(t, filepath.Join(relay.data, "blobs")), 1)
}

// wantFollow checks that "read --follow" prints an entry that is appended while it runs.
func (p *program) wantFollow(t *testing.T, stream, entry string) {
	t.Helper()
	cmd := p.command(t, "read", stream, "--follow")
	stdout, err := cmd.StdoutPipe()
	check(t, err)
	check(t, cmd.Start())
	defer cmd.Wait()
	defer cmd.Process.Kill()

	lines := bufio.NewScanner(stdout)
	lines.Scan()
	p.run(t, "append", stream, entry)
	if !lines.Scan() || !strings.Contains(lines.Text(), entry) {
		t.Errorf("got %q, want %q", lines.Text(), entry)
	}
}

// A command meets a service that was not restarted, or the reverse. It manages the service only if
// the revision has not changed since the release.
func TestCommandBesideOtherVersion(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, relay, command *program) {
		relay.serve(t)
		command = command.on(relay.data)

		if haveSameRevision(t, relay, command) {
			command.await(t, "running since", 1, "status")
			command.wantManagement(t, relay)
			return
		}

		advice := "restart the relay"
		if command.isNewestRelease() {
			advice = "run the same version"
		}

		command.wantMismatch(t, advice, "status")
		command.wantMismatch(t, "running since", "status")
		command.wantMismatch(t, `"code": "version_mismatch"`, "status", "--json")
		command.wantMismatch(t, advice, "recovery")
		command.wantOnlyProtocols(t, relay, advice)
	})
}

// An administrator manages the relay only if the revision has not changed since the release.
func TestAdministratorOfOtherVersion(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, relay, laptop *program) {
		relay.serve(t, "--share")
		laptop.link(t, relay, "--admin")
		laptop.await(t, `"connected"`, 1, "status", "--json")

		if haveSameRevision(t, relay, laptop) {
			laptop.wantManagement(t, relay)
		} else {
			laptop.wantOnlyProtocols(t, relay, "run the same version")
		}
	})
}

// Both sides of a link show the other's version, also without an administrator.
func TestVersionsOfLink(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, relay, laptop *program) {
		relay.serve(t, "--share")
		laptop.link(t, relay)

		laptop.await(t, `"version": "dev"`, 1, "status", "--json")
		relay.await(t, `"version": "dev"`, 1, "keys", "list", "--json")
		for _, p := range []*program{relay, laptop} {
			status := p.run(t, "status")
			if !regexp.MustCompile(`(?m)^(relay +)?version +dev$`).MatchString(status) {
				t.Errorf("the status has no version:\n%s", status)
			}
		}
	})
}
