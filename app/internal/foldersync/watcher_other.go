//go:build !linux && !windows

package foldersync

import "errors"

func (*watcher) start() error { return errors.ErrUnsupported }

func isLocalDisk(string) bool { return false }
