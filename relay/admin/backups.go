package admin

import "time"

// Backups describes the backup plan, the running backup and the existing backups.
type Backups struct {
	Folder    string        // destination
	Every     time.Duration // interval; 0 disables automatic backups
	Keep      int           // number of backups to keep
	Recipient string        // age public key; empty disables encryption

	// At, KeepWeekly and KeepMonthly are like the fields of [BackupValues].
	At                      string
	KeepWeekly, KeepMonthly int

	// Next is the time of the next automatic backup or retry; zero if none is scheduled.
	Next time.Time

	// Last is the time of the newest backup; zero if none is known.
	Last time.Time

	// Failed explains why the last backup failed or is incomplete, and what to do. It is
	// empty otherwise.
	Failed string

	// Running reports whether a backup is in progress. Done and Total are in bytes.
	Running     bool
	Done, Total uint64

	// Kept lists the backups in the folder, newest first.
	Kept []Backup

	// Others lists the backups there that hold data which the relay lacks, newest first: those of
	// a lost database, and those that are newer than the data that was restored. They are never pruned.
	Others []Backup

	// Uncounted lists the backups there that are damaged or unrecorded, and in neither of the other lists.
	Uncounted []Backup

	// KeyMissing means that backups are refused, because earlier backups are encrypted but Recipient is empty.
	KeyMissing bool
}

// Backup is a backup that was read back and verified after it was written.
type Backup struct {
	Name      string // file name in the backup folder
	Made      time.Time
	Bytes     uint64 // file size
	Streams   int
	Entries   uint64
	Encrypted bool

	// BlobBytes is the size of the backup's blobs. An incremental backup keeps them in
	// backup-blobs beside its file, and wrote only CopiedBytes of them.
	BlobBytes, CopiedBytes uint64
	Incremental            bool

	// LostBlobs counts the blobs that it lacks, because they were missing or corrupt.
	LostBlobs int

	// Lacking lists the streams that were omitted because they are corrupt.
	Lacking []StreamRef

	// Risk says in sentences why its bucket may not return it, or is empty.
	Risk string

	// Reason says why the plan keeps a backup in [Backups.Kept]: "monthly", "weekly", "daily" or
	// "recent". It is empty for one that is beyond the plan.
	Reason string

	// Skew is the sum of the gaps between backups, up to this one, that may be jumps of the clock,
	// in seconds. They do not count toward the age of a backup.
	Skew int64

	// Interim means that Hearth made it between two backups of the schedule, such as after a
	// revocation. It does not count toward the number of backups to keep.
	Interim bool

	// Guest means that another copy of the relay owns the folder. Such a backup is not listed,
	// replaces no other, and is never pruned.
	Guest bool

	// Recipient is the public key of an encrypted backup. Earlier versions record none.
	Recipient string

	// Damaged means that the file has changed since it was written.
	Damaged bool

	// Unrecorded means that the list of backups lacks the file, which may therefore be another
	// relay's. Its content is unknown, and it is never pruned.
	Unrecorded bool

	// Findings describes the faults that a new backup has found in its destination.
	Findings []string
}

// BackupValues holds the backup settings.
type BackupValues struct {
	// BackupFolder is the destination. It must exist, unless it is the default folder
	// inside the data folder.
	BackupFolder Value[string]

	BackupEvery     Value[time.Duration] // 0 disables automatic backups
	BackupKeep      Value[int]           // number of backups to keep, at least 1
	BackupRecipient Value[string]        // age public key (age1…); empty disables encryption

	// BackupIncremental copies each blob once instead of embedding it in every backup.
	BackupIncremental Value[bool]

	// BackupAt is the relay's local time of day for automatic backups, such as "03:00". If it is
	// empty, the interval counts from the last backup.
	BackupAt Value[string]

	// BackupKeepWeekly and BackupKeepMonthly also keep the first backup of that many weeks and
	// months. With either, the first backup of each of BackupKeep days stays too.
	BackupKeepWeekly, BackupKeepMonthly Value[int]
}

// BackupChange updates BackupValues. Nil fields are left unchanged. An empty folder
// selects the default.
type BackupChange struct {
	BackupFolder    *string
	BackupEvery     *time.Duration
	BackupKeep      *int
	BackupRecipient *string

	BackupIncremental *bool

	// BackupAt needs an interval of whole days, and alone makes any other interval daily. "" or "off"
	// turns it off, and so does a change to another interval.
	BackupAt *string

	BackupKeepWeekly, BackupKeepMonthly *int
}
