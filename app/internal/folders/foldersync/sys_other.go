//go:build !linux && !darwin

package foldersync

import (
	"io/fs"
	"os"
)

func changeTime(fs.FileInfo) int64 { return 0 }

// fileSystemID is constant, because Windows reports a mount point as a special file.
func fileSystemID(fs.FileInfo) uint64 { return 0 }

func isOwn(fs.FileInfo) bool { return true }

func hasOtherLinks(fs.FileInfo) bool { return false }

func syncFileSystem(*os.Root) bool { return false }

func startWriteback(*os.File, int64, int64) {}

func newFlusher() *flusher { return nil }

func isMountRoot(string) bool { return false }
