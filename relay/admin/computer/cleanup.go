package computer

import (
	"context"
	"time"
)

// CleanupPolicy selects the versions that a clean-up removes. Only GiveUp affects a current one.
type CleanupPolicy struct {
	Keep  *time.Duration // how long a replaced version is kept; nil for no limit
	Purge []string       // deleted files or directories that lose all versions; relative, with slashes

	Unfinished bool // also remove recent unfinished uploads
	Marked     bool // also remove the versions of [CleanupEffect.Marked], which any writer can log
	GiveUp     bool // also give up lost content
}

// CleanupEffect describes what a clean-up removes. Sizes are in bytes on the relay. Paths are
// sorted, and are untrusted text.
type CleanupEffect struct {
	Before          time.Time // versions that were replaced earlier expire; zero without a period
	Expired, Purged int       // versions
	Emptied         []string  // deleted files of which nothing can be restored afterwards
	Paths           []string  // of the purged versions, including former names
	Shared          []string  // files that still exist, and keep content that was to be purged
	Streams         []string  // from before a move, which may still hold the purged content

	// Marked lists the paths with versions that the log has purged or retired without a
	// confirmation on this computer. They stay unless the policy removes them.
	Marked []string

	Lost    int        // missing or corrupt blobs, which are deleted once nothing needs them
	GivenUp []LostFile // empty unless the policy gives up lost content

	// DamagedStreams lists the streams from before a move that have lost blobs. No clean-up reaches them.
	DamagedStreams []string

	MassChanges     []MassChangeLoss // those that are still announced, oldest first
	EndsMassChanges bool             // too little of them is left to undo, so their notices end

	Frees     int64
	History   int64 // used by all earlier versions and deleted files
	Spared    int64 // used by the unfinished uploads that stay
	Protected int64 // unused, but needed by the data from before a restore
}

// Removes reports whether the clean-up removes or gives up anything.
func (e CleanupEffect) Removes() bool { return e.Frees > 0 || e.Expired+e.Purged+e.Lost > 0 }

// LostFile is a path with versions that the relay cannot deliver.
type LostFile struct {
	Path    string
	Current bool // the current version is lost, so giving it up deletes the file
	Earlier int  // lost earlier versions
}

// MassChangeLoss is a mass change, and the number of its files that a clean-up makes unrestorable.
type MassChangeLoss struct {
	MassChange
	Removed int
}

// CleanupPlan is a clean-up that is ready to be confirmed.
type CleanupPlan struct {
	CleanupEffect
	FreesAge int64         // the part of Frees that the period alone frees
	Deleted  []FileVersion // files that can be purged, largest first

	// BackupExpiry says in sentences how long backups keep the removed data.
	BackupExpiry string

	// Run removes what the plan describes, except for what has become needed since. It returns
	// the number of bytes freed.
	Run func(ctx context.Context, progress func(done, total uint64)) (int64, error)
}
