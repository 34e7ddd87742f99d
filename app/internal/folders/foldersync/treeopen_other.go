//go:build !linux && !windows && !darwin

package foldersync

// isOpenForWriting reports false, because these systems have no cheap way to tell.
func (*tree) isOpenForWriting(location) bool { return false }

func (*tree) hidesWriters(location) bool { return false }
