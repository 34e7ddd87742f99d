package computer

// Listing describes the directories of a synced folder, and the room for them. Sizes are in bytes.
type Listing struct {
	Directories []Directory // parents first
	Lacking     []string    // the outermost left-off directories with content that this computer lacks
	Room        int64       // that downloads may use on the disk

	// Due returns what a sync has yet to download if the given paths are left off too.
	Due func(leaveOff []string) int64
}

// Directory is a directory of a synced folder. Its figures include subdirectories.
type Directory struct {
	Path    string // with slashes; untrusted text
	Files   int
	Bytes   int64
	Absent  int64 // of Bytes, those of the files that this computer lacks
	LeftOff bool  // it or a parent is left off this computer
	Present bool  // it exists on this computer
}

// A Chooser returns the directories that a join leaves off, which must not be Present. Its error
// ends the join before any download.
type Chooser func(Listing) (leaveOff []string, err error)

// LeaveOffProgress is the progress of a step of [Folders.LeaveOff], in bytes.
type LeaveOffProgress struct {
	BackingUp   bool // the sync is done; the relay makes a backup
	Deleting    bool // files are read back and deleted
	Done, Total int64
}

// LeaveOffRequest selects the directory of [Folders.LeaveOff].
type LeaveOffRequest struct {
	Path          string
	WithoutBackup bool // the user has accepted that no backup has the files
}

// LeaveOffResult is what [Folders.LeaveOff] has done, also if it has failed.
type LeaveOffResult struct {
	Freed  int64 // bytes
	Kept   []FileProblem
	Backup string // says in sentences which backup has the files, or is ""
}

// NoBackupError means that no backup is known to have the files that leaving off would delete.
type NoBackupError struct {
	Text string // the cause and the cure, in sentences; untrusted text
}

func (e *NoBackupError) Error() string { return e.Text }
