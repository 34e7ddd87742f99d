package backups

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"filippo.io/age"
	"fyne.io/fyne/v2"

	"hearth/internal/bucket"
	"hearth/internal/bucket/buckettest"
	"hearth/internal/retention"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/ui/internal/format"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// offsiteFixture is the Backups screen of a relay that has a recovery key.
type offsiteFixture struct {
	*screentest.Fixture[*Screen]
	server *buckettest.Server
	bucket admin.Bucket
}

func openOffsite(t *testing.T) offsiteFixture {
	t.Helper()
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	server := buckettest.Start(t)
	s, _ := openBackups(t)
	planOffsite(s.Harness)
	s.Values.BackupRecipient.Value = key.Recipient().String()
	s.Reload()
	return offsiteFixture{s, server, admin.Bucket(server.Config("my backups"))}
}

// planOffsite makes the harness apply changes to its relay, as the program does.
func planOffsite(h *screentest.Harness) {
	saved := backup.Plan{Keep: retention.DefaultKeep}
	h.OnChangeOffsite = func(c admin.OffsiteChange) error {
		p := saved
		p.Every = *cmp.Or(c.Every, &p.Every)
		p.Keep = *cmp.Or(c.Keep, &p.Keep)
		p.KeepWeekly = *cmp.Or(c.KeepWeekly, &p.KeepWeekly)
		p.KeepMonthly = *cmp.Or(c.KeepMonthly, &p.KeepMonthly)
		p.At = *cmp.Or(c.At, &p.At)
		p.Limit = *cmp.Or(c.Limit, &p.Limit)
		p.Recipient = h.Values.BackupRecipient.Value
		if c.Bucket != nil {
			p.Bucket = bucket.Config(*c.Bucket).OrKey(p.Bucket)
		}
		if p.Bucket.URL == "" {
			p = backup.Plan{Keep: p.Keep}
		}

		if err := h.Relay.PlanOffsite(p, c.Bucket != nil); err != nil {
			return err
		}
		saved = p
		return nil
	}
}

// fillBucket types b into the visible fields of a dialog.
func fillBucket(dialog fyne.CanvasObject, b admin.Bucket) {
	values := []string{b.URL, b.Endpoint, b.Region, b.KeyID, b.Secret}
	for i, e := range uitest.FindAll[*widgets.Entry](dialog) {
		e.SetText(values[i])
	}
}

func (s offsiteFixture) setUp() {
	s.T.Helper()
	uitest.TapText(s.T, s.View.offsiteForm.offer, "Set up…")
	fillBucket(s.Dialog(), s.bucket)
	s.TapDialog("Save")
	s.TapDialog("Later")
	if s.Dialog() != nil {
		s.T.Fatalf("the dialog is still open:\n%s", uitest.VisibleText(s.Dialog()))
	}
	s.Reload()
}

func (s offsiteFixture) backUp() {
	uitest.TapText(s.T, s.View.MainAction(), "Back up now")
	s.Drain()
	s.Reload()
}

func TestOffsitePlan(t *testing.T) {
	s := openOffsite(t)
	c := s.View.offsiteForm
	s.setUp()
	uitest.WantText(t, s.View.offsite.content, "Last backup: never.")
	uitest.WantText(t, c.plan, s.bucket.URL, "Every day", "Keep 7 days, 4 weeks and 12 months", "No limit")
	uitest.WantNoText(t, c.offer, "Set up…")

	c.schedule.every.SetSelected("Every week")
	c.schedule.at.SetSelected("At 03:00")
	c.schedule.keep.SetSelected("Keep the last 3")
	c.limit.SetSelected("10 MB/s")
	s.Drain()
	s.Reload()
	uitest.TapText(t, c.plan, "Change…") // keeps the stored key and the schedule
	uitest.WantText(t, s.Dialog(), s.bucket.Endpoint, "Empty for the stored bucket key")
	s.TapDialog("Save")
	s.backUp()
	if o := c.state; o.Backups.Every != 7*format.Day || admin.RetentionOf(o.Backups) != (retention.Policy{Keep: 3}) || o.Limit != 10e6 || len(o.Backups.Kept) != 1 {
		t.Fatalf("state = %+v, want a weekly plan that keeps 3, a limit and one backup", o)
	}

	uitest.WantText(t, c.plan, "At 03:00")

	var chosen admin.Bucket
	s.Env.RestoreBucket = func(b admin.Bucket) { chosen = b }
	s.View.list.SelectRow(slices.IndexFunc(s.View.list.backups, func(b listedBackup) bool { return b.destination() == offsiteName }))
	uitest.TapText(t, s.View.content, "Restore…")
	if want := (admin.Bucket{URL: s.bucket.URL + "/" + c.state.Backups.Kept[0].Name, Endpoint: s.bucket.Endpoint}); chosen != want {
		t.Errorf("Restore… opens %#v, want %#v", chosen, want)
	}

	before := s.server.Objects("")
	uitest.TapText(t, c.plan, "Remove…")
	s.TapDialog("Remove")
	s.Reload()
	uitest.WantText(t, c.offer, "Set up…")
	uitest.WantNoText(t, s.View.list.content, offsiteName)
	if !maps.EqualFunc(before, s.server.Objects(""), func(a, b []byte) bool { return string(a) == string(b) }) {
		t.Error("removing the plan changed the bucket")
	}
}

func TestOffsiteFailureAndCancel(t *testing.T) {
	s := openOffsite(t)
	c := s.View.offsite
	s.setUp()
	s.server.Intercept(func(w http.ResponseWriter, _ *http.Request) bool {
		buckettest.Refuse(w, http.StatusForbidden, "InvalidAccessKeyId", "revoked")
		return true
	})
	s.backUp()
	uitest.WantText(t, c.content, "Backup failed. ")
	uitest.WantText(t, s.View.home.content, "Backed up and verified.")

	s.server.Intercept(nil)
	s.backUp()
	uitest.WantNoText(t, c.content, "failed")

	// The backup runs on another goroutine, and its upload waits until the end of the test.
	uploading := make(chan struct{})
	signal := sync.OnceFunc(func() { close(uploading) })
	s.server.Intercept(func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodPut {
			return false
		}
		signal()
		<-t.Context().Done()
		return true
	})
	done := make(chan error)
	queue := s.Env.RunAsync
	s.Env.RunAsync = func(work func(context.Context) (func(), error), _ func(error)) {
		go func() {
			_, err := work(t.Context())
			done <- err
		}()
	}
	s.View.backUpOffsite()
	s.Env.RunAsync = queue
	<-uploading
	s.Reload()
	uitest.WantText(t, c.content, "A backup is running.")
	if !s.Env.Uploading {
		t.Error("quitting would not mention the upload")
	}

	uitest.TapText(t, c.content, "Cancel")
	if err := <-done; !errors.Is(err, context.Canceled) || s.Env.Uploading {
		t.Errorf("after Cancel: error = %v, uploading = %t", err, s.Env.Uploading)
	}
	s.Reload()
	uitest.WantText(t, c.content, "Backup cancelled.")
	uitest.WantNoText(t, c.content, "failed")
}

func TestFailureAtHomeDoesNotStopUpload(t *testing.T) {
	s := openOffsite(t)
	s.setUp()
	s.Env.Owner = fakeBackup{s.Env.Owner, func(context.Context, func(done, total uint64)) (admin.Backup, error) {
		return admin.Backup{}, errors.New("the disk is broken")
	}}
	s.backUp()
	uitest.WantText(t, s.View.home.content, "Backup failed. The disk is broken.")
	uitest.WantText(t, s.View.offsite.content, "Backed up and verified.", "Last backup: just now")
}

func TestBucketAloneLeavesDataFolderEmpty(t *testing.T) {
	s := openOffsite(t)
	s.Values.Folder.Value = "/srv"
	s.setUp()
	s.backUp()
	if list := s.View.list.backups; len(list) != 1 || list[0].destination() != offsiteName {
		t.Errorf("backups = %+v, want one off-site", list)
	}
}

func TestScheduledUploadShowsProgress(t *testing.T) {
	_, v := openBackups(t)
	v.show(screenState{offsite: admin.Offsite{
		Bucket: admin.Bucket{URL: "s3://home/x"}, Note: "The bucket keeps versions.",
		Backups: admin.Backups{Keep: 7, Running: true, Done: 30e6, Total: 80e6},
	}})
	uitest.WantText(t, v.content, "Uploading… 30 MB of 80 MB", "The bucket keeps versions.")
}

func TestTakeOver(t *testing.T) {
	old := openOffsite(t)
	old.setUp()
	old.backUp()

	// The copy has the same identity in another data folder.
	identity, err := os.ReadFile(filepath.Join(filepath.Dir(old.View.state.home.Folder), "identity.pem"))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "identity.pem"), identity, 0o600); err != nil {
		t.Fatal(err)
	}
	h := screentest.NewIn(t, dir)
	h.Values = old.Values
	planOffsite(h)
	s := offsiteFixture{screentest.Open(h, New(h.Env, h.Frame)), old.server, old.bucket}
	s.Reload()
	s.setUp()
	uitest.WantText(t, s.View.content, "Another copy of this relay owns", "Automatic backups are paused", ".backup.age")
	if shown := uitest.VisibleText(s.View.content); strings.Count(strings.ToLower(shown), "take over") != 1 {
		t.Errorf("the takeover is not offered exactly once:\n%s", shown)
	}

	uitest.TapText(t, s.View.content, "Take over…")
	uitest.WantText(t, s.Dialog(), "The other copy of this relay stops")
	s.TapDialog("Take over")
	s.Reload()
	uitest.WantNoText(t, s.View.content, "Another copy")
	uitest.WantNoText(t, s.View.content, "paused")

	old.backUp()
	uitest.WantText(t, old.View.content, "Take over…", "Not backed up: this relay needs the takeover")
}

// foreignContent is a relay whose content bucket belongs to another copy, and is incomplete.
type foreignContent struct{ admin.Owner }

func (foreignContent) Offsite(context.Context) (admin.Offsite, error) {
	return admin.Offsite{Foreign: []string{"s3://home/content"}}, nil
}

func (foreignContent) TakeOver(context.Context, admin.Takeover) ([]string, error) {
	return nil, errors.New("the bucket lacks blobs")
}

func TestTakeOverWithoutPlan(t *testing.T) {
	s, v := openBackups(t)
	s.Env.Owner = foreignContent{s.Env.Owner}
	s.Reload()
	uitest.TapText(t, v.content, "Take over…")
	s.TapDialog("Take over")
	uitest.WantText(t, s.Dialog(), "The bucket lacks blobs.")
	uitest.WantText(t, v.content, "s3://home/content", "Take over…")
}
