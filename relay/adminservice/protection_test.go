package adminservice

import (
	"errors"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/bucket"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
	"hearth/relay/store"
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
		s := backup.State{Folder: "s3://b", Every: day, Listed: true, Kept: aged(3 * time.Hour)}
		c.change(&s)

		unused := backup.State{Folder: "/data/backups"}
		p := bestProtection([]backup.State{unused, s}, c.awake)
		if p.State != c.state || p.Protected != (c.state == admin.ProtectionOK) || !strings.Contains(p.Summary+" "+p.Advice, c.text) {
			t.Errorf("%s: got %+v, want %s and %q", c.name, p, c.state, c.text)
		}
	}
}

func TestSameDisk(t *testing.T) {
	folder := backup.State{Folder: "/home/backups", Every: day, Listed: true, SameDisk: true, Kept: []backup.Kept{{Made: time.Now()}}}
	accepted := folder
	accepted.AcceptSameDisk = true
	memory := backup.State{Folder: "/dev/shm", Every: day, Listed: true, InMemory: true, AcceptSameDisk: true, Kept: folder.Kept}
	bucket := backup.State{Folder: "s3://b", Every: day, Listed: true, Kept: folder.Kept}

	for name, c := range map[string]struct {
		states         []backup.State
		protectedBy    string
		needsAttention bool
	}{
		"alone":           {[]backup.State{folder, {}}, "", true},
		"dismissed":       {[]backup.State{accepted, {}}, "", false},
		"beside a bucket": {[]backup.State{folder, bucket}, "s3://b", false},
		"after a start":   {[]backup.State{folder, {Folder: "s3://b", Every: day}}, "", false},
		"in memory":       {[]backup.State{memory, {}}, "", true},
	} {
		p := bestProtection(c.states, day)
		if p.Protected != (c.protectedBy != "") || strings.Join(p.ProtectedBy, " ") != c.protectedBy || p.NeedsAttention() != c.needsAttention || p.Gap != "" {
			t.Errorf("%s: got %+v", name, p)
		}
	}
}

func TestGapNamesBucket(t *testing.T) {
	kept := []backup.Kept{{Made: time.Now()}}
	folder := backup.State{Folder: "/nas", Every: day, Listed: true, Kept: kept}
	gone := errors.New("no such bucket")
	unlist := func(s *backup.State) { s.Unlisted, s.Kept = gone, kept }
	for name, c := range map[string]struct {
		change func(s *backup.State)
		awake  time.Duration
		want   string
	}{
		"unlisted":      {unlist, day, "The backups in s3://b are not available. Cause: no such bucket. Check the connection, the bucket and its key."},
		"emptied":       {func(*backup.State) {}, day, "There is no backup in s3://b. Back up there now."},
		"stopped":       {func(s *backup.State) { s.Next = time.Time{} }, stopped, "There is no backup in s3://b. Back up there now."},
		"just started":  {unlist, time.Minute, ""},
		"has a warning": {func(s *backup.State) { s.Unlisted, s.Failed = gone, gone }, day, ""},
		"running":       {func(s *backup.State) { s.Running = true }, day, ""},
		"due":           {func(s *backup.State) { s.Next = time.Now().Add(-time.Minute) }, day, ""},
		"unscheduled":   {func(s *backup.State) { s.Every = 0 }, day, ""},
	} {
		s := backup.State{Folder: "s3://b", Every: day, Listing: folder.Listing, Next: time.Now().Add(day)}
		s.Bucket.URL = s.Folder
		c.change(&s)

		p := bestProtection([]backup.State{folder, s}, c.awake)
		if got := strings.TrimSpace(p.Gap + " " + p.GapAdvice); !p.Protected || got != c.want {
			t.Errorf("%s: got %+v, want the gap %q", name, p, c.want)
		}
	}
}

func TestLossIsReportedBesideFailure(t *testing.T) {
	lost := backup.State{
		Folder: "s3://b", Every: day, Listed: true,
		Kept: []backup.Kept{{Made: time.Now()}}, Loss: "a blob",
	}
	folder := backup.State{Folder: "/nas", Every: day, Listing: lost.Listing, Failed: errors.New("full")}
	if p := bestProtection([]backup.State{folder, lost}, day); !p.Loss || p.Gap != "" {
		t.Errorf("beside a failed folder: got %+v", p)
	}

	folder.Unlisted = errors.New("not mounted")
	if p := bestProtection([]backup.State{folder, lost}, day); !strings.Contains(p.Gap, "has lost a blob") {
		t.Errorf("beside a missing folder: got %+v", p)
	}
}

// After a restore, the newest backup may be an old one, whose positions the marker has dropped.
func TestKeyGapWithoutPositions(t *testing.T) {
	file, err := recovery.Generate()
	if err != nil {
		t.Fatal(err)
	}

	key := file.PublicKey("")
	s := backup.State{Folder: "/nas", Recipient: key, Kept: []backup.Kept{{Encrypted: true, Recipient: key}}}
	if got := describeKeyGap(s, []coveredFolder{{seq: 1}}); !strings.Contains(got, "no longer records") {
		t.Errorf("got %q, which must not claim that a folder stays locked", got)
	}
}

// The window chooses its words for corruption by the cause.
func TestProtectionHasCause(t *testing.T) {
	failed := backup.State{Folder: "/nas", Every: day, Listed: true, Failed: &store.CorruptError{}}
	if p := bestProtection([]backup.State{failed}, day); p.Cause != cause.CorruptStream {
		t.Errorf("got %+v", p)
	}
}
