//go:build !linux && !darwin && !windows

package foldersync

import (
	"errors"
	"os"
)

func renameAs(*os.Root, string, string, renameMode) error { return errors.ErrUnsupported }
