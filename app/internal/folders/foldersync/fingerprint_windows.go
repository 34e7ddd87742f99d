package foldersync

import (
	"os"
	"path/filepath"

	"golang.org/x/sys/windows"
)

// identifyDir returns the file ID of dir on a local NTFS disk, which gives a new directory a new
// ID. A share can claim to be NTFS. The birth time stays unknown, because programs change it.
func identifyDir(dir *os.File) (inode uint64, born int64) {
	handle := windows.Handle(dir.Fd())
	var system [windows.MAX_PATH + 1]uint16
	err := windows.GetVolumeInformationByHandle(handle, nil, 0, nil, nil, nil, &system[0], uint32(len(system)))
	if err != nil || windows.UTF16ToString(system[:]) != "NTFS" {
		return 0, 0
	}

	drive := windows.StringToUTF16Ptr(filepath.VolumeName(dir.Name()) + `\`)
	var info windows.ByHandleFileInformation
	if windows.GetDriveType(drive) == windows.DRIVE_REMOTE || windows.GetFileInformationByHandle(handle, &info) != nil {
		return 0, 0
	}
	return uint64(info.FileIndexHigh)<<32 | uint64(info.FileIndexLow), 0
}
