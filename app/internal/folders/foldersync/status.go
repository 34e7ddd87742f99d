package foldersync

import (
	"errors"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/admin/computer"
)

// Phase is a folder's current activity.
type Phase int

// The phases. A pass that finds no work reports only Idle.
const (
	Syncing  Phase = iota
	Idle           // up to date, except for Problems
	Retrying       // the last pass failed with Err, or Err is an outage that holds up a transfer
)

// Status is a snapshot of a folder's progress. Its slices are never modified.
type Status struct {
	Phase                 Phase
	Done, Total           int    // files checked and to check; both are 0 while the stream is read
	DoneBytes, TotalBytes int64  // the bytes of the files in Done and Total
	Earlier               int    // the sum of Done in all earlier rounds
	EarlierBytes          int64  // the sum of DoneBytes in all earlier rounds
	From                  string // the computer from which most of these bytes come, or ""; untrusted text
	BothWays              bool   // more than a small file remains in each direction
	Sent, Received        int    // changes since the folder was last idle
	WaitingDeletions      int    // files whose deletions wait until no more files are removed
	Err                   error
	Downloaded            bool // a pass has just ended, at worst with refused uploads; transfers may go on

	Position  uint64    // in the stream, as of the last pass that has read it
	LastSync  time.Time // end of the last successful pass
	Recovered time.Time // when the relay was last found restored or wiped

	Problems  []Problem // sorted by path
	Warning   string    // about a name that Windows forbids, or ""; untrusted text
	Closed    string    // about paths that a chmod on another computer has closed, or ""; untrusted text
	Dropped   string    // about files that neither the restored relay nor this computer has, or ""; untrusted text
	Conflicts []string  // paths of the conflict copies in the folder, sorted

	// MassChanges lasts until they are undone or dismissed with [DismissMassChanges]. The oldest is first.
	MassChanges []computer.MassChange
}

// OnlyDeletionsWait reports whether deletions wait, and no content remains to be transferred.
func (s Status) OnlyDeletionsWait() bool {
	return s.WaitingDeletions > 0 && s.DoneBytes == s.TotalBytes
}

// Problem explains why a path is not synced. Path and Message are untrusted text.
type Problem struct {
	Path, Message string
	Skipped       bool // left out on purpose, such as a link or an oversized file, rather than a failure
	Purged        bool // skipped because its content was purged, or deleted before the join; see [Options.UploadPurged]
	TooLarge      bool // skipped for its size
	OnlyHere      bool // skipped although the user may believe that the relay has its content
	WaitsMetered  bool // large files are skipped until [Options.Metered] returns false
	NoSpace       bool // files do not fit on the disk
}

// skipReasons are the errors of paths that are left out on purpose.
var skipReasons = []error{
	errSymlink, errMount, errUnmounted, errSpecial, errTooLarge, errGrowing, errWriting, errPurged, errDeleted, errRenaming, errDoubtful,
	errRepository, errPlaceholder, errLibrary, errRemoteLibrary, errJournal, errStrayJournal, errDatabaseUse, errUnsent, errBackup,
}

func newProblem(name string, err error) Problem {
	unsent, ok := errors.AsType[*unsentError](err)
	return Problem{
		Path:     noticePath(name, err),
		Message:  cause.Text(err),
		Skipped:  isAny(err, skipReasons...),
		Purged:   isAny(err, errPurged, errDeleted),
		TooLarge: errors.Is(err, errTooLarge),
		OnlyHere: ok && unsent.leftOff || isAny(err, errLibrary, errDatabaseUse),
	}
}
