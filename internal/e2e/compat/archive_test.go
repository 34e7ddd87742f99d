package compat

import (
	"path/filepath"
	"strings"
	"testing"
)

// The newest release restores the current program's backups, also a full backup with blobs.
func TestReleaseReadsCurrentBackups(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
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
		restored := released.on(t.TempDir())
		restored.run(t, "restore", backUp(flag))
		restored.await(t, `"name": "house"`, 1, "streams", "--json")
	}

	dir := t.TempDir()
	writeFile(t, dir, "photo.jpg", photo())
	stop = current.serve(t)
	current.run(t, "sync", dir, "--once", "--passphrase-file", secretFile(t, "maple otter lantern brick"))
	stop()
	released.run(t, "restore", backUp("--no-incremental"))
}

// The newest release restores a backup with a state rule and its run.
func TestReleaseRestoresStateRule(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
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

	file := backUp(t, current)
	for _, p := range []*program{released, current.on(t.TempDir())} {
		p.run(t, "restore", file)
		p.run(t, "verify")
		p.serve(t)
		p.await(t, `"active": false`, 1, "runs", "list", "--stream", "house", "--json")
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
