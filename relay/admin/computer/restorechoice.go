package computer

import "time"

// BackupChoice is a backup that a restore can use.
type BackupChoice struct {
	Request RestoreRequest // names the backup
	Made    time.Time
	Entries uint64 // 0 if the backup is unrecorded

	// Flaw says in a few words that the backup is damaged, incomplete or unrecorded. It is empty if no flaw is known.
	Flaw string
}

// NewerBackups describes the backups that follow a chosen one in its folder or bucket.
type NewerBackups struct {
	Count   int       `json:"count"`
	Newest  time.Time `json:"newest"`
	Damaged int       `json:"damaged"` // how many of them are known to be damaged

	// OldKey reports that the newest has another key, and that a restore returns to the earlier one.
	OldKey bool `json:"old_key"`
}

// ChoiceError is a failure of a restore that choosing one of the listed backups avoids.
type ChoiceError struct {
	Err     error
	Choices []BackupChoice
}

func (e *ChoiceError) Error() string { return e.Err.Error() }

func (e *ChoiceError) Unwrap() error { return e.Err }
