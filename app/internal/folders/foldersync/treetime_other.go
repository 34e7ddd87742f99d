//go:build !(linux && arm)

package foldersync

import (
	"os"
	"time"
)

// widenModified returns modified, because stat reports all bits of a time on this system.
func widenModified(_ *os.Root, _ string, modified int64) int64 { return modified }

func chtimes(root *os.Root, disk string, accessed, modified time.Time) error {
	return root.Chtimes(disk, accessed, modified)
}
