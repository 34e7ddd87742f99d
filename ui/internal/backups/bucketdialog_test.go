package backups

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/bucket/buckettest"
	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

func TestBucketDialog(t *testing.T) {
	s := openOffsite(t)
	uitest.WantNoText(t, s.View.content, offsiteName)
	uitest.TapText(t, s.View.content, "Backup settings")
	uitest.TapText(t, s.View.content, "Set up…")
	for want, spoil := range map[string]func(*admin.Bucket){
		"Enter the bucket's address": func(b *admin.Bucket) { b.URL = " " },
		"no-such-bucket":             func(b *admin.Bucket) { b.URL = "s3://no-such-bucket/x" },
		"key":                        func(b *admin.Bucket) { b.KeyID = "WRONG" },
	} {
		b := s.bucket
		spoil(&b)
		fillBucket(s.Dialog(), b)
		for _, button := range []string{"Test connection", "Save"} {
			s.TapDialog(button)
			outcome := uitest.FindAll[*widgets.Paragraph](s.Dialog())[1]
			uitest.WantText(t, outcome, want)
			uitest.WantNoText(t, s.Dialog(), buckettest.Secret)
		}
	}

	pasted := s.bucket
	pasted.Secret += " "
	fillBucket(s.Dialog(), pasted)
	s.TapDialog("Test connection")
	uitest.WantText(t, s.Dialog(), "The connection works.")
	s.TapDialog("Cancel")
	s.Reload()
	uitest.WantText(t, s.View.content, "Set up…")
	if left := s.server.Objects(""); len(left) > 0 {
		t.Errorf("the test left %d objects", len(left))
	}
}

func TestOffsiteSetUpEndsWithTheFile(t *testing.T) {
	offsite := openOffsite(t)
	offsite.Values.BackupRecipient.Value = ""
	offsite.Values.BackupKeepWeekly.Origin = admin.OriginDefault
	s := keyFixture{Harness: offsite.Harness, path: filepath.Join(t.TempDir(), "recovery.txt")}
	server := offsite.server

	var changes []admin.OffsiteChange
	refusal := errors.New("the relay is stopping")
	plan := s.OnChangeOffsite
	s.OnChangeOffsite = func(c admin.OffsiteChange) error {
		changes = append(changes, c)
		if len(changes) == 1 {
			return refusal
		}
		if c.Recipient != nil {
			s.Values.BackupRecipient.Value = *c.Recipient
		}
		return plan(c)
	}

	first := admin.Bucket(server.Config("first"))
	openBucketDialog(s.Env, s.Frame, admin.Offsite{})
	fillBucket(s.Dialog(), first)
	s.TapDialog("Save")
	s.TapDialog("Back")
	s.TapDialog("Save")
	if len(changes) > 0 || len(server.Objects("")) > 0 {
		t.Fatal("the bucket is in use before the file is saved")
	}

	s.TapDialog("Save recovery file…")
	s.Submit(s.path)
	uitest.WantText(t, s.Dialog(), "relay is stopping")
	s.TapDialog("Save") // with the same file
	uitest.WantText(t, s.Dialog(), first.URL+" at "+first.Endpoint, "bucket key is not in the file")
	s.TapDialog("Done")

	file := s.read(s.path)
	if c := changes[1]; !file.Has(*c.Recipient) {
		t.Errorf("change = %+v", c)
	}
	if c := changes[2]; *c.Keep != 7 || *c.KeepWeekly != 4 || *c.KeepMonthly != 12 {
		t.Errorf("retention = %+v", c)
	}

	second := admin.Bucket(server.Config("second"))
	openBucketDialog(s.Env, s.Frame, admin.Offsite{Bucket: first})
	fillBucket(s.Dialog(), second)
	s.TapDialog("Save")
	uitest.WantText(t, s.Dialog(), "may not name this place yet")
	s.TapDialog("Choose recovery file…")
	s.Submit(s.path)

	if file := s.read(s.path); file.Bucket != second.URL || file.Endpoint != second.Endpoint {
		t.Errorf("the file names %v", file.Places)
	}
	data, err := os.ReadFile(s.path)
	if text := string(data); err != nil || strings.Contains(text, second.Secret) || strings.Contains(text, second.KeyID) {
		t.Errorf("the file has the bucket's key, or %v", err)
	}
}

// Removing a bucket leaves its retention in the settings, and its backups in the bucket.
func TestNewBucketPlanNeverKeepsLess(t *testing.T) {
	s := openOffsite(t)
	plan := s.OnChangeOffsite
	s.OnChangeOffsite = func(c admin.OffsiteChange) error {
		if c.Bucket != nil {
			c.Keep = cmp.Or(c.Keep, new(30))
			c.KeepMonthly = cmp.Or(c.KeepMonthly, new(36))
		}
		return plan(c)
	}
	s.setUp()

	offsite, err := s.Env.Owner.Offsite(t.Context())
	if got := admin.RetentionOf(offsite.Backups).String(); err != nil || got != "30 days, 4 weeks and 36 months" {
		t.Errorf("retention = %s, %v", got, err)
	}
}
