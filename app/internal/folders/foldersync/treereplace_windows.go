package foldersync

import (
	"errors"
	"os"
	"path/filepath"

	"golang.org/x/sys/windows"
)

// isTrustedDir reports true, because renameAs needs no flag: a plain move replaces nothing on Windows.
func isTrustedDir(*os.Root, string) bool { return true }

// renameAs is like [os.Root.Rename] with a mode. Windows has no exchange.
func renameAs(root *os.Root, from, to string, mode renameMode) error {
	fromName, err := windows.UTF16PtrFromString(filepath.Join(root.Name(), from))
	if err != nil {
		return err
	}

	if mode == renameExchange {
		if err := checkDeletable(fromName); err != nil { // a link to it could not be deleted either
			return err
		}
		return errors.ErrUnsupported
	}

	toName, err := windows.UTF16PtrFromString(filepath.Join(root.Name(), to))
	if err != nil {
		return err
	}
	return windows.MoveFileEx(fromName, toName, 0)
}

// checkDeletable fails if a program has opened a file without FILE_SHARE_DELETE.
func checkDeletable(name *uint16) error {
	const share = windows.FILE_SHARE_READ | windows.FILE_SHARE_WRITE | windows.FILE_SHARE_DELETE
	handle, err := windows.CreateFile(name, windows.DELETE, share, nil, windows.OPEN_EXISTING, windows.FILE_FLAG_OPEN_REPARSE_POINT, 0)
	if err != nil {
		return err
	}
	return windows.CloseHandle(handle)
}
