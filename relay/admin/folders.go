package admin

import (
	"context"
	"time"
)

// BasicFolders manages the folders that this computer syncs through its relay or link. A folder
// is identified by its [Folder.Dir]. Errors are user-facing.
type BasicFolders interface {
	// List returns the folders in the order in which they were added. It does not block.
	List() []Folder

	// Changed signals a single receiver that List has a new result.
	Changed() <-chan struct{}

	// Preview checks and measures a folder, which need not exist yet.
	Preview(ctx context.Context, dir string) (FolderPreview, error)

	// Add starts syncing a folder, and creates it if necessary.
	Add(ctx context.Context, r FolderRequest) error

	// Pause stops syncing a folder until Resume, also across restarts.
	Pause(dir string) error

	// Resume restarts a paused or stopped folder. List reports the outcome.
	Resume(dir string, o FolderResume) error

	// Remove stops syncing and deletes the folder's state and key. It keeps the files.
	Remove(ctx context.Context, dir string) error

	// Files returns the current version of each file, including deleted ones, sorted by path.
	Files(dir string) ([]FileVersion, error)

	// History returns the versions of a file, oldest first.
	History(dir, path string) ([]FileVersion, error)

	// Restore writes a version to its path. If that replaces unsynced changes, it returns
	// the path of their copy.
	Restore(ctx context.Context, dir string, v FileVersion) (kept string, err error)
}

// Folder is a snapshot of a synced folder. Its slices must not be modified.
type Folder struct {
	Dir, Stream string
	State       FolderState
	Message     string // why the folder is not syncing, or why its weekly clean-up failed
	Done, Total int    // progress in paths; 0 if unknown

	DoneBytes, TotalBytes int64 // progress of the transfers; 0 if unknown

	LastSync  time.Time // since the program started
	Recovered time.Time // when the relay was last found restored or wiped

	Problems  []FileProblem
	Conflicts []string // paths of conflict copies
}

// FolderState is the activity of a [Folder].
type FolderState int

// Folder states.
const (
	FolderStarting FolderState = iota
	FolderSyncing
	FolderUpToDate
	FolderPaused
	FolderOffline    // the relay is unreachable; retried automatically
	FolderLocked     // needs the passphrase
	FolderOtherRelay // the computer has switched to another relay
	FolderFailed
)

// FileProblem explains why a path is not synced.
type FileProblem struct {
	Path, Message string
	Skipped       bool // a link, special file or oversized file, rather than a failure
	Purged        bool // the content was purged, so it is not uploaded automatically
	TooLarge      bool // skipped for its size
	OnlyHere      bool // skipped although the user may believe that the relay has its content
	NoSpace       bool // a notice about the files that do not fit on the disk; Path is "."
}

// FileVersion is a version of a file. Path is relative and uses slashes.
type FileVersion struct {
	Path     string
	Number   int // from 1
	Time     time.Time
	Computer string
	Size     int64
	Deleted  bool
	Current  bool
	Expired  bool // a clean-up has removed the content
}

// FolderPreview describes the first upload of a folder.
type FolderPreview struct {
	Stream         string // a suggested name
	Files, Skipped int
	Bytes          int64
	Warnings       string // one per line, such as doubtful ignore patterns
	Existing       string // the stream of a folder on the relay that has this folder's name, or ""
}

// FolderRequest describes a folder to sync.
type FolderRequest struct {
	Dir, Stream, Passphrase string
	Join                    bool // the stream must exist; otherwise it must not
}

// FolderResume supplies what a stopped folder needs.
type FolderResume struct {
	Passphrase  string // for FolderLocked
	AcceptRelay bool   // for FolderOtherRelay: upload the folder to the current relay
}
