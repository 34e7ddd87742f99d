package server

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"

	"filippo.io/age"

	"hearth/app/internal/config"
	"hearth/internal/bucket/buckettest"
	"hearth/internal/testutil/archivetest"
	"hearth/relay/admin"
)

// startOffsite starts a relay with daily backups to a bucket.
func startOffsite(t *testing.T) (*Server, *buckettest.Server) {
	t.Helper()
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	srv := startServer(t, config.File{})
	s3 := buckettest.Start(t)
	change := admin.OffsiteChange{
		Bucket: new(admin.Bucket(s3.Config("relay"))), Every: new(24 * time.Hour), Recipient: new(identity.Recipient().String()),
	}
	if err := srv.ChangeOffsite(t.Context(), change); err != nil {
		t.Fatal(err)
	}
	return srv, s3
}

func readOffsite(t *testing.T, srv *Server) admin.Offsite {
	t.Helper()
	o, err := srv.Offsite(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// A change that cannot be saved leaves the previous plan, even while its bucket is away.
func TestChangeOffsiteUnsaved(t *testing.T) {
	t.Parallel()
	srv, s3 := startOffsite(t)
	s3.Intercept(buckettest.Down)
	if err := os.WriteFile(filepath.Join(srv.settings.Folder.Value, config.FileName), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}

	change := admin.OffsiteChange{Bucket: new(admin.Bucket(buckettest.Start(t).Config("other"))), Keep: new(1)}
	if err := srv.ChangeOffsite(t.Context(), change); err == nil {
		t.Fatal("the change succeeded")
	}
	if o := readOffsite(t, srv); o.Bucket.Endpoint != s3.URL || o.Backups.Keep == 1 {
		t.Errorf("unexpected plan %+v", o)
	}
}

// No answer has the key. Removing the bucket deletes the key, and nothing in the bucket.
func TestOffsiteKey(t *testing.T) {
	t.Parallel()
	srv, s3 := startOffsite(t)
	var answers []any
	add := func(answer any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		answers = append(answers, answer)
	}
	add(srv.BackUpOffsite(t.Context(), admin.Bucket{}))
	add(srv.TestBucket(t.Context(), admin.Bucket{}))
	add(srv.TakeOver(t.Context(), admin.Takeover{}))
	add(srv.Offsite(t.Context()))
	add(srv.Overview(t.Context()))
	add(srv.Settings(t.Context()))
	add(srv.Resources(t.Context()))
	text, err := json.Marshal(answers)
	if err != nil || bytes.Contains(text, []byte(buckettest.Secret)) || bytes.Contains(text, []byte(buckettest.KeyID)) {
		t.Errorf("answers = %s, %v", text, err)
	}

	objects := len(s3.Objects(""))
	if err := srv.ChangeOffsite(t.Context(), admin.OffsiteChange{Bucket: &admin.Bucket{}}); err != nil {
		t.Fatal(err)
	}
	saved := config.Settings{Saved: readSaved(t, srv)}.OffsitePlan()
	if o := readOffsite(t, srv); o.HasKey || o.Bucket.URL != "" || saved.Bucket.HasKey() || saved.Every != 0 || len(s3.Objects("")) != objects {
		t.Errorf("after the removal: %+v", o)
	}
}

// A key can be stored before its bucket and encryption are set up.
func TestUnencryptedBackupOmitsKey(t *testing.T) {
	t.Parallel()
	srv := startServer(t, config.File{})
	secret := admin.Secret{Name: "offsite_secret", Value: buckettest.Secret}
	if err := srv.ChangeResources(t.Context(), admin.ResourceChange{PutSecret: &secret}); err != nil {
		t.Fatal(err)
	}
	b, err := srv.BackUp(t.Context(), "", nil)
	if err != nil {
		t.Fatal(err)
	}

	data, err := archivetest.ReadFile(filepath.Join(srv.settings.Folder.Value, "backups", b.Name))
	if err != nil || bytes.Contains(data, []byte(secret.Value)) || !bytes.Contains(data, []byte(`"port"`)) {
		t.Errorf("the backup has the key or lacks the settings (%v)", err)
	}
}
