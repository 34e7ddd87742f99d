package restore

import (
	"testing"

	"hearth/app/internal/config"
	"hearth/internal/bucket"
	"hearth/internal/bucket/buckettest"
	"hearth/relay/admin"
)

func TestAdoptBucketKey(t *testing.T) {
	server := buckettest.Start(t)
	h := newHome(t)
	key := func(id string) bucket.Config {
		if id == "" {
			return bucket.Config{}
		}
		return bucket.Config{KeyID: id, Secret: buckettest.Secret}
	}

	for _, c := range []struct{ stored, typed, want string }{
		{"", buckettest.KeyID, buckettest.KeyID},
		{"revoked", buckettest.KeyID, buckettest.KeyID},
		{buckettest.KeyID, "other", buckettest.KeyID},
		{"", "revoked", ""},
		{"revoked", "", "revoked"},
	} {
		folder := t.TempDir()
		settings, err := config.Load(config.ForFolder(folder))
		h.must(err)
		plan := admin.Bucket(server.Config("relay").WithKey(key(c.stored)))
		_, err = settings.SaveOffsite(admin.OffsiteChange{Bucket: &plan, Recipient: &h.publicKey})
		h.must(err)

		err = adoptBucketKey(t.Context(), folder, key(c.typed))
		if got := SavedBucket(folder); got.KeyID != c.want || got.URL != plan.URL || (err != nil) != (c.typed == "revoked") {
			t.Errorf("%+v: the plan has the key %q for %s; error %v", c, got.KeyID, got.URL, err)
		}
	}
}
