package runas

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
)

// maxGroups is NGROUPS_MAX.
const maxGroups = 65536

// restartWithAccess handles a folder below a directory that only root may enter, such as
// a container volume or systemd's /var/lib/private. It restarts the program in a private
// mount namespace in which that directory contains only the folder. It returns nil if the
// folder is not of this kind.
func restartWithAccess(folder string) error {
	folder, err := filepath.EvalSymlinks(folder)
	if err != nil {
		return err
	}
	private := privateParent(folder)
	if private == "" || os.Getenv(hiddenEnv) != "" {
		return nil
	}
	runtime.LockOSThread() // only this thread enters the namespace, hence the restart
	if err := expose(folder, private); err != nil {
		return fmt.Errorf("mounting it in a private namespace: %w", err)
	}
	return syscall.Exec("/proc/self/exe", os.Args, append(os.Environ(), hiddenEnv+"="+private)) //nolint:gosec // the same program and arguments
}

// privateParent returns the outermost parent of folder that other users cannot enter, or
// "". Root must own it and its parents, so that the folder's owner cannot redirect a mount.
func privateParent(folder string) string {
	for i := 1; i < len(folder); i++ {
		if folder[i] != '/' {
			continue
		}
		var stat syscall.Stat_t
		if syscall.Lstat(folder[:i], &stat) != nil || stat.Uid != 0 {
			break
		}
		if stat.Mode&syscall.S_IXOTH == 0 {
			return folder[:i]
		}
	}
	return ""
}

// expose enters a new mount namespace and covers private with a read-only directory that
// leads to folder.
func expose(folder, private string) error {
	if err := syscall.Unshare(syscall.CLONE_NEWNS); err != nil {
		return err
	}
	if err := syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_SLAVE, ""); err != nil {
		return err
	}
	dir, err := os.Open(folder)
	if err != nil {
		return err
	}
	defer dir.Close()
	if err := syscall.Mount("tmpfs", private, "tmpfs", 0, "mode=755"); err != nil {
		return err
	}
	defer syscall.Umask(syscall.Umask(0))
	if err := os.MkdirAll(folder, 0o711); err != nil { //nolint:gosec // the owner must be able to traverse these
		return err
	}
	if err := syscall.Mount(fmt.Sprint("/proc/self/fd/", dir.Fd()), folder, "", syscall.MS_BIND|syscall.MS_REC, ""); err != nil {
		return err
	}
	return syscall.Mount("", private, "", syscall.MS_REMOUNT|syscall.MS_BIND|syscall.MS_RDONLY, "")
}
