package computer

import (
	"context"
	"strings"
	"time"

	"hearth/relay/protocol"
)

// Folders manages the folders that this computer syncs through its relay or link. A folder
// is identified by its [Folder.Dir]. Errors are user-facing.
type Folders interface {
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

	// PlanCleanup decides what a clean-up removes, and changes nothing. The plan runs it.
	PlanCleanup(ctx context.Context, dir string, p CleanupPolicy) (CleanupPlan, error)

	// SetWeeklyPeriod saves the period of the weekly clean-up. Nil turns it off.
	SetWeeklyPeriod(dir string, keep *time.Duration) error

	// WeeklyPeriod returns the saved period, or nil if there is none.
	WeeklyPeriod(dir string) (*time.Duration, error)

	// Move moves a folder to a new stream and passphrase, or follows such a move. It
	// chooses the stream if that is "". It makes a backup due, and says in sentences whether it could.
	Move(ctx context.Context, dir, stream, passphrase string, progress func(done, total uint64)) (backup string, err error)

	// UploadPurged uploads files again although their content was purged.
	UploadPurged(dir string, paths []string) error

	// Join is like Add for a folder on the relay, but calls choose before the first download. It does
	// not call it for a directory that has synced the folder before.
	Join(ctx context.Context, r FolderRequest, choose Chooser) error

	// Directories describes a folder's directories as of the last sync.
	Directories(dir string) (Listing, error)

	// DescribeBackup says in sentences whether a backup has the files in the directory at path. It
	// reports whether one has, or LeaveOff would make one.
	DescribeBackup(ctx context.Context, dir, path string) (text string, protected bool, err error)

	// LeaveOff syncs a folder, and keeps a directory off this computer. If no backup has its files, it
	// makes one or returns a [*NoBackupError]. It then deletes the files that it has read back from
	// the relay. If it fails without freeing a byte, the directory syncs as before.
	LeaveOff(ctx context.Context, dir string, r LeaveOffRequest, progress func(LeaveOffProgress)) (LeaveOffResult, error)

	// BringBack makes the next sync download a directory that is left off.
	BringBack(ctx context.Context, dir, path string) error

	// Joinable returns the relay's folders that this computer lacks, by name. It does not block.
	// For a while after each call, Changed signals when the result or a [FolderSummary] changes.
	Joinable() []RelayFolder

	// JoinableKnown reports whether the relay has answered the last request for its folders.
	JoinableKnown() bool

	// CommandDirs returns the folders that only "hearth sync" syncs with the local relay, by stream.
	// It reads files.
	CommandDirs() map[string]string

	// Changes returns the changes as of the last sync, oldest first.
	Changes(dir string) ([]FolderChange, error)

	// PlanRewind calculates what Rewind would do, and changes nothing.
	PlanRewind(ctx context.Context, dir string, w Rewind) (RewindPlan, error)

	// Rewind restores an earlier state on all computers.
	Rewind(ctx context.Context, dir string, w Rewind, progress func(done, total uint64)) (RewindPlan, error)

	// CopyVersion returns the name of a private, read-only copy, which lasts until the program quits.
	CopyVersion(ctx context.Context, dir string, v FileVersion, progress func(done, total uint64)) (string, error)

	// DismissMassChanges ends the notices of a folder on this computer.
	DismissMassChanges(dir string) error

	// ResolveConflict deletes the conflict copy at path, or replaces the original with it.
	ResolveConflict(dir, path string, keepCopy bool) error

	// Coverage asks the relay which of this computer's folders the recovery file covers.
	Coverage(ctx context.Context) (Coverage, error)

	// UseRecoveryKey chooses a public key on this computer, and wraps the keys of all its folders to
	// it. That cannot be undone. The key must come from the user, never from the relay.
	UseRecoveryKey(ctx context.Context, publicKey string) (Coverage, error)

	// ReportRecoveryFileLost stops all wrapping to the current recovery file for good. Call it before
	// Move, which tells the folder's other computers.
	ReportRecoveryFileLost(ctx context.Context) error

	// WrappedFolders lists the relay's folders that the recovery file at a path opens. With an error,
	// it also returns those that it has found.
	WrappedFolders(ctx context.Context, recoveryFile string) ([]WrappedFolder, error)

	// JoinWrapped joins a folder from WrappedFolders without its passphrase. The user must have seen
	// its creator and date. It creates dir, whose parent must exist. See Join for choose, which may be nil.
	JoinWrapped(ctx context.Context, recoveryFile string, shown WrappedFolder, dir string, choose Chooser) error

	// Traffic returns the settings for all folders, and whether the link is away from the home
	// network. It does not block.
	Traffic() (settings Traffic, away bool)

	// SetTraffic checks, saves and applies the settings.
	SetTraffic(settings Traffic) error

	// PauseAll pauses the folders that are not paused. It changes nothing if it fails. A folder
	// that is added later syncs.
	PauseAll() error

	// ResumeAll resumes the folders that PauseAll has paused, also before a restart. It omits those
	// that were paused or resumed singly since. It changes nothing if it fails.
	ResumeAll() error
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

	Problems     []FileProblem
	Revision     int          // grows when the history does
	MassChanges  []MassChange // oldest first
	Conflicts    []Conflict
	LeftOff      []string // the directories that are left off this computer; as current as the summary
	LargeWaiting string   // says which large files wait for the home network, or is ""
	Warning      string   // about a name that Windows forbids, or ""; untrusted text
	Closed       string   // about paths that a chmod on another computer has closed, or ""; untrusted text
	Dropped      string   // about files that neither the restored relay nor this computer has, or ""; untrusted text
	NeedsSpace   bool     // the last failure was a full disk or quota, here or on the relay
	ProxyLimit   bool     // the last failure was a request that a proxy found too large
	PausedByAll  bool     // ResumeAll would resume the folder

	// If the directory was replaced by an incomplete or outdated copy.
	Copy      string // the notice
	CopyFound time.Time

	// While the folder syncs.
	From     string        // the computer from which it receives, or ""
	BothWays bool          // it sends and receives
	Left     time.Duration // 0 if unknown

	// WaitingDeletions counts the files whose deletions wait until no more files are removed.
	// It is 0 while the folder transfers content.
	WaitingDeletions int

	FolderSummary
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

// FileVersion is a version of a file. Path is relative and uses slashes. Path and Computer are
// untrusted text.
type FileVersion struct {
	Path     string    `json:"path"`
	Number   int       `json:"version"` // from 1, in stream order
	Time     time.Time `json:"time"`    // when it was synced, by its author's clock
	Computer string    `json:"computer"`
	Size     int64     `json:"size"`
	Deleted  bool      `json:"deleted"`
	Current  bool      `json:"current"`
	Expired  bool      `json:"expired"` // the relay no longer has its content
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

// Traffic restricts the transfers of this computer's folders.
type Traffic struct {
	Limit     int64 `json:"limit"`            // bytes per second in each direction; 0 for none
	HoldLarge bool  `json:"hold_large_files"` // while the link is away from the home network
}

// FolderSummary describes a folder as of a recent sync. Sizes are in bytes.
type FolderSummary struct {
	Size             int64 // of the current files
	Current, Earlier int64 // on the relay: for the current files, and for other versions

	Changed  time.Time // of the last change; zero if there is none
	Computer string    // the computer that made the last change

	Unlisted bool     // the folder has format 1, so other computers join it by name
	Former   []string // the streams from which it has moved
}

// RelayFolder is a folder on the relay.
type RelayFolder struct {
	Name, Stream string
	Size         int64  // bytes on the relay, with earlier versions
	Dir          string // where "hearth sync" has the folder on this computer, or ""
}

// ParseRelayFolder returns the folder whose stream has the typed name.
func ParseRelayFolder(text string) (RelayFolder, error) {
	name, err := protocol.ParseName(strings.ToLower(strings.TrimSpace(text)))
	return RelayFolder{Name: string(name), Stream: string(name)}, err
}

// Conflict is a conflict copy and the file from which it split. Their times are modification times.
type Conflict struct {
	Original FileVersion // zero if it cannot be determined
	Copy     FileVersion
	IsDir    bool // the original is now a directory
}
