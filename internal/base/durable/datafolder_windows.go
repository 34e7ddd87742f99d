package durable

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/windows"
)

var errShare = fmt.Errorf("%w: SQLite cannot keep a write-ahead log on a network share; use a local disk", errors.ErrUnsupported)

// MakeDataFolder is [MakeFolder] for a folder that holds a database or keys. Windows
// ignores file modes, so a new or empty folder gets an access list for the current user and the
// system. The path of a network share yields [errors.ErrUnsupported].
func MakeDataFolder(path string) error {
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	if isShare(path) {
		return errShare
	}
	if err := MakeFolder(path); err != nil {
		return err
	}
	// A new list would also apply to existing files, which may belong to other users.
	if entries, err := os.ReadDir(path); err != nil || len(entries) > 0 {
		return err
	}
	// FAT has no access lists, and only a folder's owner may change its list.
	if err := restrict(path); err != nil && !errors.Is(err, errors.ErrUnsupported) && !errors.Is(err, os.ErrPermission) {
		return fmt.Errorf("restrict access to the folder: %w", err)
	}
	return nil
}

// isShare reports whether a clean, absolute path is a UNC path.
func isShare(path string) bool {
	if strings.HasPrefix(path, `\\?\`) || strings.HasPrefix(path, `\\.\`) {
		return strings.HasPrefix(strings.ToUpper(path[len(`\\?\`):]), `UNC\`)
	}
	return strings.HasPrefix(path, `\\`)
}

// restrict replaces an empty folder's inherited access list with one that its contents inherit.
func restrict(path string) error {
	user, err := windows.GetCurrentProcessToken().GetTokenUser()
	if err != nil {
		return err
	}
	descriptor, err := windows.SecurityDescriptorFromString(fmt.Sprintf("D:P(A;OICI;FA;;;SY)(A;OICI;FA;;;%s)", user.User.Sid))
	if err != nil {
		return err
	}
	name, err := windows.UTF16PtrFromString(path)
	if err != nil {
		return err
	}
	const access = windows.READ_CONTROL | windows.WRITE_DAC | windows.FILE_LIST_DIRECTORY
	const share = windows.FILE_SHARE_READ | windows.FILE_SHARE_WRITE
	folder, err := windows.CreateFile(name, access, share, nil, windows.OPEN_EXISTING, windows.FILE_FLAG_BACKUP_SEMANTICS, 0)
	if err != nil {
		return err
	}
	defer windows.CloseHandle(folder)
	return windows.SetKernelObjectSecurity(folder, windows.DACL_SECURITY_INFORMATION, descriptor)
}
