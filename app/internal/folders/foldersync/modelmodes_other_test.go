//go:build !linux

package foldersync

import (
	"io/fs"
	"testing"
)

// setUmask leaves the umask of the process, because only Linux has default ACLs.
func setUmask(*testing.T, string, fs.FileMode) {}
