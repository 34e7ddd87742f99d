package admin

import (
	"context"
	"errors"
	"slices"
)

// Verifier verifies the data of a running or stopped relay.
type Verifier interface {
	// Verify recomputes every hash chain, or only that of the given stream if it is not
	// zero. It reads all data, including blobs, and calls progress, if not nil, with byte counts. It
	// changes no data, but a stream found to be corrupt is no longer served. It returns
	// ErrNotFound if the stream does not exist.
	Verify(ctx context.Context, only StreamRef, progress func(done, total uint64)) (Verification, error)
}

// BlobRepairer finds the lost blobs of a running or stopped relay, and replaces them.
type BlobRepairer interface {
	Verifier // records which blobs are lost

	// RepairBlobs searches the backups for the blobs that verification has found missing or
	// corrupt. It changes no backup, and replaces a copy on the relay only by a sound one.
	RepairBlobs(ctx context.Context, r RepairRequest) (Repair, error)
}

// RepairRequest selects what to repair, and where to search besides the backups in the settings.
type RepairRequest struct {
	Stream StreamRef `json:"stream,omitzero"` // zero for all streams

	// Paths are absolute paths of backup folders or files, on the relay's computer.
	Paths []string `json:"paths,omitempty"`

	// Bucket replaces the off-site bucket if it has a URL. Otherwise it can supply its key.
	Bucket Bucket `json:"bucket,omitzero"`

	// Identities is the content of a recovery file. It is never sent to a running relay.
	Identities []byte `json:"-"`

	// WithRights, if set, calls read with the rights to read a path. It is only for a stopped relay.
	WithRights func(path string, read func() error) error `json:"-"`
}

// Repair is the result of a repair.
type Repair struct {
	Streams []RepairedStream `json:"streams,omitempty"` // those that had lost blobs
	Sources []RepairSource   `json:"sources,omitempty"` // in the order of the search
}

// Complete reports whether no blob is lost any more.
func (r Repair) Complete() bool {
	return !slices.ContainsFunc(r.Streams, func(s RepairedStream) bool { return s.Remaining() > 0 })
}

// RepairedStream counts the lost blobs of a stream by their state after a repair.
type RepairedStream struct {
	StreamRef
	Repaired int `json:"repaired"`
	Corrupt  int `json:"corrupt"` // the relay serves their intact pieces
	Missing  int `json:"missing"`
}

// Remaining returns the number of blobs that are still lost.
func (s RepairedStream) Remaining() int { return s.Corrupt + s.Missing }

// RepairSource is a backup folder, file or bucket that a repair has searched.
type RepairSource struct {
	Location string `json:"location"`
	Repaired int    `json:"repaired"`
	Problem  string `json:"problem,omitempty"` // why it was not searched in full
}

var repairBlobs = declare(Route{Pattern: "POST /blobs/repair", Slow: true}, Owner.RepairBlobs)

// RepairBlobs implements [Owner].
func (c Client) RepairBlobs(ctx context.Context, r RepairRequest) (Repair, error) {
	return repairBlobs.call(ctx, c, r)
}

// ErrNoIdentityKey means that the identity key could not be restored.
var ErrNoIdentityKey = errors.New("no readable backup has the relay's identity key; only encrypted backups hold it")

// IdentityRepair reports on taking the identity key from a backup.
type IdentityRepair struct {
	Intact   bool           `json:"intact"`             // the key needed no repair
	ID       string         `json:"id,omitempty"`       // the accepted relay ID, if known
	Backup   string         `json:"backup,omitempty"`   // the source of the key
	Replaced string         `json:"replaced,omitempty"` // the new path of the earlier file
	Unread   []UnreadBackup `json:"unread_backups,omitempty"`
}

// DatabaseRepairer makes the window's repairs that need a stopped relay. It stops a running relay,
// and starts it again. The path of the recovery file may be empty. A backup that needs another
// recovery file is unread with [ErrRecoveryFileNeeded].
type DatabaseRepairer interface {
	RepairDatabase(ctx context.Context, recoveryFile string, r DatabaseRepairRequest) (DatabaseRepair, error)
	RestoreIdentity(ctx context.Context, recoveryFile string) (IdentityRepair, error)

	// RepairCommand returns the command to run instead if the relay is a service or on another
	// computer, and otherwise "".
	RepairCommand(restoreIdentity bool) (string, error)

	// LinkedDatabase returns the file to which the database is a symbolic link, or "".
	LinkedDatabase() string
}

// LinkedDatabaseNote precedes a restore or a repair of a database that is a symbolic link to target.
func LinkedDatabaseNote(target string) string {
	return "The database is a symbolic link to " + target + ". Replacing that file changes every data folder that links to it."
}
