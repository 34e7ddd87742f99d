package relay_test

import (
	"testing"

	"filippo.io/age"

	"hearth/internal/bucket"
	"hearth/internal/bucket/buckettest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/backup"
)

func TestContentAtRisk(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "photo")

	r.s3.Intercept(r.s3.Archive("DEEP_ARCHIVE"))
	r.verify()
	r.waitWarning(problem.BlobsAtRisk, "cold storage")

	r.s3.Intercept(buckettest.Expire)
	r.verify()
	r.put("video", "200")
	r.waitWarning(problem.BlobsAtRisk, "expires current objects")

	r.s3.Intercept(nil)
	r.put("note", "200")
	r.wantWarnings()
}

func TestOffsiteBackupAtRisk(t *testing.T) {
	t.Parallel()
	s3 := buckettest.Start(t)
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	c := s3.Config("offsite")
	plan := backup.Plan{Folder: c.URL, Bucket: c, Keep: 2, Incremental: true, Recipient: key.Recipient().String()}
	options := relay.Options{Offsite: plan}
	r := startBlobRelay(t, t.TempDir(), options)
	r.put("photo", "200")

	backUp := func(hook buckettest.Hook, want bucket.Risk) {
		t.Helper()
		s3.Intercept(hook)
		if b, err := r.Owner().BackUpOffsite(t.Context(), admin.Bucket{}); err != nil || b.Risk != want.Advice() {
			t.Fatalf("got the risk %q, %v; want %q", b.Risk, err, want.Advice())
		}
	}

	backUp(buckettest.Expire, bucket.Expiring)
	r.waitWarning(problem.OffsiteFailed, "expires current objects")

	// The warning outlasts a restart.
	backUp(s3.Archive("DEEP_ARCHIVE"), bucket.Cold)
	r.Stop(t)
	r = startBlobRelay(t, r.dir, options)
	r.waitWarning(problem.OffsiteFailed, "cold storage")

	backUp(nil, "")
	r.wantWarnings()
}
