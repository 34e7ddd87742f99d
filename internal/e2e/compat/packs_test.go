package compat

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/google/go-cmp/cmp"

	"hearth/internal/bucket/buckettest"
)

// mixedFolder is a backup folder to which both programs write, for one relay with events and a synced folder.
type mixedFolder struct {
	dir    string
	synced string
	made   []madeBackup // oldest first
}

// madeBackup is a backup, and what the relay held at its time.
type madeBackup struct {
	name    string
	version byte // of the archive
	events  [sha256.Size]byte
	photo   string
}

// backUp starts p, adds events of about this many megabytes, replaces the photo, and makes a backup.
func (f *mixedFolder) backUp(t *testing.T, p *program, megabytes int, flags ...string) madeBackup {
	t.Helper()
	stop := p.serve(t)
	defer stop()

	p.publishMegabytes(t, megabytes, len(f.made))
	b := madeBackup{events: p.eventsHash(t), photo: photo()}
	writeFile(t, f.synced, "photo.jpg", b.photo)
	if len(f.made) == 0 {
		p.join(t, f.synced)
	}
	p.run(t, "sync", f.synced, "--once")
	p.run(t, "cleanup", f.synced, "--keep", "0", "--yes")

	var result struct{ Made struct{ Name string } }
	output := p.run(t, append([]string{"backup", f.dir, "--json"}, flags...)...)
	check(t, json.Unmarshal([]byte(output), &result))

	b.name = result.Made.Name
	b.version = readFile(t, f.dir, b.name)[len("HEARTH-ARCHIVE")]
	f.made = append(f.made, b)
	return b
}

// goBack makes the release join the synced folder again, because it cannot read a newer index.
func (f *mixedFolder) goBack(t *testing.T, released *program) {
	t.Helper()
	stop := released.serve(t)
	defer stop()

	released.run(t, "sync", f.synced, "--forget", "--yes")
	released.join(t, f.synced)
}

// publishMegabytes publishes at least one event to the stream "house". Each event has the number of its backup.
func (p *program) publishMegabytes(t *testing.T, megabytes, backup int) {
	t.Helper()
	var events strings.Builder
	for i := range 1 + 100*megabytes {
		fmt.Fprintf(&events, `{"type":"noted","backup":%d,"text":"%010000d"}`, backup, i)
	}
	publish := p.command(t, "publish", "house", "-")
	publish.Stdin = strings.NewReader(events.String())
	check(t, publish.Run())
}

func (p *program) eventsHash(t *testing.T) [sha256.Size]byte {
	t.Helper()
	return sha256.Sum256([]byte(p.run(t, "follow", "house", "--once")))
}

// wantKept checks that the folder has only the newest backups, in these versions, and that p restores
// each. backup-blobs must hold exactly the files that they list.
func (f *mixedFolder) wantKept(t *testing.T, p *program, versions ...byte) {
	t.Helper()
	var names, listed []string
	for i, b := range f.made[len(f.made)-len(versions):] {
		if b.version != versions[i] {
			t.Fatalf("%s has version %d, want %d", b.name, b.version, versions[i])
		}
		f.wantRestore(t, p, b)
		names = append(names, b.name)
		listed = append(listed, f.listed(t, b, "")...)
	}

	slices.Sort(names)
	if got := backupNames(folderSizes(t, f.dir)); !slices.Equal(got, names) {
		t.Fatalf("got backups %q, want %q", got, names)
	}

	slices.Sort(listed)
	stored := slices.Sorted(maps.Keys(folderSizes(t, filepath.Join(f.dir, "backup-blobs"))))
	stored = slices.DeleteFunc(stored, func(name string) bool { return !strings.Contains(name, "/") })
	if diff := cmp.Diff(slices.Compact(listed), stored); diff != "" {
		t.Fatalf("backup-blobs (-listed +stored):\n%s", diff)
	}
}

func (f *mixedFolder) wantRestore(t *testing.T, p *program, b madeBackup) {
	t.Helper()
	restored := p.on(t.TempDir())
	restored.run(t, "restore", filepath.Join(f.dir, b.name))

	stop := restored.serve(t)
	defer stop()
	if restored.eventsHash(t) != b.events {
		t.Errorf("%s restores other events", b.name)
	}
	restored.wantJoin(t, map[string]string{"photo.jpg": b.photo})
}

// listed returns the lines of the blob list of b that start with prefix.
func (f *mixedFolder) listed(t *testing.T, b madeBackup, prefix string) (names []string) {
	t.Helper()
	for line := range strings.Lines(readFile(t, f.dir, b.name+".blobs")) {
		if strings.HasPrefix(line, prefix) && line[0] != '#' {
			names = append(names, strings.TrimSpace(line))
		}
	}
	return names
}

// eventsDir returns the directory in backup-blobs that holds the packs of the events.
func (p *program) eventsDir(t *testing.T) string {
	t.Helper()
	stop := p.serve(t)
	defer stop()

	identity := field(t, p.get(t, "/admin/stream?space=default&name=house"), "identity")
	sum := sha256.Sum256([]byte("default/house/" + identity))
	return fmt.Sprintf("%x", sum[:16])
}

// Every earlier backup restores, also from a folder that mixes old and new backups. The release
// cannot read a backup with packs, but does it no harm.
func TestPacksBesideReleasedBackups(t *testing.T) {
	t.Parallel()
	released, current := programsOfTwelfthRelease(t)
	current.data = released.data
	f := &mixedFolder{dir: t.TempDir(), synced: t.TempDir()}
	writeFile(t, released.data, "settings.json", settings)
	awaitRoomInMonth()

	// The release has made the month's first backup, so the current program uses packs at once.
	f.backUp(t, released, 11, "--incremental", "--keep", "3")
	f.backUp(t, released, 0)
	first := f.backUp(t, current, 0)
	f.wantKept(t, current, 4, 4, 5)

	second := f.backUp(t, current, 4)
	f.wantKept(t, current, 4, 5, 5)

	eventsDir := current.eventsDir(t)
	shared := f.listed(t, first, eventsDir)
	copies := f.listed(t, second, eventsDir)
	if len(shared) != 2*2 || len(copies) != 2*3 || !slices.Equal(copies[:len(shared)], shared) {
		t.Fatalf("got copies %q and then %q, want those of two packs and then of one more", shared, copies)
	}

	data := readTree(t, released.data)
	backups := readTree(t, f.dir)
	for _, path := range []string{filepath.Join(f.dir, second.name), f.dir} {
		released.wantFailure(t, []string{"written by a newer version", "update Hearth"}, "restore", path)
	}

	// The release takes the backup for damaged, and notes that for its next backup.
	dataAfter := readTree(t, released.data)
	delete(dataAfter, "backup-damage.json")
	if !maps.Equal(dataAfter, data) || !maps.Equal(readTree(t, f.dir), backups) {
		t.Error("the refused restore has changed files")
	}

	// The release prunes its own last backup, and then the first with packs.
	f.goBack(t, released)
	f.backUp(t, released, 0)
	f.backUp(t, released, 0)
	f.wantKept(t, current, 5, 4, 4)

	// In a new folder, the current program makes the month's first backup, which the release can read.
	f.dir = t.TempDir()
	selfContained := f.backUp(t, current, 0, "--incremental")
	f.backUp(t, current, 0)
	f.wantKept(t, current, 4, 5)

	check(t, os.RemoveAll(filepath.Join(f.dir, "backup-blobs", eventsDir)))
	f.wantRestore(t, released, selfContained)
}

// The current program restores the release's backups with packs, continues with those packs, and prunes the backups.
func TestReleasedPacks(t *testing.T) {
	t.Parallel()
	released, current := programsAfterTwelfthRelease(t)
	current.data = released.data
	f := &mixedFolder{dir: t.TempDir(), synced: t.TempDir()}
	writeFile(t, released.data, "settings.json", settings)
	awaitRoomInMonth()

	f.backUp(t, released, 11, "--incremental", "--keep", "2")
	first := f.backUp(t, released, 0)
	f.wantKept(t, current, 4, 5)

	second := f.backUp(t, current, 4)
	f.wantKept(t, current, 5, 5)

	eventsDir := current.eventsDir(t)
	shared := f.listed(t, first, eventsDir)
	copies := f.listed(t, second, eventsDir)
	if len(shared) != 2*2 || len(copies) != 2*3 || !slices.Equal(copies[:len(shared)], shared) {
		t.Fatalf("got copies %q and then %q, want those of two packs and then of one more", shared, copies)
	}

	// Each copy of the release's packs can replace the other copy.
	for _, name := range shared {
		path := filepath.Join(f.dir, "backup-blobs", name)
		aside := filepath.Join(t.TempDir(), "copy")
		check(t, os.Rename(path, aside))
		f.wantRestore(t, current, first)
		check(t, os.Rename(aside, path))
	}

	f.backUp(t, current, 0)
	f.wantKept(t, current, 5, 5)
}

// The current program restores an encrypted backup with packs from the release's bucket.
func TestReleasedPacksInBucket(t *testing.T) {
	t.Parallel()
	released, current := programsAfterTwelfthRelease(t)
	released.env = bucketKey
	current.env = bucketKey
	s := buckettest.Start(t)
	bucket := s.Config("backups").URL
	key, err := age.GenerateX25519Identity()
	check(t, err)
	writeFile(t, released.data, "settings.json", settings)
	awaitRoomInMonth()

	stop := released.serve(t)
	released.publishMegabytes(t, 5, 0)
	released.run(t, "backup", bucket, "--endpoint", s.URL, "--every", "24h", "--incremental", "--recipient", key.Recipient().String())
	released.publishMegabytes(t, 0, 1)
	var result struct {
		Made struct {
			PackBytes int `json:"pack_bytes"`
		}
	}
	output := released.run(t, "backup", bucket, "--json")
	check(t, json.Unmarshal([]byte(output), &result))
	if result.Made.PackBytes == 0 {
		t.Fatalf("got %s, want a backup with packs", output)
	}
	want := released.eventsHash(t)
	stop()

	current.run(t, "restore", bucket, "--endpoint", s.URL, "--identity", secretFile(t, key.String()))
	current.serve(t)
	if current.eventsHash(t) != want {
		t.Error("the backup restores other events")
	}
}

// awaitRoomInMonth waits for the next month if it is near, because its first backup has no packs.
func awaitRoomInMonth() {
	const testTime = 3 * time.Minute
	for time.Now().UTC().Month() != time.Now().UTC().Add(testTime).Month() {
		time.Sleep(time.Second)
	}
}
