//go:build unix

package datafolder

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"hearth/internal/base/cause"
)

func TestDatabaseHasOneWriter(t *testing.T) {
	for name, links := range map[string]map[string]string{
		"two links":            {"a/hearth.db": "../disk/relay.db", "b/hearth.db": "../disk/relay.db"},
		"a link to a link":     {"a/hearth.db": "../disk/relay.db", "b/hearth.db": "../a/hearth.db"},
		"the other's database": {"a/hearth.db": "", "b/hearth.db": "../a/hearth.db"},
		"a linked lock file":   {"disk/hearth.db": "", "disk/hearth.lock": "", "a/hearth.db": "../disk/hearth.db", "a/hearth.lock": "../disk/hearth.lock", "b/hearth.db": "../disk/hearth.db"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			err := errors.Join(os.Mkdir("a", 0o700), os.Mkdir("b", 0o700), os.Mkdir("disk", 0o700), os.WriteFile("disk/relay.db", nil, 0o600))
			for path, target := range links {
				if target == "" {
					err = errors.Join(err, os.WriteFile(path, nil, 0o600))
				} else {
					err = errors.Join(err, os.Symlink(target, path))
				}
			}
			check(t, err)

			synctest.Test(t, func(t *testing.T) {
				first, err := LockDatabase(t.Context(), "a")
				check(t, err)
				if _, err := LockDatabaseShared(t.Context(), "b"); !cause.Has[*DatabaseInUseError](err) {
					t.Errorf("a reader: got %v", err)
				}

				// A restore moves the target aside for a moment.
				check(t, os.Remove(followLinks("a/hearth.db")))
				if _, err := LockDatabase(t.Context(), "b"); !cause.Has[*DatabaseInUseError](err) {
					t.Errorf("a second writer: got %v", err)
				}

				first.Close()
				second, err := LockDatabase(t.Context(), "b")
				check(t, err)
				second.Close()
			})
		})
	}
}

func TestLockLeavesNothingAtMountPoint(t *testing.T) {
	dir, disk := t.TempDir(), t.TempDir()
	check(t, os.Symlink(filepath.Join(disk, DatabaseFile), filepath.Join(dir, DatabaseFile)))

	lock, err := LockDatabase(t.Context(), dir)
	check(t, err)
	defer lock.Close()
	if left, _ := os.ReadDir(disk); len(left) > 0 {
		t.Errorf("the mount point has %v", left)
	}
}
