package foldersync

import (
	"errors"
	"path/filepath"

	"golang.org/x/sys/windows"
)

// isOpenForWriting reports whether a process is known to have a file open for writing. Windows then
// refuses a handle that does not share writing. By itself, it protects only the files that were opened
// without FILE_SHARE_DELETE.
//
// While the handle is open, another program's open for writing fails.
func (t *tree) isOpenForWriting(at location) bool {
	name, err := windows.UTF16PtrFromString(filepath.Join(t.root.Name(), at.disk))
	if err != nil {
		return false
	}

	const share = windows.FILE_SHARE_READ | windows.FILE_SHARE_DELETE
	handle, err := windows.CreateFile(name, windows.FILE_READ_DATA, share, nil, windows.OPEN_EXISTING, windows.FILE_FLAG_OPEN_REPARSE_POINT, 0)
	if err == nil {
		_ = windows.CloseHandle(handle) // nothing was written
	}
	return errors.Is(err, windows.ERROR_SHARING_VIOLATION)
}

// hidesWriters reports false, because isOpenForWriting sees the processes of all accounts.
func (*tree) hidesWriters(location) bool { return false }
