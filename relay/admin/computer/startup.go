package computer

import (
	"context"

	"hearth/relay/admin"
)

// Startup recovers from a failed start. Errors are user-facing.
type Startup interface {
	Restorer

	// Problem describes the latest failed start.
	Problem() StartupProblem

	// Retry applies a remedy and starts again. It returns an error if the remedy cannot be
	// applied, and false if the start fails.
	Retry(ctx context.Context, r Remedy) (started bool, err error)
}

// StartupProblem explains why the program cannot start.
type StartupProblem struct {
	Cause         StartupCause
	Message, Hint string
	Folder        string // the data folder; empty if unknown
	FreePort      int    // a suggestion, for CausePort
	LatestBackup  string // path of the newest file in the backup folder, if any
	Theme         admin.Theme
}

// StartupCause selects the remedies that the window offers.
type StartupCause int

// Causes of a failed start.
const (
	CauseOther StartupCause = iota
	CausePort
	CauseSettings
	CauseCorruptDatabase
	CauseMissingDatabase
	CauseCorruptIdentity
)

// Remedy is a change to make before starting again. The zero value changes nothing.
type Remedy struct {
	Port          uint16 // listen on this port, unless it is 0
	ResetSettings bool   // rename the settings file
	StartEmpty    bool   // create a database in place of the missing one
}
