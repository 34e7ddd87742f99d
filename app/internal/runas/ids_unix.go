//go:build unix

package runas

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"

	"hearth/relay/datafolder"
)

// noGroup is a group that owns no files.
const noGroup = 65534

// hiddenEnv names the directory that restartWithAccess has hidden from this process.
const hiddenEnv = "_HEARTH_HIDDEN_DIR"

// account is a user and its groups.
type account struct {
	name     string
	home     string // empty if unknown
	uid, gid int
	groups   []int
}

// IDs belong to the whole process, and so does this state.
var (
	owner  *account // nil unless Owner has switched
	caller *account // nil unless the switch is reversible
)

// Owner switches to the IDs of the folder's owner. It does nothing unless the process
// runs as root and the relay belongs to another user. If reversible is set, [Caller] can
// switch back, and the process must not start other programs. It also sets HOME, so that
// "~/" in the settings means the same as when the owner runs the relay.
//
// Call it before any input or output, because it may restart the program.
func Owner(folder string, reversible bool) error {
	var stat syscall.Stat_t
	if os.Geteuid() != 0 || syscall.Stat(folder, &stat) != nil || stat.Uid == 0 || isRootRelay(folder) {
		return nil //nolint:nilerr // the command creates a missing folder or reports it
	}
	to := lookUp(int(stat.Uid), int(stat.Gid))
	if err := switchTo(to, folder, reversible); err != nil {
		return fmt.Errorf("cannot use %s as its owner, user %s: %w", folder, to.name, err)
	}
	if to.home == "" {
		return nil
	}
	return os.Setenv("HOME", to.home)
}

// isRootRelay reports whether root has been running the relay in another user's folder,
// as in a container with a mounted volume. That user cannot open its files. Any link, or
// any entry that is not root's, rules this out.
func isRootRelay(folder string) bool {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return false
	}
	files := make(map[string]bool)
	for _, entry := range entries {
		var stat syscall.Stat_t
		if syscall.Lstat(filepath.Join(folder, entry.Name()), &stat) != nil || stat.Uid != 0 {
			return false
		}
		files[entry.Name()] = stat.Mode&syscall.S_IFMT == syscall.S_IFREG && stat.Nlink == 1
		if !files[entry.Name()] && stat.Mode&syscall.S_IFMT != syscall.S_IFDIR {
			return false
		}
	}
	return files[datafolder.DatabaseFile] && files[datafolder.LockFile]
}

func switchTo(to *account, folder string, reversible bool) error {
	groups, err := os.Getgroups()
	if err != nil {
		return err
	}
	owner, caller = to, &account{gid: os.Getegid(), groups: groups}
	if err := owner.assume(); err != nil {
		return err
	}
	if _, err := os.Stat(folder); err != nil {
		return errors.Join(err, Caller(func() error { return restartWithAccess(folder) }))
	}
	if reversible {
		return nil
	}
	caller = nil
	return errors.Join(syscall.Seteuid(0), syscall.Setgid(owner.gid), syscall.Setuid(owner.uid))
}

// lookUp returns the account of uid. A user that the system does not list, such as a
// container's, gets the folder's group unless that is root's.
func lookUp(uid, folderGID int) *account {
	a := &account{name: strconv.Itoa(uid), uid: uid, gid: cmp.Or(folderGID, noGroup)}
	u, err := user.LookupId(a.name)
	if err != nil {
		return a
	}
	a.name, a.home = u.Username, u.HomeDir
	if gid, err := strconv.Atoi(u.Gid); err == nil {
		a.gid = gid
	}
	groups, _ := u.GroupIds() // missing groups only reduce access
	for _, group := range groups[:min(len(groups), maxGroups)] {
		if gid, err := strconv.Atoi(group); err == nil {
			a.groups = append(a.groups, gid)
		}
	}
	return a
}

// assume sets the effective IDs of all threads. Only root may change groups.
func (a *account) assume() error {
	return errors.Join(syscall.Seteuid(0), syscall.Setgroups(a.groups), syscall.Setegid(a.gid), syscall.Seteuid(a.uid))
}

// Caller calls f with the IDs that the command started with, to access files that the
// user named. No goroutine may open anything in the data folder meanwhile.
func Caller(f func() error) error {
	if caller == nil {
		return f()
	}
	defer func() {
		if err := owner.assume(); err != nil {
			panic("runas: cannot drop root privileges: " + err.Error())
		}
	}()
	if err := caller.assume(); err != nil {
		return err
	}
	return f()
}

// Hint explains an error that the switch may have caused, or returns "".
func Hint(err error) string {
	switch hidden := os.Getenv(hiddenEnv); {
	case owner == nil:
		return ""
	case errors.Is(err, fs.ErrPermission):
		return fmt.Sprintf(`Hearth runs as user %[1]s, who owns the data folder; if its files belong to root, run "chown -R %[1]s" on them`, owner.name)
	case hidden != "" && (errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.EROFS)):
		return fmt.Sprintf("user %s cannot enter %s, so this command sees only the data folder in it", owner.name, hidden)
	}
	return ""
}
