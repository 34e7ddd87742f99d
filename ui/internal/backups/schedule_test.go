package backups

import (
	"errors"
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/ui/internal/format"
	"hearth/ui/internal/uitest"
)

func TestSchedule(t *testing.T) {
	s, v := openSettings(t)
	f := v.form.schedule
	s.Values.BackupEvery.Value = 36 * time.Hour
	s.Reload()
	uitest.WantText(t, v.content, "Every 36h", "Keep the last 7", "Each backup copies all files again.")
	uitest.WantNoText(t, v.content, "At any time")

	f.every.SetSelected("Every day")
	s.Values.BackupEvery.Value = format.Day
	s.Drain()
	uitest.WantText(t, v.content, "At any time")

	s.Err = errors.New("the disk is full")
	f.at.SetSelected("At 03:00")
	s.Drain()
	wantChanges(t, s.Harness, admin.BackupChange{BackupEvery: new(format.Day)}, admin.BackupChange{BackupAt: new("03:00")})
	uitest.WantText(t, s.Dialog(), "The disk is full.")
	uitest.WantText(t, v.content, "Every day", "At any time")
}

func TestNewPlan(t *testing.T) {
	daily := admin.BackupChange{BackupEvery: new(format.Day), BackupIncremental: new(true)}
	recommended := admin.BackupChange{BackupKeep: new(7), BackupKeepWeekly: new(4), BackupKeepMonthly: new(12)}

	type changes = []admin.BackupChange
	for name, c := range map[string]struct {
		edit func(*admin.Values)
		want changes
	}{
		"first":            {func(*admin.Values) {}, changes{daily, recommended}},
		"chosen retention": {func(v *admin.Values) { v.BackupKeep.Origin = admin.OriginFile }, changes{daily}},
		"existing plan":    {func(v *admin.Values) { v.BackupFolder.Origin = admin.OriginFile }, changes{{BackupEvery: new(format.Day)}}},
	} {
		t.Run(name, func(t *testing.T) {
			s, v := openSettings(t)
			s.Values.BackupFolder.Origin = admin.OriginDefault
			s.Values.BackupIncremental.Origin = admin.OriginDefault
			c.edit(&s.Values)
			s.Reload()

			v.form.schedule.every.SetSelected("Every day")
			s.Drain()
			wantChanges(t, s.Harness, c.want...)
		})
	}
}

// dailyBackups returns n backups, the newest from a day before now.
func dailyBackups(now time.Time, n int) (list []admin.Backup) {
	for i := range n {
		made := now.Add(-time.Duration(i+1) * format.Day)
		list = append(list, admin.Backup{Name: "hearth-" + made.UTC().Format("20060102-150405") + ".backup.age", Made: made, Bytes: 3e6, Encrypted: true})
	}
	return list
}

func TestShorterRetentionAsksFirst(t *testing.T) {
	s, v := openSettings(t)
	kept := dailyBackups(s.Now, 7)
	v.form.show(s.Values, admin.Backups{Kept: kept})
	keep := v.form.schedule.keep

	keep.SetSelected("Keep the last 3")
	uitest.WantText(t, s.Dialog(), "Keep the last 3?", "deletes 5 of the 7", format.Date(kept[6].Made))
	s.TapDialog("Cancel")
	uitest.WantText(t, v.content, "Keep the last 7")
	wantChanges(t, s.Harness)

	keep.SetSelected("Keep the last 3")
	s.TapDialog("Keep fewer")
	keep.SetSelected("Keep 7 days, 4 weeks and 12 months") // deletes nothing more
	s.Drain()
	wantChanges(t, s.Harness,
		admin.BackupChange{BackupKeep: new(3), BackupKeepWeekly: new(0), BackupKeepMonthly: new(0)},
		admin.BackupChange{BackupKeep: new(7), BackupKeepWeekly: new(4), BackupKeepMonthly: new(12)})
}

func TestShorterRetentionAsksWithoutList(t *testing.T) {
	s, v := openSettings(t)
	v.form.show(s.Values, admin.Backups{Failed: "The share is not mounted."})
	v.form.schedule.keep.SetSelected("Keep the last 1")
	uitest.WantText(t, s.Dialog(), "cannot list the saved backups now")
	wantChanges(t, s.Harness)
}

func TestRememberedRetentionStays(t *testing.T) {
	s, v := openSettings(t)
	s.Values.BackupFolder.Origin = admin.OriginDefault
	s.Values.BackupIncremental.Origin = admin.OriginDefault
	folder := t.TempDir()
	if err := s.Relay.PlanBackups(backup.Plan{Folder: folder, Keep: 7, KeepMonthly: 36}, true); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Env.Owner.BackUp(t.Context(), "", func(_, _ uint64) {}); err != nil {
		t.Fatal(err)
	}

	// The settings are lost, and the user chooses the folder again.
	if err := s.Relay.PlanBackups(backup.Plan{Folder: folder, Keep: 7, InheritWeekly: true, InheritMonthly: true}, true); err != nil {
		t.Fatal(err)
	}
	v.form.show(s.Values, admin.Backups{})
	v.form.save(admin.BackupChange{BackupFolder: &folder})
	s.Drain()
	wantChanges(t, s.Harness,
		admin.BackupChange{BackupFolder: &folder, BackupIncremental: new(true)},
		admin.BackupChange{BackupKeep: new(7), BackupKeepWeekly: new(4), BackupKeepMonthly: new(36)})

	s.Reload()
	uitest.WantText(t, v.content, "Keep 7 days and 36 months")
}
