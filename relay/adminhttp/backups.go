package adminhttp

import (
	"context"
	"errors"
	"net/url"
	"time"

	"hearth/relay/admin"
)

// Backups is the JSON form of [admin.Backups].
type Backups struct {
	Folder    string        `json:"folder"`
	Every     time.Duration `json:"every_ns"`
	Keep      int           `json:"keep"`
	Recipient string        `json:"recipient,omitempty"`
	Next      time.Time     `json:"next,omitzero"`
	Last      time.Time     `json:"last,omitzero"`
	Failed    string        `json:"failed,omitempty"`
	Running   bool          `json:"running"`
	Done      uint64        `json:"done"`
	Total     uint64        `json:"total"`
	Kept      []Backup      `json:"kept"`
	Others    []Backup      `json:"others,omitempty"`

	At          string `json:"at,omitzero"`
	KeepWeekly  int    `json:"keep_weekly,omitzero"`
	KeepMonthly int    `json:"keep_monthly,omitzero"`

	Uncounted []Backup `json:"uncounted,omitempty"`

	KeyMissing bool `json:"key_missing,omitempty"`
}

// BackupsOf converts b to its JSON form.
func BackupsOf(b admin.Backups) Backups {
	return Backups{
		b.Folder, b.Every, b.Keep, b.Recipient, b.Next, b.Last, b.Failed, b.Running, b.Done, b.Total, mapSlice(b.Kept, BackupOf),
		mapSliceOrNil(b.Others, BackupOf), b.At, b.KeepWeekly, b.KeepMonthly, mapSliceOrNil(b.Uncounted, BackupOf), b.KeyMissing,
	}
}

// Console converts b to the console type.
func (b Backups) Console() admin.Backups {
	return admin.Backups{
		Folder: b.Folder, Every: b.Every, Keep: b.Keep, Recipient: b.Recipient, Next: b.Next, Last: b.Last, Failed: b.Failed,
		Running: b.Running, Done: b.Done, Total: b.Total, Kept: mapSliceOrNil(b.Kept, Backup.Console),
		Others: mapSliceOrNil(b.Others, Backup.Console), At: b.At, KeepWeekly: b.KeepWeekly, KeepMonthly: b.KeepMonthly,
		Uncounted: mapSliceOrNil(b.Uncounted, Backup.Console), KeyMissing: b.KeyMissing,
	}
}

// Backup is the JSON form of [admin.Backup].
type Backup struct {
	Name      string      `json:"name"`
	Made      time.Time   `json:"made"`
	Bytes     uint64      `json:"bytes"`
	Streams   int         `json:"streams"`
	Entries   uint64      `json:"entries"`
	Encrypted bool        `json:"encrypted"`
	Lacking   []StreamRef `json:"lacking,omitempty"`

	BlobBytes   uint64 `json:"blob_bytes,omitzero"`
	CopiedBytes uint64 `json:"copied_bytes,omitzero"`
	Incremental bool   `json:"incremental,omitzero"`
	LostBlobs   int    `json:"lost_blobs,omitzero"`
	Risk        string `json:"risk,omitzero"`
	Guest       bool   `json:"guest,omitzero"`
	Reason      string `json:"reason,omitzero"`
	Skew        int64  `json:"skew,omitzero"`
	Recipient   string `json:"recipient,omitzero"`
	Interim     bool   `json:"interim,omitzero"`

	Damaged    bool     `json:"damaged,omitzero"`
	Unrecorded bool     `json:"unrecorded,omitzero"`
	Findings   []string `json:"findings,omitempty"`
}

// BackupOf converts b to its JSON form.
func BackupOf(b admin.Backup) Backup {
	return Backup{
		b.Name, b.Made, b.Bytes, b.Streams, b.Entries, b.Encrypted,
		mapSliceOrNil(b.Lacking, func(ref admin.StreamRef) StreamRef { return StreamRef(ref) }),
		b.BlobBytes, b.CopiedBytes, b.Incremental, b.LostBlobs, b.Risk, b.Guest, b.Reason, b.Skew, b.Recipient, b.Interim,
		b.Damaged, b.Unrecorded, b.Findings,
	}
}

// Console converts b to the console type.
func (b Backup) Console() admin.Backup {
	return admin.Backup{
		Name: b.Name, Made: b.Made, Bytes: b.Bytes, Streams: b.Streams, Entries: b.Entries, Encrypted: b.Encrypted,
		Lacking:   mapSliceOrNil(b.Lacking, func(ref StreamRef) admin.StreamRef { return admin.StreamRef(ref) }),
		BlobBytes: b.BlobBytes, CopiedBytes: b.CopiedBytes, Incremental: b.Incremental, LostBlobs: b.LostBlobs, Risk: b.Risk,
		Guest: b.Guest, Reason: b.Reason, Skew: b.Skew, Recipient: b.Recipient, Interim: b.Interim,
		Damaged: b.Damaged, Unrecorded: b.Unrecorded, Findings: b.Findings,
	}
}

// StreamRef is the JSON form of [admin.StreamRef].
type StreamRef struct {
	Space string `json:"space"`
	Name  string `json:"name"`
}

var errBackupRunning = busy(admin.ErrBackingUp.Error())

func backupJob(c admin.Relay, folder string) job[Backup] {
	return func(ctx context.Context, progress func(done, total uint64)) (Backup, error) {
		b, err := c.BackUp(ctx, folder, progress)
		if errors.Is(err, admin.ErrBackingUp) {
			err = errBackupRunning
		}
		return BackupOf(b), err
	}
}

// Backups implements [admin.Relay].
func (c *Client) Backups(ctx context.Context) (admin.Backups, error) {
	b, err := get[Backups](ctx, c, "backups", nil)
	return b.Console(), err
}

// BackUp implements [admin.Relay].
func (c *Client) BackUp(ctx context.Context, folder string, progress func(done, total uint64)) (admin.Backup, error) {
	b, err := runJob[Backup](ctx, c, "backup?"+url.Values{"folder": {folder}}.Encode(), progress)
	if refusal, ok := errors.AsType[*Refusal](err); ok && refusal.Code == errBackupRunning.Code {
		err = admin.ErrBackingUp
	}
	return b.Console(), err
}
