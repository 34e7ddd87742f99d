package admin

import (
	"testing"
	"time"

	"hearth/internal/retention"
)

func TestDescribeExpiry(t *testing.T) {
	const (
		day    = 24 * time.Hour
		pauses = " If scheduled backups pause or are postponed, the data stays longer."
	)
	some := make([]Backup, 1)
	plan := func(every time.Duration, keep, weekly, monthly int) Backups {
		return Backups{Every: every, Keep: keep, KeepWeekly: weekly, KeepMonthly: monthly, Kept: some}
	}

	for _, test := range []struct {
		folder, offsite Backups
		want            string
	}{
		{want: "The relay lists no backup that keeps the data."},
		{folder: plan(0, 7, 0, 0), want: "Backups keep the data until you have made 7 more."},
		{folder: plan(6*time.Hour, 3, 0, 0), want: "Backups keep the data for up to 18 hours." + pauses},
		{folder: plan(time.Hour, 60, 4, 0), want: "Backups keep the data for up to 60 days." + pauses},
		{folder: plan(day, 7, 60, 12), want: "Backups keep the data for up to 60 weeks." + pauses},
		{folder: plan(90*day, 1, 0, 4), want: "Backups keep the data for up to 360 days." + pauses},
		{folder: plan(365*day, 1000, 0, 0), want: "Backups keep the data for up to 365000 days." + pauses},
		{
			folder: plan(day, 7, 0, 0), offsite: plan(day, 7, 4, 12),
			want: "Backups keep the data for up to 7 days. Off-site backups keep the data for up to 12 months." + pauses,
		},
		{offsite: Backups{Keep: 2, Failed: "unreachable"}, want: "Off-site backups keep the data until you have made 2 more."},
		{folder: Backups{Others: some}, want: "Backups from before a restore or a lost database stay until you delete them."},
	} {
		if got := DescribeExpiry(test.folder, test.offsite); got != test.want {
			t.Errorf("got  %q\nwant %q", got, test.want)
		}
	}
}

func TestDescribeLossOfBackupsInOneSecond(t *testing.T) {
	made := time.Date(2026, 3, 4, 5, 6, 7, 0, time.UTC)
	plan := Backups{Keep: 1, KeepMonthly: 6, Kept: []Backup{{Made: made}, {Made: made}}}
	date := func(t time.Time) string { return t.Format(time.DateOnly) }

	got := DescribeLoss(retention.Policy{Keep: 1}, plan, made.Add(time.Second), date)
	if want := "The next backup deletes 2 of the 2 saved backups. The oldest of these is from 2026-03-04."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestErasureClaimsOnlyKnownBackups(t *testing.T) {
	const expiry = "Backups keep the data for up to 7 days."
	for _, test := range []struct {
		erasure Erasure
		want    string
	}{
		{Erasure{BackupExpiry: expiry, Backups: []string{"a"}}, expiry},
		{Erasure{BackupExpiry: expiry, OffsiteBackups: []string{"a"}}, expiry},
		{Erasure{BackupExpiry: noBackupListed}, noBackupListed},
		{Erasure{BackupExpiry: expiry}, "No backup is known to hold this stream, so do not count on one. An older or unlisted backup may still have a copy. " + expiry},
	} {
		lines := test.erasure.Consequences(func(uint64) string { return "0 B" })
		if got := lines[len(lines)-2]; got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}
