package admin

import "context"

// OtherBackups is the operations on the backups that [Backups.Others] describes.
type OtherBackups interface {
	// ListOtherBackups reads them from a place, newest first.
	ListOtherBackups(ctx context.Context, p BackupPlace) ([]Backup, error)

	// DeleteOtherBackups deletes the named ones, and the blobs that only they need. It deletes
	// nothing if a name is of no such backup, or if another data folder owns the place.
	DeleteOtherBackups(ctx context.Context, d BackupDeletion) error
}

// BackupPlace is a backup folder or a bucket. Its zero value is the saved folder.
type BackupPlace struct {
	Folder string `json:"folder,omitempty"` // an absolute path on the relay
	Bucket Bucket `json:"bucket,omitzero"`
}

// BackupDeletion names the backups that the owner has seen and given up.
type BackupDeletion struct {
	Place BackupPlace `json:"place"`
	Names []string    `json:"names"`
}

// maxDeletionRequest fits the names of all backups of a place, in bytes.
const maxDeletionRequest = 1 << 20

var listOtherBackups = declare(Route{Pattern: "POST /backups/others", ReadOnly: true, Slow: true}, Owner.ListOtherBackups)

// ListOtherBackups implements [Owner].
func (c Client) ListOtherBackups(ctx context.Context, p BackupPlace) ([]Backup, error) {
	return listOtherBackups.call(ctx, c, p)
}

var deleteOtherBackups = declareCommand(
	Route{Pattern: "POST /backups/others/delete", MaxBody: maxDeletionRequest, Slow: true}, Owner.DeleteOtherBackups)

// DeleteOtherBackups implements [Owner].
func (c Client) DeleteOtherBackups(ctx context.Context, d BackupDeletion) error {
	return deleteOtherBackups.do(ctx, c, d)
}
