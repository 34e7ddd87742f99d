package foldersync

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"hearth/app/internal/remote"
	"hearth/internal/admin"
	"hearth/relay/client"
	"hearth/relay/consolehttp"
)

// ErrNotOwner means that the given data folder has no owner's rights on the folder's relay.
var ErrNotOwner = errors.New("only the relay's computer or an administrator can free up space")

// WithCleanup calls do with a clean-up that has the owner's rights of the relay or link that
// runs on the data folder relayData.
func WithCleanup(ctx context.Context, o Options, relayData string, do func(*Cleanup) error) error {
	relay, run, err := remote.AttachOwner(ctx, relayData)
	if err != nil {
		return err
	}
	if relay == nil {
		return fmt.Errorf("%w, and no relay is running on %s", ErrNotOwner, relayData)
	}
	defer relay.Close()

	owner, _ := admin.Adapt(relay)
	space, err := findSpace(ctx, owner, o)
	if refusal, ok := errors.AsType[*consolehttp.Refusal](err); ok && refusal.Status == http.StatusForbidden {
		return fmt.Errorf("%w; %w", ErrNotOwner, err)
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
	asOwner.space = space

	c, err := OpenCleanup(ctx, asOwner, localOwner{owner: owner, space: space})
	if errors.Is(err, ErrInUse) {
		return errors.New("another clean-up of this folder is running")
	}
	if err != nil {
		return err
	}

	if chosen.AccessKey != run.Token {
		c.checkRelay = func(ctx context.Context, log *replica) error { return checkSameRelay(ctx, o, c.name, log) }
	}

	err = do(c)
	return errors.Join(err, c.Close())
}

// checkSameRelay appends an empty entry to log, and looks for it at the folder's own address. A
// restored copy of the relay has the same identities, so nothing else tells the two apart.
func checkSameRelay(ctx context.Context, o Options, name string, log *replica) error {
	stream, err := o.withDefaults().openStream(ctx, name)
	if err != nil {
		return err
	}
	defer stream.Close()

	if err := log.stream.Push(encodeEntry(entry{format: format2})); err != nil {
		return err
	}
	if err := log.stream.Flush(ctx); err != nil {
		return err
	}
	if err := log.update(ctx); err != nil {
		return err
	}

	cursor, err := log.index.cursor()
	if err != nil {
		return err
	}

	found, err := hasCursor(ctx, stream, cursor)
	if err == nil && !found {
		return fmt.Errorf("%w, and the relay here is only a copy of the one with which the folder syncs", ErrNotOwner)
	}
	return err
}

// findSpace returns the space that holds the folder's stream. It compares identities,
// because the folder may use another space's key, or another relay with a stream of its name.
func findSpace(ctx context.Context, owner admin.Owner, o Options) (string, error) {
	x, m, err := openHistory(o.Data, o.Dir)
	if err != nil {
		return "", err
	}
	defer x.Close()

	cursor, err := x.cursor()
	if err != nil {
		return "", err
	}

	for s, err := range admin.AllStreams(ctx, owner) {
		if err != nil || s.Name == m.Stream && s.Identity == cursor.Stream.String() {
			return s.Space, err
		}
	}
	return "", fmt.Errorf("%w, and the relay here does not hold the folder %q as it was last synced", ErrNotOwner, m.Stream)
}

// BackupExpiry says in sentences how long the relay's backups keep what the clean-up removes.
func (c *Cleanup) BackupExpiry(ctx context.Context) string {
	l, ok := c.owner.(localOwner)
	if !ok {
		return admin.UnknownExpiry
	}

	folder, folderErr := l.owner.Backups(ctx)
	offsite, offsiteErr := l.owner.Offsite(ctx)
	if folderErr != nil || offsiteErr != nil {
		return admin.UnknownExpiry
	}
	return admin.DescribeExpiry(folder, offsite.Backups)
}

// localOwner implements [Owner] for one space.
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
	return l.owner.LostBlobs(ctx, admin.StreamName{Space: l.space, Name: stream})
}

func (l localOwner) ProtectedBlobs(ctx context.Context, stream string) ([]client.BlobID, error) {
	ids, err := l.owner.ProtectedBlobs(ctx, admin.StreamName{Space: l.space, Name: stream})
	if refusal, ok := errors.AsType[*consolehttp.Refusal](err); ok && refusal.Status == http.StatusNotFound {
		return nil, nil // an earlier release does not tell
	}
	return ids, err
}
