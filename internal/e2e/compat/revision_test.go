package compat

import (
	"bufio"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// wantMismatch runs a command that must fail with the sentence about the versions, and with advice.
func (p *program) wantMismatch(t *testing.T, advice string, args ...string) {
	t.Helper()
	cmd := p.command(t, args...)
	cmd.Stderr = nil
	out, err := cmd.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "this program") || !strings.Contains(string(out), advice) {
		t.Errorf("%q: got %v and %q, want the versions and %q", args, err, out, advice)
	}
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

	p.run(t, "append", "list", "milk")
	p.run(t, "publish", "house", `{"type":"door.opened"}`)
	p.await(t, "milk", 1, "read", "list")
	p.await(t, "door.opened", 1, "read", "house")
	p.wantFollow(t, "list", "bread")

	dir := t.TempDir()
	writeFile(t, dir, "todo.md", "kept")
	writeFile(t, dir, "old.jpg", photo())
	p.join(t, dir)
	check(t, os.Remove(filepath.Join(dir, "old.jpg")))
	p.run(t, "sync", dir, "--once")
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

// A command meets a service that was not restarted, or the reverse.
func TestCommandBesideOtherRevision(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, relay, command *program) {
		relay.serve(t)
		command = command.on(relay.data)
		advice := "restart the relay"
		if command.isNewestRelease() {
			advice = "run the same version"
		}

		command.wantMismatch(t, advice, "status")
		command.wantMismatch(t, "running since", "status")
		if !command.isNewestRelease() {
			command.wantMismatch(t, `"code": "version_mismatch"`, "status", "--json")
			command.wantMismatch(t, advice, "recovery")
		}
		command.wantOnlyProtocols(t, relay, advice)
	})
}

func TestAdministratorOfOtherRevision(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, relay, laptop *program) {
		relay.serve(t, "--share")
		laptop.link(t, relay, "--admin")
		laptop.await(t, `"connected"`, 1, "status", "--json")
		relay.await(t, `"version"`, 0, "keys", "list", "--json")

		laptop.wantOnlyProtocols(t, relay, "run the same version")
	})
}

// Both sides of a link show the other's version, also without an administrator.
func TestVersionsOfLink(t *testing.T) {
	t.Parallel()
	_, relay := programsOfNewestRelease(t)
	relay.serve(t, "--share")
	laptop := relay.on(t.TempDir())
	laptop.link(t, relay)

	laptop.await(t, `"version": "dev"`, 1, "status", "--json")
	relay.await(t, `"version": "dev"`, 1, "keys", "list", "--json")
	for _, p := range []*program{relay, laptop} {
		if status := p.run(t, "status"); !regexp.MustCompile(`(?m)^(relay +)?version +dev$`).MatchString(status) {
			t.Errorf("the status has no version:\n%s", status)
		}
	}
}
