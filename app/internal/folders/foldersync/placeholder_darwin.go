package foldersync

import (
	"io/fs"
	"syscall"

	"golang.org/x/sys/unix"
)

func isPlaceholder(info fs.FileInfo) bool {
	return info.Sys().(*syscall.Stat_t).Flags&unix.SF_DATALESS != 0
}

func isCloudFile(fs.FileInfo) bool { return false }
