package admin

import (
	"time"

	"hearth/internal/base/cause"
)

// Backups describes the backup plan, the running backup and the existing backups.
type Backups struct {
	Folder    string        `json:"folder"`              // destination
	Every     time.Duration `json:"every_ns"`            // interval; 0 disables automatic backups
	Keep      int           `json:"keep"`                // number of backups to keep
	Recipient string        `json:"recipient,omitempty"` // age public key; empty disables encryption

	// At, KeepWeekly and KeepMonthly are like the fields of [BackupValues].
	At          string `json:"at,omitzero"`
	KeepWeekly  int    `json:"keep_weekly,omitzero"`
	KeepMonthly int    `json:"keep_monthly,omitzero"`

	// Next is the time of the next automatic backup or retry; zero if none is scheduled.
	Next time.Time `json:"next,omitzero"`

	// Last is the time of the newest backup; zero if none is known.
	Last time.Time `json:"last,omitzero"`

	// Failed explains why the last backup failed or is incomplete, and what to do. It is
	// empty otherwise.
	Failed      string     `json:"failed,omitempty"`
	FailedCause cause.Code `json:"failed_cause,omitempty"`

	// Running reports whether a backup is in progress. Done and Total are in bytes.
	Running bool   `json:"running"`
	Done    uint64 `json:"done"`
	Total   uint64 `json:"total"`

	// Kept lists the backups in the folder, newest first.
	Kept []Backup `json:"kept"`

	// Others lists the backups there that hold data which the relay lacks, newest first: those of
	// a lost database, and those that are newer than the data that was restored. They are never pruned.
	Others []Backup `json:"others,omitempty"`

	// Uncounted lists the backups there that are damaged or unrecorded, and in neither of the other lists.
	Uncounted []Backup `json:"uncounted,omitempty"`

	// SameDisk means that Folder shared a disk with the data when it was last listed.
	SameDisk bool `json:"same_disk,omitempty"`

	// KeyMissing means that backups are refused, because earlier backups are encrypted but Recipient is empty.
	KeyMissing bool `json:"key_missing,omitempty"`

	// Replaced lists the data that restores and repairs have moved aside. It is empty for a bucket.
	Replaced []ReplacedData `json:"replaced,omitempty"`
}

// ReplacedData is a before-restore folder, which can be read and restored like a backup.
type ReplacedData struct {
	Folder string    `json:"folder"`
	Time   time.Time `json:"time"` // of the restore or repair
}

// Backup is a backup that was read back and verified after it was written.
type Backup struct {
	Name      string    `json:"name"` // file name in the backup folder
	Made      time.Time `json:"made"`
	Bytes     uint64    `json:"bytes"` // file size
	Streams   int       `json:"streams"`
	Entries   uint64    `json:"entries"`
	Encrypted bool      `json:"encrypted"`

	// BlobBytes is the size of the backup's blobs. An incremental backup keeps them in
	// backup-blobs beside its file, and wrote only CopiedBytes of them.
	BlobBytes   uint64 `json:"blob_bytes,omitzero"`
	CopiedBytes uint64 `json:"copied_bytes,omitzero"`
	Incremental bool   `json:"incremental,omitzero"`

	// PackBytes is the size of the packs in backup-blobs that hold its older entries, with both
	// copies. It is 0 if the file holds all entries.
	PackBytes uint64 `json:"pack_bytes,omitzero"`

	// LostBlobs counts the blobs that it lacks, because they were missing or corrupt.
	LostBlobs int `json:"lost_blobs,omitzero"`

	// Lacking lists the streams that were omitted because they are corrupt.
	Lacking []StreamRef `json:"lacking,omitempty"`

	// Risk says in sentences why its bucket may not return it, or is empty.
	Risk string `json:"risk,omitzero"`

	// Reason says why the plan keeps a backup in [Backups.Kept]: "monthly", "weekly", "daily" or
	// "recent". It is empty for one that is beyond the plan.
	Reason string `json:"reason,omitzero"`

	// Skew is the sum of the gaps between backups, up to this one, that may be jumps of the clock,
	// in seconds. They do not count toward the age of a backup.
	Skew int64 `json:"skew,omitzero"`

	// Interim means that Hearth made it between two backups of the schedule, such as after a
	// revocation. It does not count toward the number of backups to keep.
	Interim bool `json:"interim,omitzero"`

	// Extra means that the owner ordered it between two backups of the schedule. It displaces none
	// of them, unless the destination is full.
	Extra bool `json:"extra,omitzero"`

	// Guest means that another copy of the relay owns the folder. Such a backup is not listed,
	// replaces no other, and is never pruned.
	Guest bool `json:"guest,omitzero"`

	// Recipient is the public key of an encrypted backup. Earlier versions record none.
	Recipient string `json:"recipient,omitzero"`

	// Damaged means that the file has changed since it was written.
	Damaged bool `json:"damaged,omitzero"`

	// Unrecorded means that the list of backups lacks the file, which may therefore be another
	// relay's. Its content is unknown, and it is never pruned.
	Unrecorded bool `json:"unrecorded,omitzero"`

	// Findings describes the faults that a new backup has found in its destination.
	Findings []string `json:"findings,omitempty"`
}

// BackupValues holds the backup settings.
type BackupValues struct {
	// BackupFolder is the destination. It must exist, unless it is the default folder
	// inside the data folder.
	BackupFolder Value[string] `json:"backup_folder"`

	BackupEvery     Value[time.Duration] `json:"backup_every_ns"`  // 0 disables automatic backups
	BackupKeep      Value[int]           `json:"backup_keep"`      // number of backups to keep, at least 1
	BackupRecipient Value[string]        `json:"backup_recipient"` // age public key (age1…); empty disables encryption

	// BackupIncremental copies each blob once instead of embedding it in every backup.
	BackupIncremental Value[bool] `json:"backup_incremental,omitzero"`

	// BackupAcceptSameDisk dismisses the problem of backups on the data's disk.
	BackupAcceptSameDisk Value[bool] `json:"backup_accept_same_disk,omitzero"`

	// BackupAt is the relay's local time of day for automatic backups, such as "03:00". If it is
	// empty, the interval counts from the last backup.
	BackupAt Value[string] `json:"backup_at,omitzero"`

	// BackupKeepWeekly and BackupKeepMonthly also keep the first backup of that many weeks and
	// months. With either, the first backup of each of BackupKeep days stays too.
	BackupKeepWeekly  Value[int] `json:"backup_keep_weekly,omitzero"`
	BackupKeepMonthly Value[int] `json:"backup_keep_monthly,omitzero"`
}

// BackupChange updates BackupValues. Nil fields are left unchanged. An empty folder
// selects the default.
type BackupChange struct {
	BackupFolder    *string        `json:"backup_folder,omitempty"`
	BackupEvery     *time.Duration `json:"backup_every_ns,omitempty"`
	BackupKeep      *int           `json:"backup_keep,omitempty"`
	BackupRecipient *string        `json:"backup_recipient,omitempty"`

	BackupIncremental    *bool `json:"backup_incremental,omitempty"`
	BackupAcceptSameDisk *bool `json:"backup_accept_same_disk,omitempty"`

	// BackupAt needs an interval of whole days, and alone makes any other interval daily. "" or "off"
	// turns it off, and so does a change to another interval.
	BackupAt *string `json:"backup_at,omitempty"`

	BackupKeepWeekly  *int `json:"backup_keep_weekly,omitempty"`
	BackupKeepMonthly *int `json:"backup_keep_monthly,omitempty"`
}
