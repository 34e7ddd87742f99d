package foldersync

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/windows"
)

func (*tree) aclExcludesGroup(string) bool { return false }

func (*tree) creationMask(string) fs.FileMode { return 0 }

func (*tree) identify(location) inodeID { return inodeUnknown }

// copyMetadata gives file the attributes, ACL and owner of old, as far as this user may, and
// returns its permissions. Losing an ACL that overrides the directory's is an error.
func (t *tree) copyMetadata(file *os.File, old location) (fs.FileMode, error) {
	mode := old.info.Mode().Perm()
	name := windows.StringToUTF16Ptr(file.Name())
	const kept = windows.FILE_ATTRIBUTE_HIDDEN | windows.FILE_ATTRIBUTE_SYSTEM | windows.FILE_ATTRIBUTE_NOT_CONTENT_INDEXED
	_ = windows.SetFileAttributes(name, old.info.Sys().(*syscall.Win32FileAttributeData).FileAttributes&kept|windows.FILE_ATTRIBUTE_ARCHIVE)

	const parts = windows.OWNER_SECURITY_INFORMATION | windows.DACL_SECURITY_INFORMATION
	security, err := windows.GetNamedSecurityInfo(filepath.Join(t.root.Name(), old.disk), windows.SE_FILE_OBJECT, parts)
	if err != nil || security == nil {
		return mode, nil // FAT has none
	}

	set := func(access uint32, part windows.SECURITY_INFORMATION) error {
		handle, err := windows.CreateFile(name, access, windows.FILE_SHARE_WRITE, nil, windows.OPEN_EXISTING, windows.FILE_FLAG_OPEN_REPARSE_POINT, 0)
		if err != nil {
			return err
		}
		defer windows.CloseHandle(handle)
		return windows.SetKernelObjectSecurity(handle, part, security)
	}

	control, _, _ := security.Control()
	_ = security.SetControl(windows.SE_DACL_AUTO_INHERIT_REQ, windows.SE_DACL_AUTO_INHERIT_REQ) // keeps inheritance on
	if err := set(windows.WRITE_DAC, windows.DACL_SECURITY_INFORMATION); err != nil && control&windows.SE_DACL_PROTECTED != 0 {
		return 0, err
	}
	_ = set(windows.WRITE_OWNER, windows.OWNER_SECURITY_INFORMATION) // another owner needs a privilege
	return mode, nil
}

// inheritOwner does nothing, because a new file inherits its directory's ACL.
func inheritOwner(*os.Root, string) {}
