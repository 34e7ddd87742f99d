package console

import "time"

// BackupChoice is a backup that a restore can use.
type BackupChoice struct {
	Request RestoreRequest // names the backup
	Made    time.Time
	Entries uint64
}

// NewerBackups describes the backups that follow a chosen one in its folder or bucket.
type NewerBackups struct {
	Count  int
	Newest time.Time

	// OldKey reports that the newest has another key, and that a restore returns to the earlier one.
	OldKey bool
}

// ChoiceError is a failure of a restore that choosing one of the listed backups avoids.
type ChoiceError struct {
	Err     error
	Choices []BackupChoice
}

func (e *ChoiceError) Error() string { return e.Err.Error() }

func (e *ChoiceError) Unwrap() error { return e.Err }
