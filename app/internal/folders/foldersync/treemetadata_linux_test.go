package foldersync

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"hearth/internal/testutil/needtest"
)

// aclFor returns an ACL with mode 0440 that lets one more user read.
func aclFor(user uint32) []byte {
	data := binary.LittleEndian.AppendUint32(nil, 2)
	for _, e := range [][3]uint32{{0x01, 4, 0}, {0x02, 4, user}, {0x04, 0, 0}, {0x10, 4, 0}, {0x20, 0, 0}} { // tag, permissions, ID
		data = binary.LittleEndian.AppendUint32(data, e[0]|e[1]<<16)
		data = binary.LittleEndian.AppendUint32(data, e[2])
	}
	return data
}

// metadata describes the mode, the owner and the attributes that these tests set.
func metadata(t *testing.T, name string) string {
	t.Helper()
	info, err := os.Stat(name)
	check(t, err)
	stat := info.Sys().(*syscall.Stat_t)
	text := fmt.Sprintf("%o %d:%d", info.Mode().Perm(), stat.Uid, stat.Gid)
	for _, attribute := range []string{"user.tag", "user.empty", accessACL} {
		value := make([]byte, 100)
		if n, err := unix.Getxattr(name, attribute, value); err == nil {
			text += fmt.Sprintf(" %s=%x", attribute, value[:n])
		}
	}
	return text
}

func TestReplacedFileKeepsMetadata(t *testing.T) {
	needtest.Root(t)
	inBothFormats(t, func(t *testing.T, w *world) {
		long := randomText(3 << 20)
		a, b := w.pair(files{"edited": "1", "conflict": "2", "restored": "3", "renamed": "4", "both": long, "plain": "5"})
		want := make(map[string]string)
		for from, to := range map[string]string{"edited": "edited", "conflict": "conflict", "restored": "restored", "renamed": "moved", "both": "changed"} {
			check(t, os.Chown(b.path(from), 1234, 5678))
			if unix.Setxattr(b.path(from), "user.tag", []byte(from), 0) != nil || unix.Setxattr(b.path(from), accessACL, aclFor(42), 0) != nil {
				needtest.Missing(t, "needs extended attributes and ACLs")
			}
			check(t, unix.Setxattr(b.path(from), "user.empty", nil, 0))
			want[to] = metadata(t, b.path(from))
		}
		want["plain"] = metadata(t, b.path("plain"))
		check(t, unix.Setxattr(b.o.Dir, defaultACL, aclFor(43), 0))

		a.apply(files{"edited": "a", "conflict": "a", "restored": "a", "renamed": gone, "moved": "4", "both": gone, "changed": long + "a", "plain": "a"})
		b.apply(files{"conflict": "b"})
		syncAll(a, b)
		b.apply(files{"restored": "not synced"})
		_, err := Restore(t.Context(), b.o, "restored", 1)
		check(t, err)

		for name, want := range want {
			if got := metadata(t, b.path(name)); got != want {
				t.Errorf("%s has %s, want %s", name, got, want)
			}
		}
		if got := b.files(); got["edited"] != "a" || got["conflict"] != "a" || got["restored"] != "3" || got["changed"] != long+"a" {
			t.Error("a file was not replaced")
		}
	})
}

func TestMetadataWithoutPrivileges(t *testing.T) {
	needtest.Root(t)
	_, a, b := pair(t, files{"foreign": "0", "read-only": "0"})
	check(t, os.Chown(b.path("foreign"), 1234, 5678))
	check(t, os.Chmod(b.path("foreign"), 0o664))
	if unix.Setxattr(b.path("read-only"), "user.tag", []byte("x"), 0) != nil || unix.Setxattr(b.path("read-only"), accessACL, aclFor(42), 0) != nil {
		needtest.Missing(t, "needs extended attributes and ACLs")
	}
	readOnly := metadata(t, b.path("read-only"))
	want := files{"foreign": "1", "read-only": "1"}
	a.apply(want)

	dropCapabilities(t)
	syncAll(a, b)
	if got := userFiles(b); !maps.Equal(got, want) { // the other account's old file stays hidden for a day
		t.Errorf("got %v, want %v", got, want)
	}
	for name, want := range map[string]string{"foreign": "644 0:0", "read-only": readOnly} {
		if got := metadata(t, b.path(name)); got != want {
			t.Errorf("%s has %s, want %s", name, got, want)
		}
	}
}

func TestRootCreatesForTheOwnerOfTheDirectory(t *testing.T) {
	needtest.Root(t)
	t.Parallel()
	_, a, b := pair(t, nil)
	check(t, os.Chown(b.o.Dir, 1234, 5678))
	a.apply(files{"d/e/f": "1"})
	syncAll(a, b)
	for _, name := range []string{"d", "d/e", "d/e/f"} {
		if got := metadata(t, b.path(name)); !strings.HasSuffix(got, " 1234:5678") {
			t.Errorf("%s has %s", name, got)
		}
	}
}

func TestTemporaryFileIsNoMoreReadableThanItsResult(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"edited": "0", "conflict": "0"})
	check(t, os.Chmod(b.path("edited"), 0o640))
	check(t, os.Chmod(b.path("conflict"), 0o640))
	b.apply(files{"conflict": "b"})
	a.apply(files{"edited": "secret", "conflict": "secret" + randomText(3<<20)})
	syncAll(a)

	seen := make(map[string]fs.FileMode)
	b.crashPoint = func() {
		names, _ := filepath.Glob(b.path(tempPrefix + "*"))
		for _, name := range names {
			if data, _ := os.ReadFile(name); bytes.HasPrefix(data, []byte("secret")) {
				info, err := os.Stat(name)
				check(t, err)
				seen[name] |= info.Mode()
			}
		}
	}
	syncAll(b)
	for name, mode := range seen {
		if mode&^0o640 != 0 {
			t.Errorf("%s had mode %v", name, mode)
		}
	}
	if len(seen) != 2 {
		t.Errorf("saw %v", seen)
	}
}

func TestRenamedDirectoryKeepsMetadata(t *testing.T) {
	needtest.Root(t)
	t.Parallel()
	_, a, b := pair(t, files{"old/within/f": "0"})
	check(t, os.Chown(b.path("old"), 1234, 5678))
	check(t, os.Chmod(b.path("old"), 0o750))
	check(t, os.Chmod(b.path("old/within"), 0o770))
	want := metadata(t, b.path("old")) + metadata(t, b.path("old/within"))

	check(t, os.Rename(a.path("old"), a.path("new")))
	syncAll(a, b)
	if got := metadata(t, b.path("new")) + metadata(t, b.path("new/within")); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
