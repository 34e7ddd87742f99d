package admin

import (
	"context"
	"time"

	"hearth/relay/protocol"
)

// CleanupAdvice tells the owner how to end the loss of a folder's blobs that no backup has. A computer
// uploads the content in new blobs, so the lost blobs keep backups incomplete until a clean-up.
const CleanupAdvice = "If blobs of a folder stay lost, sync a computer that has the files. " +
	`Then run "hearth cleanup DIR", or choose Folders > More > Delete earlier versions, and back up again.`

// BackUpAgainAdvice follows a clean-up of a folder with lost blobs.
const BackUpAgainAdvice = "Back up now. The backup says if any content is still lost."

// ProtectedLostNote says why a clean-up may leave a lost blob that no file needs.
const ProtectedLostNote = "After a restore or a repair, lost blobs may stay until you delete the before-restore folders in the relay's data folder."

// GiveUpAppAdvice tells the owner how to end the warning about an app's lost blobs.
const GiveUpAppAdvice = "For an app's stream, run hearth verify NAME --space SPACE --repair --give-up."

// IsAppSpace reports whether a space belongs to apps alone: it has keys, and none is a link's or
// has ever synced a folder. The relay cannot tell a folder by its content, which is encrypted.
func IsAppSpace(space string, keys []Key) bool {
	found := false
	for _, key := range keys {
		if key.Space != space {
			continue
		}
		if key.Linked || key.SyncAlert != "" {
			return false
		}
		found = true
	}
	return found && space != "default" // local folders use it without a key
}

// MaxDeletion is the maximum number of blobs in a BlobDeletion.
const MaxDeletion = 1000

// BlobDeletion is a request to delete blobs of a stream.
type BlobDeletion struct {
	Space      string            `json:"space"`
	Stream     string            `json:"stream"`
	Retirement string            `json:"retirement"` // cursor of the entry that retires them
	IDs        []protocol.BlobID `json:"ids"`
}

// CutoffRequest asks which entries of a stream have reached an age.
type CutoffRequest struct {
	Space  string        `json:"space"`
	Stream string        `json:"stream"`
	Age    time.Duration `json:"age_ns"`
}

// Cutoff is the answer to a CutoffRequest.
type Cutoff struct {
	// Now is the relay's date, without a forward jump that it has observed and that has not
	// yet held for a day.
	Now time.Time `json:"now"`

	// Position is the last position up to which all entries were written at least Age before Now.
	Position uint64 `json:"position"`
}

const streamNotFound = "the stream does not exist"

var deleteBlobs = declare(Route{Pattern: "POST /blobs/delete", MaxBody: maxText, NotFound: streamNotFound, Slow: true}, Owner.DeleteBlobs)

// DeleteBlobs implements [Owner].
func (c Client) DeleteBlobs(ctx context.Context, d BlobDeletion) (freed int64, err error) {
	return deleteBlobs.call(ctx, c, d)
}

var streamCutoff = declare(Route{Pattern: "POST /streams/cutoff", ReadOnly: true, MaxBody: maxSmallRequest, NotFound: streamNotFound}, Owner.StreamCutoff)

// StreamCutoff implements [Owner].
func (c Client) StreamCutoff(ctx context.Context, r CutoffRequest) (Cutoff, error) {
	return streamCutoff.call(ctx, c, r)
}

var lostBlobs = declare(Route{Pattern: "POST /blobs/lost", ReadOnly: true, MaxBody: maxSmallRequest}, Owner.LostBlobs)

// LostBlobs implements [Owner].
func (c Client) LostBlobs(ctx context.Context, stream StreamRef) ([]protocol.BlobID, error) {
	return lostBlobs.call(ctx, c, stream)
}

var protectedBlobs = declare(Route{Pattern: "POST /blobs/protected", ReadOnly: true, MaxBody: maxSmallRequest, NotFound: streamNotFound}, Owner.ProtectedBlobs)

// ProtectedBlobs implements [Owner].
func (c Client) ProtectedBlobs(ctx context.Context, stream StreamRef) ([]protocol.BlobID, error) {
	return protectedBlobs.call(ctx, c, stream)
}
