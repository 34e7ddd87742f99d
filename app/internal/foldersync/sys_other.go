//go:build !linux && !darwin

package foldersync

import (
	"io/fs"
	"os"
)

func changeTime(fs.FileInfo) int64 { return 0 }

func syncFileSystems(*os.Root, []string) bool { return false }
