package relay_test

import (
	"os"
	"path/filepath"
	"testing"

	"filippo.io/age"

	"hearth/internal/bucket/buckettest"
	"hearth/internal/testutil/needtest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
)

// encryptedBackup makes an incremental backup in a folder, which includes the bucket's key.
func (r bucketRelay) encryptedBackup() relay.Restore {
	key, err := age.GenerateX25519Identity()
	r.check(err)
	r.check(r.PlanBackups(backup.Plan{Keep: 1, Recipient: key.Recipient().String(), Incremental: true}, false))
	return relay.Restore{File: r.BackUp(r.t), Identities: []byte(key.String()), Force: true}
}

func TestRestoreIntoBucket(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "kept", "missing", "corrupt")
	restore := r.encryptedBackup()
	r.s3.Delete(r.key("missing"))
	r.s3.Put(r.key("corrupt"), []byte("corrupT"))
	r.verify()
	r.Stop(t)

	relaytest.Restore(t, restore, r.dir)
	r = r.startIn(r.dir)
	r.wantServed("kept", "missing", "corrupt")
	r.wantWarnings()
	if file := r.file("missing"); file != "" {
		t.Errorf("the restore wrote %s", file)
	}
}

func TestRestoreAdoptsBucket(t *testing.T) {
	t.Parallel()
	for _, moveSettings := range []bool{false, true} {
		r := startBucketRelay(t, "old")
		restore := r.encryptedBackup()
		r.put("newer", "200")
		r.Stop(t)
		if moveSettings {
			r.check(os.Remove(r.settings()))
		}

		// Without a listing, the restore could not protect the newer blob.
		r.s3.Intercept(refusing("", 403, "InvalidAccessKeyId", "revoked"))
		_, err := restore.Run(t.Context(), r.dir)
		r.wantError(err, "key is wrong")
		r.s3.Intercept(nil)

		aside := relaytest.Restore(t, restore, r.dir).Aside
		r = r.startIn(r.dir)
		r.verify()
		if freed, err := r.delete(r.Cursor(t, "photos"), "newer"); err != nil || freed != 0 {
			t.Errorf("settings moved %v: freed %d bytes, %v, want 0", moveSettings, freed, err)
		}
		r.check(r.stopped(aside, func(s *relay.ReadOnlyRelay) error {
			v, err := s.Verify(t.Context(), admin.StreamRef{}, nil)
			if !v.Sound() || v.Blobs != 2 {
				t.Errorf("settings moved %v: the previous data has %+v, want 2 blobs", moveSettings, v)
			}
			return err
		}))

		r.check(os.RemoveAll(aside))
		if freed, err := r.delete(r.Cursor(t, "photos"), "newer"); err != nil || freed != 5 {
			t.Errorf("settings moved %v: freed %d bytes, %v, want 5", moveSettings, freed, err)
		}
	}
}

// The previous data only reads the store that it shares with the restored data.
func TestBeforeRestoreDeletesNothing(t *testing.T) {
	t.Parallel()
	for _, r := range []bucketRelay{startBucketRelay(t), {blobRelay: startBlobRelay(t, t.TempDir(), relay.Options{})}} {
		r.put("old", "200")
		restore := r.encryptedBackup()
		r.Stop(t)
		aside := relaytest.Restore(t, restore, r.dir).Aside

		previous := r.startIn(aside)
		_, err := previous.delete(previous.Cursor(t, "photos"), "old")
		r.wantError(err, "unavailable")
		previous.Stop(t)
		r.wantError(r.erase(aside), "nothing was erased")
		r.startIn(r.dir).wantServed("old")
	}
}

func TestRestoreWithLostBucket(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "old")
	restore := r.encryptedBackup()
	r.Stop(t)
	r.emptyBucket()
	r.s3.Intercept(refusing("", 404, "NoSuchBucket", "gone"))
	record := filepath.Join(r.dir, "blob-store")
	_, err := restore.Run(t.Context(), r.dir)
	r.wantError(err, "delete the file "+record)

	r.check(os.Remove(record))
	relaytest.Restore(t, restore, r.dir)
	r.s3.Intercept(nil)
	r.check(r.takeOverStopped(r.dir, false))
	r.startIn(r.dir).wantServed("old")
}

func TestRestoreBesideLiveBucket(t *testing.T) {
	needtest.Long(t, "waits for an unreachable bucket")
	t.Parallel()
	for name, test := range map[string]struct {
		deleted []string
		hook    buckettest.Hook
		local   int // blobs that the restore must write
	}{
		"all":         {},
		"some":        {deleted: []string{"a"}, local: 1},
		"none":        {deleted: []string{"a", "b"}, local: 2},
		"unreachable": {hook: buckettest.Down, local: 2},
	} {
		t.Run(name, func(t *testing.T) {
			r := startBucketRelay(t, "a", "b")
			restore := r.encryptedBackup()
			r.put("newer", "200")
			for _, data := range test.deleted {
				r.s3.Delete(r.key(data))
			}

			wantUnchanged := r.freeze()
			dir := filepath.Join(t.TempDir(), "new")
			r.s3.Intercept(test.hook)
			relaytest.Restore(t, restore, dir)
			r.s3.Intercept(nil)
			if files, _ := filepath.Glob(filepath.Join(dir, "blobs", "*", "*", "*")); len(files) != test.local {
				t.Errorf("the restore wrote %q, want %d blobs", files, test.local)
			}

			restored := r.startIn(dir)
			restored.wantBusy("a")
			restored.waitWarning(problem.Takeover, "another copy")
			wantUnchanged()

			r.check(restored.takeOver(false))
			r.put("late", "503 busy")
			restored.verify()
			restored.wantServed("a", "b", "newer")
			restored.wantWarnings()
		})
	}
}

// An unencrypted backup has neither the relay's identity nor the bucket's key.
func TestTakeOverWithNewID(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "old")
	restored := bucketRelay{blobRelay{t: t, dir: t.TempDir()}, r.s3}
	restored.configure(r.s3.Config("live"))
	relaytest.Restore(t, relay.Restore{File: r.BackUp(t)}, restored.dir)

	restored = restored.startIn(restored.dir)
	restored.waitWarning(problem.BlobsOffline, "hearth takeover")
	r.check(restored.takeOver(false))
	restored.wantServed("old")
	r.put("late", "503 busy")
}
