package backups

import (
	"errors"
	"slices"
	"testing"
	"time"

	"hearth/relay/backup"
	"hearth/relay/console"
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
	wantChanges(t, s.Harness, console.BackupChange{BackupEvery: new(format.Day)}, console.BackupChange{BackupAt: new("03:00")})
	uitest.WantText(t, s.Dialog(), "The disk is full.")
	uitest.WantText(t, v.content, "Every day", "At any time")
}

func TestNewPlan(t *testing.T) {
	daily := console.BackupChange{BackupEvery: new(format.Day), BackupIncremental: new(true)}
	recommended := console.BackupChange{BackupKeep: new(7), BackupKeepWeekly: new(4), BackupKeepMonthly: new(12)}

	type changes = []console.BackupChange
	for name, c := range map[string]struct {
		edit func(*console.Values)
		want changes
	}{
		"first":            {func(*console.Values) {}, changes{daily, recommended}},
		"chosen retention": {func(v *console.Values) { v.BackupKeep.Origin = console.OriginFile }, changes{daily}},
		"earlier relay":    {func(v *console.Values) { v.BackupKeepWeekly.Origin = "" }, changes{daily}},
		"existing plan":    {func(v *console.Values) { v.BackupFolder.Origin = console.OriginFile }, changes{{BackupEvery: new(format.Day)}}},
	} {
		t.Run(name, func(t *testing.T) {
			s, v := openSettings(t)
			s.Values.BackupFolder.Origin = console.OriginDefault
			s.Values.BackupIncremental.Origin = console.OriginDefault
			c.edit(&s.Values)
			s.Reload()

			v.form.schedule.every.SetSelected("Every day")
			s.Drain()
			wantChanges(t, s.Harness, c.want...)
		})
	}
}

func TestEarlierRelayGetsOnlyCounts(t *testing.T) {
	s, v := openSettings(t)
	s.Values.BackupEvery.Value = format.Day
	s.Values.BackupKeepWeekly.Origin = ""
	s.Reload()
	uitest.WantNoText(t, v.content, "At any time")

	keep := v.form.schedule.keep
	if want := []string{"Keep the last 30", "Keep the last 7", "Keep the last 3", "Keep the last 1"}; !slices.Equal(keep.Options, want) {
		t.Errorf("options = %q, want %q", keep.Options, want)
	}
	keep.SetSelected("Keep the last 30")
	s.Drain()
	wantChanges(t, s.Harness, console.BackupChange{BackupKeep: new(30)})
}

// dailyBackups returns n backups, the newest from a day before now.
func dailyBackups(now time.Time, n int) (list []console.Backup) {
	for i := range n {
		made := now.Add(-time.Duration(i+1) * format.Day)
		list = append(list, console.Backup{Name: "hearth-" + made.UTC().Format("20060102-150405") + ".backup.age", Made: made, Bytes: 3e6, Encrypted: true})
	}
	return list
}

func TestShorterRetentionAsksFirst(t *testing.T) {
	s, v := openSettings(t)
	kept := dailyBackups(s.Now, 7)
	v.form.show(s.Values, console.Backups{Kept: kept})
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
		console.BackupChange{BackupKeep: new(3), BackupKeepWeekly: new(0), BackupKeepMonthly: new(0)},
		console.BackupChange{BackupKeep: new(7), BackupKeepWeekly: new(4), BackupKeepMonthly: new(12)})
}

func TestShorterRetentionAsksWithoutList(t *testing.T) {
	s, v := openSettings(t)
	v.form.show(s.Values, console.Backups{Failed: "The share is not mounted."})
	v.form.schedule.keep.SetSelected("Keep the last 1")
	uitest.WantText(t, s.Dialog(), "cannot list the saved backups now")
	wantChanges(t, s.Harness)
}

func TestRememberedRetentionStays(t *testing.T) {
	s, v := openSettings(t)
	s.Values.BackupFolder.Origin = console.OriginDefault
	s.Values.BackupIncremental.Origin = console.OriginDefault
	folder := t.TempDir()
	if err := s.Relay.PlanBackups(backup.Plan{Folder: folder, Keep: 7, KeepMonthly: 36}, true); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Env.Console.BackUp(t.Context(), "", func(_, _ uint64) {}); err != nil {
		t.Fatal(err)
	}

	// The settings are lost, and the user chooses the folder again.
	if err := s.Relay.PlanBackups(backup.Plan{Folder: folder, Keep: 7, InheritWeekly: true, InheritMonthly: true}, true); err != nil {
		t.Fatal(err)
	}
	v.form.show(s.Values, console.Backups{})
	v.form.save(console.BackupChange{BackupFolder: &folder})
	s.Drain()
	wantChanges(t, s.Harness,
		console.BackupChange{BackupFolder: &folder, BackupIncremental: new(true)},
		console.BackupChange{BackupKeep: new(7), BackupKeepWeekly: new(4), BackupKeepMonthly: new(36)})

	s.Reload()
	uitest.WantText(t, v.content, "Keep 7 days and 36 months")
}
