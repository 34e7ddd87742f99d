package admin

// Listing describes the directories of a synced folder, and the room for them. Sizes are in bytes.
type Listing struct {
	Directories []Directory // parents first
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
	Deleting    bool // the sync is done; files are read back and deleted
	Done, Total int64
}
