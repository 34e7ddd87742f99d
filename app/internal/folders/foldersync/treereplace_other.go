//go:build !linux && !darwin && !windows

package foldersync

import (
	"errors"
	"os"
)

func isTrustedDir(*os.Root, string) bool { return false }

func renameAs(*os.Root, string, string, renameMode) error { return errors.ErrUnsupported }
