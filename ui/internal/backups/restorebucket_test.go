package backups

import (
	"context"
	"errors"
	"net/http"
	"testing"

	"hearth/internal/bucket"
	"hearth/internal/bucket/buckettest"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

var sampleBucket = admin.Bucket{URL: "s3://home/x", Endpoint: "http://127.0.0.1:1", Region: "r", KeyID: "id", Secret: "hidden-value"}

// bucketRestorer accepts only the key of sampleBucket.
type bucketRestorer struct{ fakeRestorer }

func (bucketRestorer) PreviewRestore(_ context.Context, r computer.RestoreRequest, _ func(done, total uint64)) (p computer.RestorePreview, err error) {
	if r.Bucket.Secret != sampleBucket.Secret {
		err = errors.New("the key is wrong")
	}
	p.URL = sampleBucket.URL + "/newest.backup.age"
	if r.Bucket.URL == "" { // the recovery file names the places
		p = computer.RestorePreview{SourceNotes: []string{"a newer backup is damaged"}}
		p.Request = computer.RestoreRequest{File: "/mnt/nas/newest.backup.age", RecoveryFile: r.RecoveryFile}
	}
	return p, err
}

func chooseRecoveryFile(h *screentest.Harness) string {
	path := newRecoveryFile(h.T, recovery.Places{})
	h.TapDialog("Choose recovery file…")
	h.Submit(path)
	return path
}

func TestRestoreFromBucketAfterFailedStart(t *testing.T) {
	h := screentest.New(t)
	var got computer.RestoreRequest
	restorer := bucketRestorer{fakeRestorer{request: &got, restore: func(context.Context) error { return nil }}}
	ShowStartupProblem(h.Env, h.Frame, &fakeStartup{Restorer: restorer, cause: computer.CauseMissingDatabase}, nil, nil)
	uitest.TapText(t, h.Frame.Content(), "Restore a backup…")
	h.TapDialog("Bucket…")

	mistyped := sampleBucket
	mistyped.Secret = "typo"
	fillBucket(h.Dialog(), mistyped)
	h.TapDialog("Continue")
	uitest.WantText(t, h.Dialog(), "choose its recovery file")
	key := chooseRecoveryFile(h)
	h.TapDialog("Continue")
	uitest.WantText(t, h.Dialog(), "The key is wrong.", sampleBucket.URL, sampleBucket.Endpoint, "key.txt")

	fillBucket(h.Dialog(), sampleBucket)
	h.TapDialog("Continue")
	h.TapDialog("Other backup…")
	h.TapDialog("Bucket…")
	h.TapDialog("Continue")
	h.TapDialog("Restore")
	previewed := sampleBucket
	previewed.URL += "/newest.backup.age"
	if want := (computer.RestoreRequest{Bucket: previewed, RecoveryFile: key}); got != want {
		t.Errorf("request = %#v, want %#v", got, want)
	}
}

func TestBucketCommandNamesTheVariables(t *testing.T) {
	h := screentest.New(t)
	h.Env.Restorer = fakeRestorer{service: true}
	d := NewRestoreDialog(h.Env, h.Frame, nil, nil)
	d.OpenBucket(admin.Bucket{})
	uitest.WantNoText(t, h.Dialog(), "Secret")
	fillBucket(h.Dialog(), sampleBucket)
	chooseRecoveryFile(h)
	h.TapDialog("Continue")
	uitest.WantText(t, h.Dialog(), "AWS_SECRET_ACCESS_KEY", "Copy command")
	h.TapDialog("Cancel")

	d.OpenRemoteBucket(admin.Bucket{})
	h.Drain()
	uitest.WantText(t, h.Dialog(), "RECOVERY-FILE", "AWS_SECRET_ACCESS_KEY")
}

// workingRestorer calls work instead of restoring.
type workingRestorer struct {
	fakeRestorer
	work func(ctx context.Context, progress func(done, total uint64))
}

func (r workingRestorer) Restore(ctx context.Context, _ computer.RestoreRequest, progress func(done, total uint64)) error {
	r.work(ctx, progress)
	return nil
}

func TestRestoreShowsOutage(t *testing.T) {
	server := buckettest.Start(t)
	client, err := bucket.Open(server.Config("hearth"), bucket.Owner{})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	h := screentest.New(t)
	h.Env.Restorer = workingRestorer{work: func(ctx context.Context, progress func(done, total uint64)) {
		ctx = bucket.OnOutage(bucket.Patient(ctx), func(error) { server.Intercept(func(http.ResponseWriter, *http.Request) bool { return false }) })
		for range 2 { // a client waits only for a server that has answered before
			if _, err := client.List(ctx, "", false); err != nil {
				t.Fatal(err)
			}
			server.Intercept(buckettest.Down)
		}
		h.Drain()
		uitest.WantText(t, h.Dialog(), "Restoring…", "Waiting for the bucket", "Cancel")

		progress(0, 100)
		h.Drain()
		uitest.WantText(t, h.Dialog(), "Restoring…")
		uitest.WantNoText(t, h.Dialog(), "Waiting")
	}}
	NewRestoreDialog(h.Env, h.Frame, func() {}, func(*Restored) {}).Open("a.backup")
	h.Drain()
	h.TapDialog("Restore")
}
