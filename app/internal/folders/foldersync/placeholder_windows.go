package foldersync

import (
	"io/fs"
	"reflect"
	"syscall"

	"golang.org/x/sys/windows"
)

// isPlaceholder does not test FILE_ATTRIBUTE_RECALL_ON_OPEN, which only directory listings
// report. Elsewhere, its bit means that a file has extended attributes.
func isPlaceholder(info fs.FileInfo) bool {
	const remote = windows.FILE_ATTRIBUTE_OFFLINE | windows.FILE_ATTRIBUTE_RECALL_ON_DATA_ACCESS
	return info.Sys().(*syscall.Win32FileAttributeData).FileAttributes&remote != 0
}

// isCloudFile reports whether package os calls a file irregular only because a cloud service
// manages it. The package has the reparse tag, but no method that returns it.
func isCloudFile(info fs.FileInfo) bool {
	const tagCloud, tagCloudMask = 0x9000001A, 0xF000
	tag := reflect.Indirect(reflect.ValueOf(info)).FieldByName("ReparseTag")
	return info.Mode().Type() == fs.ModeIrregular && tag.CanUint() && tag.Uint()&^tagCloudMask == tagCloud
}
