package config

import (
	"strings"
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/relay/backup"
)

// The folder and the bucket follow the same rules. In saved, X stands for the prefix of the keys.
func TestTimeOfDay(t *testing.T) {
	for _, test := range []struct {
		saved string
		every *time.Duration
		at    *string
		want  string // the schedule, or a part of the error
	}{
		{saved: `{"X_at": " 3:00"}`, want: "daily at 03:00"},
		{saved: `{"X_at": "03:00", "X_every": "0"}`, want: "every 0s"},
		{saved: `{"X_at": "03:00", "X_every": "1h"}`, want: "every 1h"},
		{saved: `{"X_at": "off"}`, want: "every 0s"},
		{saved: `{"X_at": "3 am"}`, want: "such as 03:00"},
		{saved: `{"X_at": 3}`, want: "text in double quotes"},
		{saved: `{"X_keep_weekly": 521}`, want: "between 0 and 520"},
		{saved: `{"X_keep_monthly": -1}`, want: "between 0 and 120"},
		{saved: `{}`, at: new("03:00"), want: "daily at 03:00"},
		{saved: `{}`, at: new("off"), want: "every 0s"},
		{saved: `{}`, at: new("25:00"), want: "between 00:00 and 23:59"},
		{saved: `{}`, every: new(36 * time.Hour), at: new("03:00"), want: "whole days"},
		{saved: `{}`, every: new(time.Duration), at: new("03:00"), want: "cannot have a time of day"},
		{saved: `{"X_every": "6h"}`, at: new("03:00"), want: "daily at 03:00"},
		{saved: `{"X_every": "2d"}`, at: new("03:00"), want: "every 2 days at 03:00"},
		{saved: `{"X_at": "03:00"}`, at: new(""), want: "every 24h"},
		{saved: `{"X_at": "03:00"}`, every: new(6 * time.Hour), want: "every 6h"},
		{saved: `{"X_at": "03:00", "X_every": "0"}`, every: new(7 * day), want: "on Sundays at 03:00"},
	} {
		for _, prefix := range []string{"backup", "offsite"} {
			plan := func() (backup.Plan, error) {
				f, err := ParseFile([]byte(strings.ReplaceAll(test.saved, "X", prefix)))
				if err != nil {
					return backup.Plan{}, err
				}

				s := Settings{ForFolder("data"), f}
				if prefix == "offsite" {
					s, err = s.WithOffsite(admin.OffsiteChange{Every: test.every, At: test.at})
					return s.OffsitePlan(), err
				}
				s, err = s.With(admin.Change{BackupEvery: test.every, BackupAt: test.at})
				return s.BackupPlan(), err
			}

			p, err := plan()
			got := FormatSchedule(p.Every, p.At)
			if err == nil && got != test.want || err != nil && !strings.Contains(err.Error(), test.want) {
				t.Errorf("%s in %s: got %q, %v; want %q", prefix, test.saved, got, err, test.want)
			}
		}
	}
}

func TestScheduleWarnings(t *testing.T) {
	for saved, want := range map[string]string{
		`{"backup_every": "03:00"}`:                     "for a time of day, use backup_at 03:00",
		`{"offsite_every": "1h", "offsite_at": "3:00"}`: `key "offsite_at": ignored: a time of day needs an interval of whole days`,
	} {
		f, err := ParseFile([]byte(saved))
		if err != nil || len(f.warnings) != 1 || !strings.Contains(f.warnings[0], want) {
			t.Errorf("%s: got %q, %v; want %q", saved, f.warnings, err, want)
		}
	}
}
