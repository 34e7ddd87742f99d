//go:build !linux && !darwin && !windows

package foldersync

import "os"

func identifyDir(*os.File) (inode uint64, born int64) { return 0, 0 }
