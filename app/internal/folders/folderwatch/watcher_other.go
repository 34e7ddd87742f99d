//go:build !linux && !windows

package folderwatch

import "errors"

func (*Watcher) start() error { return errors.ErrUnsupported }

func isLocalDisk(string) bool { return false }
