package localrelay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"hearth/app/internal/attach"
	"hearth/app/internal/folders/foldersync"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/client"
)

// WithCleanup calls do with a clean-up that has the owner's rights of the relay or link that
// runs on the data folder relayData.
func WithCleanup(ctx context.Context, o foldersync.Options, relayData string, do func(*foldersync.Cleanup) error) error {
	owner, run, err := attach.Owner(ctx, relayData)
	if err != nil {
		return err
	}
	if owner == nil {
		stopped := cmp.Or(attach.RefuseLeftover(relayData), fmt.Errorf("no relay is running on %s", relayData))
		return fmt.Errorf("%w, and %w", foldersync.ErrNotOwner, stopped)
	}
	defer owner.Close()

	space, err := findSpace(ctx, owner, o)
	if refusal, ok := errors.AsType[*adminhttp.Refusal](err); ok && refusal.Status == http.StatusForbidden {
		return fmt.Errorf("%w; %w", foldersync.ErrNotOwner, err)
	}
	if err != nil {
		return err
	}

	chosen, err := o.Relay()
	if err != nil {
		return err
	}

	// Only the owner may write to a full relay, which a clean-up must do. Its token goes only to
	// the address in the run file.
	asOwner := o
	asOwner.Relay = func() (client.Relay, error) { return client.Relay{URL: run.URL, AccessKey: run.OwnerToken()}, nil }
	asOwner.Space = space

	c, err := foldersync.OpenCleanup(ctx, asOwner, localOwner{owner: owner, space: space})
	if errors.Is(err, foldersync.ErrInUse) {
		return errors.New("another clean-up of this folder is running")
	}
	if err != nil {
		return err
	}

	if chosen.AccessKey != run.Token {
		c.RequireRelay(o.Relay)
	}

	err = do(c)
	return errors.Join(err, c.Close())
}

// findSpace returns the space that holds the folder's stream. It compares identities,
// because the folder may use another space's key, or another relay with a stream of its name.
func findSpace(ctx context.Context, owner admin.Owner, o foldersync.Options) (string, error) {
	stream, identity, err := foldersync.SyncedStream(foldersync.StateDir(o.Data, o.Dir))
	if err != nil {
		return "", err
	}

	for s, err := range admin.AllStreams(ctx, owner) {
		if err != nil || s.Name == stream && s.Identity == identity.String() {
			return s.Space, err
		}
	}
	return "", fmt.Errorf("%w, and the relay here does not hold the folder %q as it was last synced", foldersync.ErrNotOwner, stream)
}

// localOwner implements [foldersync.Owner] for one space.
type localOwner struct {
	owner admin.Owner
	space string
}

func (l localOwner) Cutoff(ctx context.Context, stream string, age time.Duration) (time.Time, uint64, error) {
	cutoff, err := l.owner.StreamCutoff(ctx, admin.CutoffRequest{Space: l.space, Stream: stream, Age: age})
	return cutoff.Now, cutoff.Position, err
}

func (l localOwner) DeleteBlobs(ctx context.Context, stream string, retirement client.Cursor, ids []client.BlobID) (int64, error) {
	return l.owner.DeleteBlobs(ctx, admin.BlobDeletion{Space: l.space, Stream: stream, Retirement: retirement.String(), IDs: ids})
}

func (l localOwner) LostBlobs(ctx context.Context, stream string) ([]client.BlobID, error) {
	return l.owner.LostBlobs(ctx, admin.StreamRef{Space: l.space, Name: stream})
}

func (l localOwner) ProtectedBlobs(ctx context.Context, stream string) ([]client.BlobID, error) {
	return l.owner.ProtectedBlobs(ctx, admin.StreamRef{Space: l.space, Name: stream})
}

func (l localOwner) BackupExpiry(ctx context.Context) string {
	folder, folderErr := l.owner.Backups(ctx)
	offsite, offsiteErr := l.owner.Offsite(ctx)
	if folderErr != nil || offsiteErr != nil {
		return admin.UnknownExpiry
	}
	return admin.DescribeExpiry(folder, offsite.Backups)
}
