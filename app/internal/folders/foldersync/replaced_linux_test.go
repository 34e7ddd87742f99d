package foldersync

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/mounttest"
	"hearth/internal/testutil/needtest"
)

// shell runs a script with c's folder as $1, and a scratch directory as $2.
func (c *machine) shell(script string) {
	c.t.Helper()
	time.Sleep(20 * time.Millisecond) // the kernel's timestamps are coarse
	if out, err := exec.Command("sh", "-ec", script, "sh", c.o.Dir, c.t.TempDir()).CombinedOutput(); err != nil {
		c.t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

// wantOfflineChangesSynced deletes and renames files on b while it is off, and calls meanwhile.
func wantOfflineChangesSynced(a, b *machine, meanwhile func()) {
	b.t.Helper()
	b.close()
	b.shell(`cd "$1"; rm deleted; mv old new`)
	meanwhile()
	b.reopen()
	syncAll(b, a)
	wantFiles(files{"new/video": "1"}, a, b)
}

func TestNothingDeletedReturns(t *testing.T) {
	t.Parallel()
	for name, script := range map[string]string{
		"chmod":            `chmod -R g+w "$1"`,
		"chown":            `chown -R "$(id -u)" "$1"`,
		"hard links":       `cp -al "$1" "$2"`,
		"touch":            `find "$1" -exec touch {} +`,
		"there and back":   `mv "$1" "$2/away"; chmod -R g+w "$2"; mv "$2/away" "$1"`,
		"copied back into": `cp -a "$1/." "$2"; cp -a --remove-destination "$2/." "$1"`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, a, b := pair(t, files{"deleted": "0", "old/video": "1"})
			wantOfflineChangesSynced(a, b, func() { b.shell(script) })
		})
	}
}

func TestNothingDeletedReturnsAfterMove(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"deleted": "0", "old/video": "1"})
	moveBoth(a, b)
	wantOfflineChangesSynced(a, b, func() {})
}

func moveBoth(a, b *machine) {
	for _, c := range []*machine{a, b} {
		check(c.t, c.Move(c.t.Context(), "notes-2", "new passphrase"))
		c.o.Stream = c.Stream()
		c.o.Key = c.Key()
	}
}

func TestNothingDeletedReturnsAfterRemount(t *testing.T) {
	for name, mount := range map[string]func(*testing.T) (string, func()){"exFAT": mounttest.ExFAT, "ext4": mounttest.Ext4} {
		t.Run(name, func(t *testing.T) {
			disk, remount := mount(t)
			_, a, b := pair(t, files{"deleted": "0", "old/video": "1"})
			check(t, os.Mkdir(filepath.Join(disk, "folder"), 0o755))
			b.openAt(filepath.Join(disk, "folder"))
			syncAll(b)
			moveBoth(a, b)

			wantOfflineChangesSynced(a, b, func() {
				remount()
				check(t, os.Mkdir(filepath.Join(disk, "other"), 0o755))             // on FAT, it takes the folder's inode
				date := map[string]string{"exFAT": "yesterday", "ext4": "tomorrow"} // on ext4, an older marker shows a restore
				b.shell(`touch -d ` + date[name] + ` "$1/.hearth-sync"`)
			})
		})
	}
}

func TestChmodAndRenameIsNoCopy(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"deleted": "0", "old/video": "1"})
	needBirthTime(b)
	wantOfflineChangesSynced(a, b, func() {
		b.shell(`chmod -R g+w "$1"; mv "$1" "$1-2"`)
		b.o.Dir += "-2"
	})
}

func needBirthTime(c *machine) {
	needtest.Disk(c.t) // a new directory can get the inode of a deleted one
	if c.fingerprint.born == 0 {
		needtest.Missing(c.t, "needs a file system with birth times")
	}
}

const restoreWithoutVideos = `tar -C "$1" -cf "$2/tar" --exclude='*.mp4' .; rm -r "$1"; mkdir "$1"; tar -C "$1" -xf "$2/tar"`

func TestIncompleteRestoreDeletesNothing(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		all := files{"note": "0", "d/1.mp4": "1", "d/2.mp4": "2"}
		a, b := w.pair(all)
		needBirthTime(b)
		var notices []string
		b.o.OnCopy = func(notice string) { notices = append(notices, notice) }

		b.close()
		b.shell(restoreWithoutVideos)
		b.reopen()
		b.reopen()
		syncAll(b, a)
		wantFiles(all, a, b)
		if len(notices) != 1 || !strings.Contains(notices[0], "2 missing or different files") {
			t.Errorf("notices: %q", notices)
		}

		b.apply(files{"d": gone})
		b.reopen()
		syncAll(b, a)
		wantFiles(files{"note": "0"}, a, b)
	})
}

func TestReplacedAtEachStep(t *testing.T) {
	t.Parallel()
	all := files{"note": "0", "d/1.mp4": "1"}
	_, a, b := pair(t, all)
	needBirthTime(b)
	for n, reached := 1, true; reached; n++ {
		name := fmt.Sprint(n, ".mp4")
		all[name] = name
		a.apply(files{name: name})
		syncAll(a)

		reached = b.syncWith(n, func() { b.shell(restoreWithoutVideos) })
		syncAll(b, a)
		wantFiles(all, a, b)
	}
}

func TestOlderCopyRevertsNothing(t *testing.T) {
	t.Parallel()
	long := randomText(1500)
	_, a, b := pair(t, files{"note": "old", "kind/f": "0", "cut": long, "edited": "1"})
	needBirthTime(b)
	b.shell(`cp -r "$1" "$1-old"`)
	a.apply(files{"note": "new", "kind/f": gone})
	a.shell(`rmdir "$1/kind"; printf file >"$1/kind"`)
	syncAll(a, b)

	b.shell(`rm -r "$1" "$1-old/kind/f"; cp -r "$1-old" "$1"; truncate -s 512 "$1/cut"`)
	b.apply(files{"edited": "by b"})
	syncAll(b, a)
	wantFiles(files{"note": "new", "note(b)": "old", "kind": "file", "cut": long, "cut(b)": long[:512], "edited": "1", "edited(b)": "by b"}, a, b)
}

func TestUnknownFingerprintIsOnlyRecorded(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"deleted": "0", "old/video": "1"})
	state := b.stateDir
	dir := readRemembered(state).Dir // without symbolic links
	wantOfflineChangesSynced(a, b, func() {
		check(t, os.WriteFile(filepath.Join(state, pathsFile), []byte("1\x00"+dir+"\x00/former"), 0o600))
	})

	current, err := readFingerprint(b.o.Dir)
	check(t, err)
	if r := readRemembered(state); r.fingerprint != current || !slices.Equal(r.former, []string{"/former"}) {
		t.Errorf("got %+v, want %+v", r, current)
	}
}

func TestCopyWithHardLinks(t *testing.T) {
	disk, _ := mounttest.Ext4(t) // an overlay has no stable inodes
	_, a, b := pair(t, files{"old": "0"})
	check(t, os.Mkdir(filepath.Join(disk, "folder"), 0o755))
	b.openAt(filepath.Join(disk, "folder"))
	syncAll(b)

	b.shell(`cp -al "$1" "$1-snapshot"`)
	b.apply(files{"new": "1"})
	syncAll(b, a)
	b.shell(`mv "$1" "$2"; mv "$1-snapshot" "$1"`)
	syncAll(b, a)
	wantFiles(files{"old": "0", "new": "1"}, a, b)
}

func TestDataFolderIsReplacedToo(t *testing.T) {
	t.Parallel()
	all := files{"note": "0", "1.mp4": "1"}
	_, a, b := pair(t, all)
	needBirthTime(b)
	check(t, os.Rename(b.o.Data, b.o.Data+"-old"))
	check(t, os.CopyFS(b.o.Data, os.DirFS(b.o.Data+"-old")))
	b.shell(restoreWithoutVideos)

	_, err := b.Sync(t.Context())
	wantError(t, err, ErrStateReplaced)
	b.reopen()
	syncAll(b, a)
	wantFiles(all, a, b)
}
