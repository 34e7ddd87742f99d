package maintenance

import (
	"context"
	"errors"
	"fmt"

	"hearth/internal/base/cause"
	"hearth/internal/bucket"
	"hearth/relay/store/blobstore"
)

// TakeOver makes the data folder the owner of its bucket, and uploads the blobs that only the
// folder blobs has. Unless force is set, it changes nothing if some blobs are in neither place.
func (l *LiveBlobs) TakeOver(ctx context.Context, force bool) error {
	if l.client == nil || l.inventory == nil {
		return l.Store.Check(ctx)
	}

	ctx = bucket.Patient(ctx)
	ownerErr := l.client.CheckOwner(ctx)
	otherRelay := errors.Is(ownerErr, bucket.ErrOtherRelay)
	if ownerErr != nil && !otherRelay && !errors.Is(ownerErr, bucket.ErrOtherCopy) && !errors.Is(ownerErr, bucket.ErrUnclaimed) {
		return ownerErr
	}

	direct := blobstore.NewBucket(l.client, "")
	missing, total, err := l.missing(ctx, direct)
	if err != nil {
		return err
	}
	if otherRelay && len(missing) == total { // otherwise an unencrypted backup has given this relay a new ID
		return ownerErr
	}

	local := l.directory()
	var upload []blobstore.Key
	lost := make(map[blobstore.Stream][]blobstore.Blob)
	for _, m := range missing {
		if size, err := local.Size(ctx, m.stream.Dir(), m.ID); err == nil && size == m.Size {
			upload = append(upload, blobstore.Key{Dir: m.stream.Dir(), ID: m.ID})
		} else {
			m.State = blobstore.Missing
			lost[m.stream] = append(lost[m.stream], m.Blob)
		}
	}
	if len(lost) > 0 && !force {
		return cause.WithHint(fmt.Errorf("%w: %s lacks %d of %d blobs, and nothing was changed", blobstore.ErrIncomplete, l.config, len(missing)-len(upload), total),
			`check blob_store, restore a backup, or give the blobs up with "hearth takeover --force"`)
	}

	if len(upload) > 0 {
		if err := ForgetBucket(l.dir); err != nil { // the upload may be interrupted
			return err
		}
	}
	if err := l.client.Claim(ctx); err != nil {
		return err
	}

	// Verification finds a blob that was corrupt in the folder.
	if err := blobstore.CopyAll(ctx, direct, local, upload, func(blobstore.Key, int, bool) {}); err != nil {
		return err
	}

	// Clients repair the blobs that are marked. A stopped relay finds them after its start.
	if db, running := l.inventory.(blobstore.Database); running {
		for s, blobs := range lost {
			if err := db.MarkBlobs(ctx, s, blobs...); err != nil {
				return err
			}
		}
	}

	if err := l.record(ctx, direct); err != nil {
		return err
	}
	return l.Store.(*blobstore.Bucket).Probe(ctx)
}
