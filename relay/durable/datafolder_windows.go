package durable

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/windows"
)

var errShare = errors.New("it is on a network share, where SQLite cannot keep a write-ahead log: use a local disk, and back up to the share")

func makeDataFolder(path string) error {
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

// restrict replaces a folder's inherited access list with one that its contents inherit.
func restrict(path string) error {
	user, err := windows.GetCurrentProcessToken().GetTokenUser()
	if err != nil {
		return err
	}
	descriptor, err := windows.SecurityDescriptorFromString(fmt.Sprintf("D:(A;OICI;FA;;;SY)(A;OICI;FA;;;%s)", user.User.Sid))
	if err != nil {
		return err
	}
	list, _, err := descriptor.DACL()
	if err != nil {
		return err
	}
	const replace = windows.DACL_SECURITY_INFORMATION | windows.PROTECTED_DACL_SECURITY_INFORMATION
	return windows.SetNamedSecurityInfo(path, windows.SE_FILE_OBJECT, replace, nil, nil, list, nil)
}
