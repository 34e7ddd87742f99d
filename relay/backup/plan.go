package backup

import (
	"errors"
	"fmt"
	"time"

	"filippo.io/age"

	"hearth/internal/base/cause"
	"hearth/internal/bucket"
	"hearth/relay/backup/recovery"
)

const (
	// minInterval and maxInterval bound Plan.Every. With a shorter interval the relay
	// would be backing up constantly; a longer one is of no practical use.
	minInterval = time.Minute
	maxInterval = 366 * 24 * time.Hour
)

// Plan configures the destination, schedule, retention and encryption of backups.
type Plan struct {
	Folder string

	// Own means that Folder is inside the data folder. It is not a mount point, so it is
	// created if missing.
	Own bool

	Every     time.Duration // interval; 0 disables scheduled backups
	Keep      int           // number of backups to keep
	Recipient string        // an age recipient (age1…) to encrypt to; empty for none

	// Unencrypted means that the owner has turned encryption off; see [ErrNoRecipient].
	Unencrypted bool

	// AcceptSameDisk means that the owner has dismissed the problem of a Folder on the data's disk.
	AcceptSameDisk bool

	// At is the local time of day of scheduled backups, such as "03:00". It needs an interval of
	// whole days. If it is empty, the interval counts from the last backup.
	At string

	// KeepWeekly and KeepMonthly also keep the first backup of that many weeks and months. With
	// either, the first backup of each of Keep days stays too.
	KeepWeekly, KeepMonthly int

	// InheritWeekly and InheritMonthly replace a number that the owner has not set by the one that
	// last applied to the destination. A relay that has lost its settings then keeps those backups.
	InheritWeekly, InheritMonthly bool

	// Incremental copies each blob once into the folder's backup-blobs instead of
	// embedding it in every backup. Recipient does not apply to these copies.
	Incremental bool

	// Bucket, if it has a URL, is the destination, and Folder is that URL. Such a plan must be
	// incremental and have a recipient.
	Bucket bucket.Config
	Limit  int64 // of uploads, in bytes per second; 0 for none
}

func (p Plan) remote() bool { return p.Bucket.URL != "" }

func (p Plan) sameDestination(other Plan) bool {
	return p.Folder == other.Folder && p.Bucket.Endpoint == other.Bucket.Endpoint
}

// Check validates the plan. The error is suitable for display.
func (p Plan) Check() error {
	if p.Every != 0 && (p.Every < minInterval || p.Every > maxInterval) {
		return errors.New("backup interval must be between one minute and one year, or 0 to disable scheduled backups")
	}
	if err := p.checkAt(); err != nil {
		return err
	}
	if err := p.retention().Check(); err != nil {
		return err
	}
	if p.Limit != 0 && p.Limit < bucket.MinLimit {
		return fmt.Errorf("the upload limit must be at least %d kB per second, or 0 for none", bucket.MinLimit/1000)
	}
	if p.remote() && (p.Recipient == "" || !p.Incremental) {
		return cause.New(`off-site backups must be encrypted`, `create a recovery file on the Backups screen or with "hearth recovery create FILE", or pass --recipient`)
	}
	_, err := p.recipients()
	return err
}

// recipients returns the age recipients, or nil for unencrypted backups.
func (p Plan) recipients() ([]age.Recipient, error) {
	if p.Recipient == "" {
		return nil, nil
	}
	to, err := recovery.ParseRecipient(p.Recipient)
	if err != nil {
		return nil, fmt.Errorf("backup recipient %w", err)
	}
	return []age.Recipient{to}, nil
}

// Kept describes a backup that was verified when it was created.
type Kept struct {
	Name      string    `json:"name"` // file name
	Made      time.Time `json:"made"`
	Bytes     int64     `json:"bytes"` // file size
	Streams   int       `json:"streams"`
	Entries   uint64    `json:"entries"`
	Encrypted bool      `json:"encrypted"`

	// Recipient is the public key of an encrypted backup. Earlier versions record none.
	Recipient string `json:"recipient,omitempty"`

	// BlobBytes is the size of the backup's blobs. An incremental backup keeps them in
	// backup-blobs, and wrote only CopiedBytes of them.
	BlobBytes   uint64 `json:"blob_bytes,omitzero"`
	CopiedBytes uint64 `json:"copied_bytes,omitzero"`
	Incremental bool   `json:"incremental,omitzero"`

	// PackBytes is the size of the packs in backup-blobs that hold its older entries, with both
	// copies. It is 0 if the file holds all entries.
	PackBytes uint64 `json:"pack_bytes,omitzero"`

	// LostBlobs counts the blobs that it lacks, because they were missing or corrupt.
	LostBlobs int `json:"lost_blobs,omitzero"`

	// Lacking lists streams that were omitted because they are corrupt.
	Lacking []Lacking `json:"lacking,omitempty"`

	// Risk is "cold" or "expiring" if its bucket archives or expires the files that it needs.
	Risk string `json:"risk,omitzero"`

	// Skew is the sum of the gaps between backups, up to this one, that may be jumps of the clock,
	// in seconds. They do not count toward the age of a daily, weekly or monthly backup.
	Skew int64 `json:"skew,omitzero"`

	// Interim means that Hearth made it between two backups of the schedule, such as after a
	// revocation. It does not count toward the number of backups to keep.
	Interim bool `json:"interim,omitzero"`

	// Extra means that the owner ordered it between two backups of the schedule. It displaces none
	// of them, unless the destination is full. Unscheduled means that its destination had no
	// schedule. Earlier versions record neither, so their backups count as the schedule's.
	Extra       bool `json:"extra,omitzero"`
	Unscheduled bool `json:"unscheduled,omitzero"`

	// Guest means that another data folder owns the backup folder. Such a backup is not
	// listed, replaces no other, and is never pruned.
	Guest bool `json:"-"`

	// Damaged means that the file has changed since it was written.
	Damaged bool `json:"damaged,omitzero"`

	// Unrecorded means that the list of backups lacks the file, which may therefore be another
	// relay's. Its content is unknown, and it is never pruned.
	Unrecorded bool `json:"-"`

	// Findings describes the faults that a new backup has found in its destination.
	Findings []string `json:"-"`
}

// Lacking identifies a stream that is missing from a backup.
type Lacking struct {
	Space string `json:"space"`
	Name  string `json:"name"`
}
