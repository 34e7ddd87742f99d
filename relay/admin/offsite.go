package admin

import (
	"context"
	"time"
)

// Buckets is the operations that write to the buckets and backup folders of a running or stopped relay.
type Buckets interface {
	// BackUp writes a backup to folder, which becomes a backup folder, then reads it back
	// and verifies it. An empty folder means the configured one. It is throttled so that
	// writers are barely affected, and takes several times as long as reading all data.
	// It calls progress, if not nil, with byte counts. It returns ErrBackingUp if another
	// backup is running.
	BackUp(ctx context.Context, folder string, progress func(done, total uint64)) (Backup, error)

	// BackUpOffsite backs up to a bucket, or to the plan's if b has no URL. Only the plan's
	// bucket is pruned. Offsite reports the progress.
	BackUpOffsite(ctx context.Context, b Bucket) (Backup, error)

	// TestBucket checks that a bucket can take backups: it writes a small object and deletes it. It
	// returns a sentence for each finding that does not prevent that.
	TestBucket(ctx context.Context, b Bucket) (notes []string, err error)

	// TakeOver makes this data folder the owner of buckets and folders, and returns their URLs
	// and paths. The previous owner stops writing and deleting. It also ends the hold of a restore.
	// If t names no place, the hold ends even if a place fails.
	TakeOver(ctx context.Context, t Takeover) (urls []string, err error)

	// DeleteOtherBackups deletes the named ones, and the blobs that only they need. It deletes
	// nothing if a name is of no such backup, or if another data folder owns the place.
	DeleteOtherBackups(ctx context.Context, d BackupDeletion) error
}

// Offsite describes the backups in a bucket. Its zero value means that none are set up.
type Offsite struct {
	Bucket Bucket `json:"bucket"`
	HasKey bool   `json:"has_key"` // a key is stored
	Limit  int64  `json:"limit"`   // of uploads, in bytes per second; 0 for none

	// Backups has the bucket's URL as its folder. Total counts each byte once.
	Backups Backups `json:"backups"`

	// Note is a finding of the last backup that did not make it fail, in sentences.
	Note string `json:"note,omitempty"`

	// Foreign lists the buckets and folders, for backups or content, that need a takeover.
	Foreign []string `json:"foreign,omitempty"`

	// OnHold reports that rules call no device by themselves until a takeover.
	OnHold bool `json:"on_hold,omitempty"`
}

// OffsiteChange updates the plan of the off-site backups. Nil fields are left unchanged.
type OffsiteChange struct {
	// Bucket is checked and marked before it is saved. Its key is stored, unless it has none or
	// KeyOnce is set. An empty URL removes the plan and the key, but nothing in the bucket.
	Bucket  *Bucket `json:"bucket,omitempty"`
	KeyOnce bool    `json:"key_once,omitempty"`

	Every *time.Duration `json:"every_ns,omitempty"` // 0 disables the schedule
	Keep  *int           `json:"keep,omitempty"`
	Limit *int64         `json:"limit,omitempty"`

	// These are like the fields of [BackupChange].
	At          *string `json:"at,omitempty"`
	KeepWeekly  *int    `json:"keep_weekly,omitempty"`
	KeepMonthly *int    `json:"keep_monthly,omitempty"`

	// Recipient also applies to the backup folder. Off-site backups require one.
	Recipient *string `json:"recipient,omitempty"`
}

// Takeover selects what to take over. Without a bucket's URL or a folder, that is everything in the settings.
type Takeover struct {
	Bucket Bucket `json:"bucket"`
	Folder string `json:"folder,omitempty"` // the absolute path of a backup folder

	// Force accepts a bucket that lacks some of the relay's content.
	Force bool `json:"force,omitempty"`

	// HoldOnly, without a place, ends the hold of a restore and takes nothing over.
	HoldOnly bool `json:"hold_only,omitempty"`
}

var getOffsite = declareQuery(Route{Pattern: "GET /offsite"}, Owner.Offsite)

// Offsite implements [Owner].
func (c Client) Offsite(ctx context.Context) (Offsite, error) {
	return getOffsite.call(ctx, c, none{})
}

var changeOffsite = declareCommand(Route{Pattern: "POST /offsite", Slow: true}, Owner.ChangeOffsite)

// ChangeOffsite implements [Owner].
func (c Client) ChangeOffsite(ctx context.Context, change OffsiteChange) error {
	return changeOffsite.do(ctx, c, change)
}

var backUpOffsite = declare(Route{Pattern: "POST /offsite/backup", Slow: true}, Owner.BackUpOffsite)

// BackUpOffsite implements [Owner].
func (c Client) BackUpOffsite(ctx context.Context, b Bucket) (Backup, error) {
	return backUpOffsite.call(ctx, c, b)
}

var testBucket = declare(Route{Pattern: "POST /buckets/test", Slow: true}, Owner.TestBucket)

// TestBucket implements [Owner].
func (c Client) TestBucket(ctx context.Context, b Bucket) (notes []string, err error) {
	return testBucket.call(ctx, c, b)
}

var takeOver = declare(Route{Pattern: "POST /buckets/takeover", Slow: true}, Owner.TakeOver)

// TakeOver implements [Owner].
func (c Client) TakeOver(ctx context.Context, t Takeover) (urls []string, err error) {
	return takeOver.call(ctx, c, t)
}
