// Package logfile saves the output of a Windows program that has no console.
package logfile

import (
	"context"
	"fmt"
	"os"
	"time"

	"hearth/internal/base/durable"
	"hearth/internal/base/wake"
)

const (
	// maxSize is the size in bytes above which the log is rotated: about 30,000 lines.
	maxSize = 5 << 20

	checkInterval = 10 * time.Second
)

// Limit rotates the log at path whenever it is too large, until ctx is done.
func Limit(ctx context.Context, path string) {
	for {
		if err := rotate(path); err != nil {
			fmt.Fprintln(os.Stderr, "hearth: cannot rotate the log:", err)
		}
		if !wake.Sleep(ctx, checkInterval) {
			return
		}
	}
}

// rotate moves the contents of a large log to path.1. It copies and truncates, because
// Windows cannot rename an open file, and the runtime needs it open to report a crash.
func rotate(path string) error {
	if info, err := os.Stat(path); err != nil || info.Size() <= maxSize {
		return err
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := os.Truncate(path, 0); err != nil {
		return err
	}
	return durable.WriteFile(path+".1", data)
}
