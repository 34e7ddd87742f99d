package admin

import "context"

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
