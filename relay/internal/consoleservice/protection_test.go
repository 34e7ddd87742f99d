package consoleservice

import (
	"errors"
	"strings"
	"testing"
	"time"

	"hearth/internal/admin"
	"hearth/internal/bucket"
	"hearth/relay/backup"
)

func TestJudgeDestination(t *testing.T) {
	aged := func(d time.Duration) []backup.Kept { return []backup.Kept{{Made: time.Now().Add(-d)}} }
	upload := func(s *backup.State, idle time.Duration) {
		s.Running = true
		s.Done, s.Total = 34, 100
		s.ProgressAt = time.Now().Add(-idle)
	}

	const weeks = 21 * day
	for _, c := range []struct {
		name        string
		change      func(s *backup.State)
		awake       time.Duration
		state, text string
	}{
		{"recent", func(*backup.State) {}, weeks, admin.ProtectionOK, "Protected: the last backup in s3://b is 3 hours old."},
		{"one failure", func(s *backup.State) { s.Failed = errors.New("full") }, weeks, admin.ProtectionOK, ""},
		{"takeover", func(s *backup.State) { s.Failed = bucket.ErrOtherCopy }, weeks, admin.ProtectionTakeover, "hearth takeover"},
		{"lost blobs", func(s *backup.State) { s.Kept[0].LostBlobs = 1 }, weeks, admin.ProtectionIncomplete, "verify --repair"},
		{"corrupt stream", func(s *backup.State) { s.Kept[0].Lacking = make([]backup.Lacking, 1) }, weeks, admin.ProtectionIncomplete, "omits"},
		{"cold storage", func(s *backup.State) { s.Kept[0].Risk = "cold" }, weeks, admin.ProtectionIncomplete, ""},
		{"not listed yet", func(s *backup.State) { s.Listed = false }, 0, admin.ProtectionPending, "Checking"},
		{"a day late", func(s *backup.State) { s.Kept = aged(47 * time.Hour) }, weeks, admin.ProtectionOK, ""},
		{"overdue", func(s *backup.State) { s.Kept = aged(49 * time.Hour) }, weeks, admin.ProtectionOverdue, "2 days old"},
		{"overdue and stopped", func(s *backup.State) { s.Kept = aged(weeks) }, stopped, admin.ProtectionOverdue, "Start the relay"},
		{"yearly", func(s *backup.State) {
			s.Every = 365 * day
			s.Kept = aged(60 * day)
		}, weeks, admin.ProtectionOverdue, "shorter interval"},
		{"first upload", func(s *backup.State) {
			s.Kept = nil
			upload(s, time.Hour)
		}, weeks, admin.ProtectionFirstBackup, "first backup to s3://b is running, and 34% done"},
		{"catching up", func(s *backup.State) {
			s.Kept = aged(weeks)
			upload(s, 0)
		}, 3 * time.Hour, admin.ProtectionPending, "21 days old"},
		{"long upload", func(s *backup.State) {
			s.Kept = aged(weeks)
			upload(s, 0)
		}, weeks, admin.ProtectionOverdue, "34% done"},
		{"stuck", func(s *backup.State) {
			s.Kept = aged(weeks)
			upload(s, 7*time.Hour)
		}, 8 * time.Hour, admin.ProtectionOverdue, "no progress"},
	} {
		s := backup.State{Plan: backup.Plan{Folder: "s3://b", Every: day}, Listing: backup.Listing{Listed: true}, Kept: aged(3 * time.Hour)}
		c.change(&s)

		unused := backup.State{Plan: backup.Plan{Folder: "/data/backups"}}
		p := bestProtection([]backup.State{unused, s}, c.awake)
		if p.State != c.state || p.Protected != (c.state == admin.ProtectionOK) || !strings.Contains(p.Summary+" "+p.Advice, c.text) {
			t.Errorf("%s: got %+v, want %s and %q", c.name, p, c.state, c.text)
		}
	}
}
