//go:build !linux && !windows

package foldersync

import "os"

// isOpenForWriting reports false, because these systems have no cheap way to tell.
func isOpenForWriting(*os.Root, string) bool { return false }
