package blobstore

import (
	"context"
	"errors"
	"time"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// checkTime is the time after which a check starts no further blob, so that a slow disk
// answers before the client gives up.
const checkTime = 2 * time.Second

var conditions = map[State]protocol.BlobCondition{
	Intact:  protocol.BlobIntact,
	Missing: protocol.BlobMissing,
	Corrupt: protocol.BlobCorrupt,
}

// CheckBlobs verifies blobs, records the results, and returns those of at least the first blob.
// It returns [ErrOffline] during an outage.
func (svc *Service) CheckBlobs(ctx context.Context, s Stream, ids []protocol.BlobID) (results []protocol.BlobCondition, err error) {
	if err := Check(ctx, svc.Store, svc.Database); err != nil {
		return nil, err
	}

	start := time.Now()
	for _, id := range ids {
		condition, err := svc.checkBlob(ctx, s, id)
		if err != nil {
			return nil, err
		}

		results = append(results, condition)
		if time.Since(start) > checkTime {
			break
		}
	}
	return results, nil
}

func (svc *Service) checkBlob(ctx context.Context, s Stream, id protocol.BlobID) (protocol.BlobCondition, error) {
	b, err := svc.Database.Blob(ctx, s, id)
	if errors.Is(err, ErrNotFound) {
		return protocol.BlobUnknown, nil
	}
	if err != nil {
		return 0, err
	}

	if PropertiesOf(svc.Store).MeteredReads {
		return svc.checkSize(ctx, s, b)
	}

	recorded := b.State
	v := Verifier{Store: svc.Store, Inventory: svc.Database}
	if err := v.verifyBlob(ctx, s, &b, &Result{Lost: make(map[store.Ref]uint64)}); err != nil {
		return 0, err
	}

	if b.State != recorded {
		_ = svc.Database.MarkBlobs(ctx, s, b) // the answer also holds on a full disk
	}
	return conditions[b.State], nil
}

// checkSize checks a blob without reading it. A bucket keeps checksums of its own.
func (svc *Service) checkSize(ctx context.Context, s Stream, b Blob) (protocol.BlobCondition, error) {
	size, err := svc.Size(ctx, s, b.ID)
	switch {
	case errors.Is(err, ErrNotFound):
		return protocol.BlobMissing, nil
	case err != nil:
		return 0, err
	case size != b.Size || b.State != Intact:
		return protocol.BlobCorrupt, nil
	}
	return protocol.BlobIntact, nil
}
