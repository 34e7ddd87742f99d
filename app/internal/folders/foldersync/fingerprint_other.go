//go:build !linux && !darwin && !windows

package foldersync

import (
	"io/fs"
	"os"
)

func identifyDir(*os.File) (inode uint64, born int64) { return 0, 0 }

func birthOf(string, fs.FileInfo) int64 { return 0 }
