package foldersync

import (
	"fmt"
	"path"
	"slices"
)

// Synology and QNAP create these directories in their shares. Releases up to 0.6 sync them, so a
// log can have heads in them, and another computer can still apply changes to them.
var (
	// thumbnailDirs describe the files beside them, and are deleted with their parent.
	thumbnailDirs = []string{"@eaDir", ".@__thumb", ".@__desc", ".@__qini"}

	// binDirs are bins, snapshots, unfinished transfers and the data of services. They can hold the last copy of a file.
	binDirs = []string{
		"#recycle", "#snapshot", ".SynologyWorkingDirectory", "@Recycle", "@Recently-Snapshot", ".@upload_cache",
		"@sharebin", ".streams", ".Qsync", ".qsync", ".qsync_sn", ".@qsys", ".digest", // release 0.7 syncs these too
	}
)

// These kinds of [errIgnored] exclude such a directory and its contents.
var (
	errThumbnails = fmt.Errorf("%w", errIgnored)
	errBin        = fmt.Errorf("%w", errIgnored)
)

// classifyNAS returns errThumbnails or errBin if a path is a NAS's own directory, and otherwise nil.
func classifyNAS(name string, isDir bool) error {
	switch base := path.Base(name); {
	case isDir && slices.Contains(thumbnailDirs, base):
		return errThumbnails
	case isDir && slices.Contains(binDirs, base):
		return errBin
	}
	return nil
}
