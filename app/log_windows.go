//go:build !headless

package main

import (
	"context"
	"os"
	"path/filepath"

	"hearth/app/internal/config"
	"hearth/app/internal/logfile"
)

// A window program that Explorer starts has no standard error. Its log is in the default
// data folder, so that it also records invalid arguments and unusable folders.
func init() {
	path := filepath.Join(config.DefaultFolder(), "hearth.log")
	if stderr, err := os.Stderr.Stat(); err == nil {
		log, _ := os.Stat(path)
		if !os.SameFile(stderr, log) { // a restart after a crash inherits the log
			return
		}
	}
	if logfile.Redirect(path) == nil {
		go logfile.Limit(context.Background(), path)
	}
}
