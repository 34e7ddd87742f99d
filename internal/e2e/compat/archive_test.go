package compat

import (
	"path/filepath"
	"strings"
	"testing"
)

// A release restores the current program's full backups with blobs. For a compressed backup, the first three
// releases ask for an update, and later releases restore it.
func TestReleaseReadsCurrentBackups(t *testing.T) {
	t.Parallel()
	released, current := programs(t)
	stop := current.serve(t)
	current.run(t, "publish", "house", `{"type":"door.opened"}`)
	stop()

	backUp := func(flag string) (file string) {
		dir := t.TempDir()
		current.run(t, "backup", flag, dir)
		files, err := filepath.Glob(filepath.Join(dir, "*.backup"))
		check(t, err)
		return files[0]
	}

	for _, flag := range []string{"--incremental", "--no-incremental"} {
		compressed := backUp(flag)
		if released.isAfterThirdRelease() {
			restored := released.on(t.TempDir())
			restored.run(t, "restore", compressed)
			restored.await(t, `"name": "house"`, 1, "streams", "--json")
			continue
		}

		restore := released.command(t, "restore", compressed)
		restore.Stderr = nil
		output, err := restore.CombinedOutput()
		if err == nil || !strings.Contains(string(output), "newer") {
			t.Errorf("%s: got %v and %q, want advice to update", flag, err, output)
		}
	}
	if !released.hasBlobs() {
		return
	}

	dir := t.TempDir()
	writeFile(t, dir, "photo.jpg", photo())
	stop = current.serve(t)
	current.run(t, "sync", dir, "--once", "--passphrase-file", secretFile(t, "maple otter lantern brick"))
	stop()
	released.run(t, "restore", backUp("--no-incremental"))
}

// The release restores a backup with a state rule and its run. Release 0.6 cannot evaluate the rule,
// and holds the run.
func TestReleaseRestoresStateRule(t *testing.T) {
	t.Parallel()
	released, current := programsAfterFifthRelease(t)
	stop := current.serve(t)
	current.applyRule(t, `name: door
streams: [house]
when:
  filter: {kind: on, types: [door]}
  pattern: {kind: state, is: {kind: where, field: open, op: eq, value: true}, fire: end}
then: {action: worker}`)
	current.run(t, "publish", "house", `{"type":"door","open":true}`)
	current.run(t, "publish", "house", `{"type":"door","open":false}`)
	current.await(t, `"active": false`, 1, "runs", "list", "--json")
	stop()

	const ended = `"active": false`
	fromRelease := ended
	if !released.isAfterSixthRelease() {
		fromRelease = `"held": true`
	}

	file := backUp(t, current)
	for p, want := range map[*program]string{released: fromRelease, current.on(t.TempDir()): ended} {
		p.run(t, "restore", file)
		p.run(t, "verify")
		p.serve(t)
		p.await(t, want, 1, "runs", "list", "--stream", "house", "--json")
	}
}

// The current program checks and restores a full backup that the release has compressed.
func TestReleasedCompressedBackup(t *testing.T) {
	t.Parallel()
	released, current := programsAfterEighthRelease(t)
	entry := strings.Repeat("buy milk,", 10_000)
	released.serve(t)
	released.run(t, "append", "list", entry)

	file := backUp(t, released, "--no-incremental")
	content := readFile(t, filepath.Dir(file), filepath.Base(file))
	if !strings.HasPrefix(content, "HEARTH-ARCHIVE\x04\n") || len(content) > len(entry)/4 {
		t.Fatalf("got %d bytes that start with %.16q, want a compressed backup", len(content), content)
	}

	current.run(t, "restore", file, "--dry-run")
	current.run(t, "restore", file)
	current.run(t, "verify")

	current.serve(t)
	const entries = "/v1/streams/list/entries"
	if current.get(t, entries) != released.get(t, entries) {
		t.Errorf("GET %s differs from the release", entries)
	}
}
