package compat

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"

	"hearth/internal/bucket/buckettest"
)

// destination is a backup folder or a bucket.
type destination struct {
	address string
	flags   []string // that complete the address
	list    func() sizes
}

// backupNames returns the sorted names of the backups among files.
func backupNames(files sizes) (names []string) {
	for name := range files {
		if strings.HasSuffix(name, ".backup") || strings.HasSuffix(name, ".backup.age") {
			names = append(names, path.Base(name))
		}
	}
	slices.Sort(names)
	return names
}

func TestReleasedIncrementalBackups(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	testReleasedBackups(t, destination{address: dir, list: func() sizes { return folderSizes(t, dir) }})
}

func TestReleasedOffsiteBackups(t *testing.T) {
	t.Parallel()
	s := buckettest.Start(t)
	testReleasedBackups(t, destination{
		address: s.Config("backups").URL,
		flags:   []string{"--endpoint", s.URL},
		list:    func() sizes { return bucketSizes(s, "backups/") },
	})
}

// testReleasedBackups upgrades a relay that has two backups. They can still be restored, and
// new backups replace them and their blobs, with the saved settings and without a takeover.
func testReleasedBackups(t *testing.T, d destination) {
	released, current := programsWithBlobs(t)
	released.env = bucketKey
	current.data = released.data
	key, err := age.GenerateX25519Identity()
	check(t, err)
	recoveryFile := secretFile(t, key.String())

	// Each backup has another photo, and the relay has only the last one.
	dir := t.TempDir()
	var names, photos []string
	backUp := func(p *program, flags ...string) (output string) {
		t.Helper()
		image := photo()
		writeFile(t, dir, "photo.jpg", image)
		p.run(t, "sync", dir, "--once")
		p.run(t, "cleanup", dir, "--keep", "0", "--yes")

		before := backupNames(d.list())
		output = p.run(t, slices.Concat([]string{"backup", d.address, "--json"}, flags)...)
		added := slices.DeleteFunc(backupNames(d.list()), func(name string) bool { return slices.Contains(before, name) })
		if len(added) != 1 {
			t.Fatalf("got new backups %q, want one", added)
		}

		names = append(names, added[0])
		photos = append(photos, image)
		return output
	}

	wantLast := func(n int) {
		t.Helper()
		want := slices.Sorted(slices.Values(names[len(names)-n:]))
		if got := backupNames(d.list()); !slices.Equal(got, want) {
			t.Fatalf("got backups %q, want %q", got, want)
		}
		wantPhotos(t, d.list(), n)
	}

	wantRestore := func(i int) {
		t.Helper()
		restored := current.on(t.TempDir())
		restored.env = bucketKey
		command := slices.Concat([]string{"restore", d.address + "/" + names[i], "--identity", recoveryFile}, d.flags)

		files := t.TempDir()
		restored.run(t, slices.Concat(command, []string{"--dry-run"})...)
		restored.run(t, slices.Concat(command, []string{"--to", files, "--passphrase-file", secretFile(t, passphrase)})...)
		wantTree(t, files, map[string]string{"notes/photo.jpg": photos[i]})

		restored.run(t, command...)

		stop := restored.serve(t)
		defer stop()
		restored.wantJoin(t, map[string]string{"photo.jpg": photos[i]})
	}

	stop := released.serve(t)
	released.join(t, dir)
	backUp(released, append(d.flags, "--every", "24h", "--keep", "2", "--incremental", "--recipient", key.Recipient().String())...)
	releasedOutput := backUp(released)
	stop()
	wantLast(2)
	wantRestore(0)

	current.serve(t)
	currentOutput := backUp(current)
	if released.isNewestRelease() {
		wantMembers(t, "backup --json", releasedOutput, currentOutput)
	}
	wantLast(3) // the release's backups count as scheduled
	wantRestore(1)

	// The third release's backup records no key, so it is listed for as long as it exists.
	listsUnknownKey := func() bool { return strings.Contains(current.run(t, "recovery"), "unknown key") }
	if got, want := listsUnknownKey(), !released.isAfterThirdRelease(); got != want {
		t.Errorf("hearth recovery lists a backup with an unknown key: got %t, want %t", got, want)
	}

	current.run(t, "backup", d.address, "--every", "0") // so that backups by hand replace them
	backUp(current)
	backUp(current)
	wantLast(2)
	if listsUnknownKey() {
		t.Error("hearth recovery lists a deleted backup")
	}
	wantRestore(3)
}

// The current program continues the release's list of backups, which all count as scheduled.
func TestReleasedBackupList(t *testing.T) {
	t.Parallel()
	released, current := programsAfterFifthRelease(t)
	current.data = released.data
	dir := t.TempDir()

	for i, p := range []*program{released, released, current} {
		stop := p.serve(t)
		p.run(t, "append", "list", "milk")
		p.run(t, "backup", dir, "--every", "24h", "--keep", "2")
		stop()

		names := backupNames(folderSizes(t, dir))
		if len(names) != i+1 {
			t.Fatalf("backup %d left %q, want both of the release's backups beside one by hand", i+1, names)
		}

		restored := current.on(t.TempDir())
		restored.await(t, ".backup", len(names), "restore", dir, "--list")
		restored.run(t, "restore", dir)
		restored.await(t, fmt.Sprintf(`"head": %d,`, i+1), 1, "streams", "list", "--json")
	}
}

// A relay that the release has restored from another data folder stays on hold until its takeover.
func TestReleasedHold(t *testing.T) {
	t.Parallel()
	released, current := programsAfterTwelfthRelease(t)
	device, _ := forgetfulDevice(t)

	// The status shows a hold only if a rule can call a device.
	stop := released.serve(t)
	released.run(t, "allowlist", "add", device.Listener.Addr().String())
	released.applyRule(t, fmt.Sprintf(`name: pump
streams: [house]
when: {filter: {kind: on, types: [tick]}}
then: {action: webhook, params: {url: %q}}`, device.URL))
	stop()
	released.on(current.data).run(t, "restore", backUp(t, released))

	current.serve(t)
	current.await(t, `"code": "on_hold"`, 2, "status", "--json") // as a warning and as a problem
	current.run(t, "takeover")
	current.await(t, `"code": "on_hold"`, 0, "status", "--json")
}

// Backups on the data's disk stay accepted.
func TestReleasedAcceptedDisk(t *testing.T) {
	t.Parallel()
	released, current := programsAfterTwelfthRelease(t)
	current.data = released.data

	stop := released.serve(t)
	released.run(t, "append", "list", "milk")
	released.run(t, "backup", t.TempDir(), "--every", "24h", "--accept-same-disk")
	released.await(t, `"accepted": true`, 1, "status", "--json")
	stop()

	current.serve(t)
	current.await(t, `"accepted": true`, 1, "status", "--json")
}
