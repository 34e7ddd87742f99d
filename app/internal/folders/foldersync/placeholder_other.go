//go:build !darwin && !windows

package foldersync

import "io/fs"

func isPlaceholder(fs.FileInfo) bool { return false }

func isCloudFile(fs.FileInfo) bool { return false }
