package restore

import (
	"context"
	"errors"
	"time"

	"hearth/app/internal/config"
	"hearth/internal/bucket"
	"hearth/relay/admin"
)

// keyTestTimeout limits the test of one key, because the relay is stopped meanwhile.
const keyTestTimeout = 20 * time.Second

// adoptBucketKey stores the key that was typed for a restore, if the off-site plan has no working
// one and its bucket accepts it. A stored key that works stays, because the typed one may be read-only.
func adoptBucketKey(ctx context.Context, folder string, typed bucket.Config) error {
	if !typed.HasKey() {
		return nil
	}

	settings, err := config.Load(config.ForFolder(folder))
	if err != nil {
		return err
	}
	saved := settings.OffsitePlan().Bucket
	replacement := saved.WithKey(typed)
	if saved.URL == "" || saved == replacement {
		return nil
	}

	if saved.HasKey() {
		err := testKey(ctx, saved)
		if err == nil || errors.Is(err, bucket.ErrUnreachable) || errors.Is(err, context.DeadlineExceeded) {
			return err
		}
	}
	if err := testKey(ctx, replacement); err != nil {
		return err
	}

	_, err = settings.SaveOffsite(admin.OffsiteChange{Bucket: new(admin.Bucket(replacement))})
	return err
}

// testKey returns nil if c's key can list its prefix.
func testKey(ctx context.Context, c bucket.Config) error {
	ctx, cancel := context.WithTimeout(ctx, keyTestTimeout)
	defer cancel()

	client, err := bucket.Open(c, bucket.Owner{})
	if err != nil {
		return err
	}
	defer client.Close()

	_, err = client.List(ctx, "", false)
	return err
}
