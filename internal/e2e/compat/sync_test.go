package compat

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// join starts syncing dir with the stream "notes". Later runs need no flags.
func (p *program) join(t *testing.T, dir string, flags ...string) {
	t.Helper()
	args := []string{"sync", dir, "--once", "--stream", "notes", "--passphrase-file", secretFile(t, passphrase)}
	p.run(t, append(args, flags...)...)
}

const passphrase = "four or more random words"

// secretFile returns the path of a new file with a secret.
func secretFile(t *testing.T, secret string) string {
	t.Helper()
	dir := t.TempDir()
	writeFile(t, dir, "secret", secret)
	return filepath.Join(dir, "secret")
}

// wantJoin checks the files that a new computer gets from the running relay p.
func (p *program) wantJoin(t *testing.T, want map[string]string) {
	t.Helper()
	dir := t.TempDir()
	p.on(t.TempDir()).join(t, dir, "--relay", p.url)
	wantTree(t, dir, want)
}

// readTree returns the content of each synced file in dir by its relative path.
func readTree(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	check(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !strings.HasPrefix(name, ".hearth-sync") {
			files[name] = readFile(t, dir, name)
		}
		return err
	}))
	return files
}

func writeTree(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, content := range files {
		writeFile(t, dir, name, content)
	}
}

func wantTree(t *testing.T, dir string, want map[string]string) {
	t.Helper()
	if diff := cmp.Diff(want, readTree(t, dir)); diff != "" {
		t.Fatalf("files in %s (-want +got):\n%.2000s", dir, diff)
	}
}

const photoSize = 600 << 10

// photo returns random content that spans several chunks.
func photo() string {
	data := make([]byte, photoSize)
	rand.Read(data)
	return string(data)
}

// The current program continues a folder with the release's key, index, history and queue.
// The folder has the release's newest format. The relay has its own data folder, because in
// format 2 its owner may exceed the quota.
func TestReleasedFolder(t *testing.T) {
	t.Parallel()
	released, current := programsAfterFirstRelease(t)
	current.data = released.data
	relay := released.on(t.TempDir())
	dir := t.TempDir()
	todo := filepath.Join(dir, "todo.md")
	image := photo()

	stop := relay.serve(t)
	writeFile(t, dir, "todo.md", "first")
	writeFile(t, dir, "old.md", "deleted")
	writeFile(t, dir, "photos/Küche.jpg", image)
	released.join(t, dir, "--relay", relay.url)
	writeFile(t, dir, "todo.md", "second")
	check(t, os.Remove(filepath.Join(dir, "old.md")))
	released.run(t, "sync", dir, "--once")
	stop()

	// A full quota leaves one change in the queue. The release never sees the next one.
	writeFile(t, relay.data, "settings.json", `{"quotas": {"default": "1 kB"}}`)
	stop = relay.serve(t)
	writeFile(t, dir, "todo.md", "queued")
	if err := released.command(t, "sync", dir, "--once", "--relay", relay.url).Run(); err == nil {
		t.Fatal("the release synced despite the quota")
	}
	stop()
	writeFile(t, dir, "new.md", "not scanned")
	writeFile(t, relay.data, "settings.json", "{}")

	histories := map[string]string{}
	for _, path := range []string{dir, todo} {
		histories[path] = released.run(t, "history", path, "--json")
	}
	for path, want := range histories {
		compareJSON(t, "history "+path, want, current.run(t, "history", path, "--json"))
	}

	relay = current.on(relay.data)
	relay.serve(t)
	current.run(t, "sync", dir, "--once", "--relay", relay.url)
	want := map[string]string{"todo.md": "queued", "new.md": "not scanned", "photos/Küche.jpg": image}
	wantTree(t, dir, want)
	current.await(t, `"version"`, 3, "history", todo, "--json")
	relay.wantJoin(t, want)

	current.run(t, "history", todo, "--restore", "1")
	current.run(t, "history", filepath.Join(dir, "old.md"), "--restore", "1")
	want["todo.md"] = "first"
	want["old.md"] = "deleted"
	wantTree(t, dir, want)
}

// A foreign entry ends a folder of the release, which keeps a change in its queue.
func TestFolderEndedByForeignEntry(t *testing.T) {
	t.Parallel()
	released, current := programsOfSecondRelease(t)
	current.data = released.data
	dir := t.TempDir()

	stop := released.serve(t)
	writeFile(t, dir, "todo.md", "first")
	released.join(t, dir)
	stop()

	writeFile(t, released.data, "settings.json", `{"quotas": {"default": "1 B"}}`)
	stop = released.serve(t)
	writeFile(t, dir, "todo.md", "queued")
	if err := released.command(t, "sync", dir, "--once").Run(); err == nil {
		t.Fatal("the release synced despite the quota")
	}
	stop()

	writeFile(t, released.data, "settings.json", "{}")
	stop = released.serve(t)
	released.request(t, "POST", "/v1/streams/notes/entries", "\xa2\x00\x01\x01\x81\x45hello")
	if err := released.command(t, "sync", dir, "--once").Run(); err == nil {
		t.Fatal("the release synced despite the foreign entry")
	}
	stop()

	current.serve(t)
	current.run(t, "sync", dir, "--once")
	current.wantJoin(t, map[string]string{"todo.md": "queued"})

	current.run(t, "history", filepath.Join(dir, "todo.md"), "--restore", "1")
	wantTree(t, dir, map[string]string{"todo.md": "first"})
}

// The two programs share a folder. The first one runs the relay and creates the stream.
func TestSharedFolder(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, a, b *program) {
		dirA, dirB := t.TempDir(), t.TempDir()
		exchange := func() {
			t.Helper()
			a.run(t, "sync", dirA, "--once")
			b.run(t, "sync", dirB, "--once")
			a.run(t, "sync", dirA, "--once")
		}
		image := photo()

		a.serve(t)
		writeFile(t, dirA, "todo.md", "from a")
		writeFile(t, dirA, "old.md", "deleted")
		writeFile(t, dirA, "photo.jpg", image)
		a.join(t, dirA)
		b.join(t, dirB, "--relay", a.url)
		wantTree(t, dirB, map[string]string{"todo.md": "from a", "old.md": "deleted", "photo.jpg": image})

		writeFile(t, dirA, "photo.jpg", image+"edited")
		writeFile(t, dirB, "todo.md", "from b")
		writeFile(t, dirB, "Küche/list.md", "new")
		check(t, os.Remove(filepath.Join(dirB, "old.md")))
		exchange()
		want := map[string]string{"todo.md": "from b", "Küche/list.md": "new", "photo.jpg": image + "edited"}
		wantTree(t, dirA, want)
		wantTree(t, dirB, want)

		writeFile(t, dirA, "todo.md", "sent first")
		writeFile(t, dirB, "todo.md", "sent second")
		exchange()
		copies, err := fs.Glob(os.DirFS(dirA), "todo (conflict*")
		if err != nil || len(copies) != 1 {
			t.Fatalf("got conflict copies %q (%v), want one", copies, err)
		}
		want["todo.md"] = "sent first"
		want[copies[0]] = "sent second"
		wantTree(t, dirA, want)
		wantTree(t, dirB, want)

		released, current := a.run(t, "history", dirA, "--json"), b.run(t, "history", dirB, "--json")
		if a.build == os.Getenv("HEARTH_CURRENT") {
			released, current = current, released
		}
		compareJSON(t, "history", released, current)
	})
}

// After the upgrade, a computer follows a move that the release has made, and keeps its edit.
func TestReleasedMove(t *testing.T) {
	t.Parallel()
	released, current := programsWithBlobs(t)
	current.data = released.data
	laptop := released.on(t.TempDir())
	dir, laptopDir := t.TempDir(), t.TempDir()
	want := map[string]string{"photo.jpg": photo(), "todo.md": "from the laptop"}
	next := secretFile(t, "a new passphrase of several words")

	stop := released.serve(t)
	writeFile(t, dir, "photo.jpg", want["photo.jpg"])
	if released.isAfterTwelfthRelease() {
		released.join(t, dir)
	} else {
		released.join(t, dir, "--format", "1")
	}
	laptop.join(t, laptopDir, "--relay", released.url)
	released.run(t, "sync", dir, "--once", "--move-to", "moved", "--passphrase-file", next)
	stop()

	current.serve(t)
	writeFile(t, laptopDir, "todo.md", want["todo.md"])
	current.on(laptop.data).run(t, "sync", laptopDir, "--once", "--relay", current.url, "--passphrase-file", next)
	current.run(t, "sync", dir, "--once")
	wantTree(t, dir, want)
	wantTree(t, laptopDir, want)
}

// The current program moves a folder in format 1, which it cannot create.
func TestMoveOfReleasedFormat1(t *testing.T) {
	t.Parallel()
	released, current := programsOfTwelfthRelease(t)
	current.data = released.data
	dir := t.TempDir()
	want := map[string]string{"photo.jpg": photo()}

	stop := released.serve(t)
	writeTree(t, dir, want)
	released.join(t, dir, "--format", "1")
	stop()

	current.serve(t)
	next := secretFile(t, "a new passphrase of several words")
	current.run(t, "sync", dir, "--once", "--move-to", "moved", "--passphrase-file", next)

	otherDir := t.TempDir()
	current.on(t.TempDir()).join(t, otherDir, "--relay", current.url, "--stream", "moved", "--passphrase-file", next)
	wantTree(t, otherDir, want)
}

// A folder keeps the time at which the release found its relay wiped, until the next wipe.
func TestReleasedResetTime(t *testing.T) {
	t.Parallel()
	released, current := programsAfterTenthRelease(t)
	current.data = released.data
	dir := t.TempDir()
	files := map[string]string{"todo.md": "first"}

	readResetTime := func() time.Time {
		t.Helper()
		names, err := fs.Glob(os.DirFS(current.data), "*/*/reset.json")
		if err != nil || len(names) != 1 {
			t.Fatalf("got files %q (%v), want one reset.json", names, err)
		}

		var milliseconds int64
		check(t, json.Unmarshal([]byte(readFile(t, current.data, names[0])), &milliseconds))
		return time.UnixMilli(milliseconds)
	}

	wipe := func(relay *program) {
		t.Helper()
		relay.run(t, "erase", "notes", "--yes")
		relay.run(t, "erase", "notes", "--release")
	}

	relay := released.on(t.TempDir())
	stop := relay.serve(t)
	writeTree(t, dir, files)
	released.join(t, dir, "--relay", relay.url)
	stop()

	wipe(relay)
	stop = relay.serve(t)
	released.run(t, "sync", dir, "--once", "--relay", relay.url)
	stop()
	stored := readResetTime()

	relay = current.on(relay.data)
	stop = relay.serve(t)
	files["todo.md"] = "second"
	writeTree(t, dir, files)
	current.run(t, "sync", dir, "--once", "--relay", relay.url)
	relay.wantJoin(t, files)
	if got := readResetTime(); !got.Equal(stored) {
		t.Errorf("got the time %v, want the release's %v", got, stored)
	}
	stop()

	// The check above holds only if the current program uses this file, with the same unit.
	wipe(relay)
	relay.serve(t)
	current.run(t, "sync", dir, "--once", "--relay", relay.url)
	relay.wantJoin(t, files)
	if got := readResetTime(); !got.After(stored) || got.After(time.Now()) {
		t.Errorf("got the time %v after another wipe, want one between %v and now", got, stored)
	}
}

// One program moves a shared folder to a new stream, and the other follows with its edit.
func TestMoveAcrossVersions(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, a, b *program) {
		dirA, dirB := t.TempDir(), t.TempDir()
		image := photo()

		a.serve(t)
		writeFile(t, dirA, "photo.jpg", image)
		a.join(t, dirA)
		b.join(t, dirB, "--relay", a.url)

		next := secretFile(t, "a new passphrase of several words")
		a.run(t, "sync", dirA, "--once", "--move-to", "moved", "--passphrase-file", next)
		writeFile(t, dirB, "todo.md", "from b")
		b.run(t, "sync", dirB, "--once", "--passphrase-file", next)
		a.run(t, "sync", dirA, "--once")

		want := map[string]string{"photo.jpg": image, "todo.md": "from b"}
		wantTree(t, dirA, want)
		wantTree(t, dirB, want)
	})
}

// The window's list of folders keeps its meaning. Only the window writes the list, so the test
// shows first that the release reads it that way.
func TestReleasedFolderList(t *testing.T) {
	t.Parallel()
	released, current := programsWithBlobs(t)
	current.data = released.data
	active, paused := t.TempDir(), t.TempDir()

	stop := released.serve(t)
	released.join(t, active)
	released.join(t, paused, "--stream", "paused")
	stop()
	const list = `[{"dir": %q, "stream": "notes"}, {"dir": %q, "stream": "paused", "paused": true}]`
	writeFile(t, released.data, "folders.json", fmt.Sprintf(list, active, paused))

	for i, p := range []*program{released, current} {
		name := fmt.Sprintf("new-%d.md", i)
		writeFile(t, active, name, "sent")
		writeFile(t, paused, name, "not sent")

		stop := p.serve(t)
		p.run(t, "sync", "--all", "--once")
		p.await(t, name, 1, "history", active, "--json")
		p.await(t, name, 0, "history", paused, "--json")
		stop()
	}
}

// A directory that the release left off stays off and on the relay, until it is brought back.
func TestReleasedLeftOffDirectory(t *testing.T) {
	t.Parallel()
	released, current := programsAfterThirdRelease(t)
	current.data = released.data
	dir, otherDir := t.TempDir(), t.TempDir()
	all := map[string]string{"todo.md": "kept", "Videos/Küche.mp4": photo(), "Videos/2023/list.md": "nested"}

	stop := released.serve(t)
	writeTree(t, dir, all)
	released.join(t, dir)
	released.run(t, "sync", dir, "--once", "--leave-off", "Videos", "--yes")
	here := map[string]string{"todo.md": "kept", localRules: readFile(t, dir, localRules)} // the rules record the directory
	wantTree(t, dir, here)
	stop()

	current.serve(t)
	current.run(t, "sync", dir, "--once")
	wantTree(t, dir, here)

	other := current.on(t.TempDir())
	other.join(t, otherDir, "--relay", current.url)
	wantTree(t, otherDir, all)

	all["Videos/new.mp4"] = "from another computer"
	writeFile(t, otherDir, "Videos/new.mp4", all["Videos/new.mp4"])
	other.run(t, "sync", otherDir, "--once")
	current.run(t, "sync", dir, "--once")
	wantTree(t, dir, here)

	current.run(t, "sync", dir, "--once", "--bring-back", "Videos")
	all[localRules] = readFile(t, dir, localRules)
	wantTree(t, dir, all)
}
