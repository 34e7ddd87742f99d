package backups

import (
	"slices"
	"testing"
	"time"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
)

// manyBackups returns 25 backups in each destination.
func manyBackups(now time.Time) screenState {
	return screenState{
		home: admin.Backups{Folder: "/nas", Keep: 30, Kept: dailyBackups(now, 25)},
		offsite: admin.Offsite{
			Bucket:  admin.Bucket{URL: "s3://home/x"},
			Backups: admin.Backups{Folder: "s3://home/x", Keep: 30, Kept: dailyBackups(now.Add(time.Hour), 25)},
		},
	}
}

func TestListIsBlankUntilLoaded(t *testing.T) {
	s, _ := openBackups(t)
	list := newBackupList(s.Env, s.Frame)
	uitest.WantNoText(t, list.content, "No backups yet")

	list.show(nil)
	uitest.WantText(t, list.content, "No backups yet")
}

func TestListHasBothDestinations(t *testing.T) {
	s, v := openBackups(t)
	state := manyBackups(s.Now)
	state.values.BackupRecipient.Value = "age1current"
	oldest := &state.home.Kept[24]
	oldest.Recipient = "age1former"
	oldest.LostBlobs = 1
	v.show(state)
	s.Frame.Resize(fyne.NewSize(800, 600))

	var places []string
	for i := range 3 {
		places = append(places, v.list.Row(i).Cells[1])
	}
	if want := []string{offsiteName, homeName, offsiteName}; v.list.Count() != 50 || !slices.Equal(places, want) {
		t.Errorf("got %d rows that begin with %q, want 50 and %q", v.list.Count(), places, want)
	}
	if size := s.Frame.Content().MinSize(); size.Width > 800 || size.Height > 600 {
		t.Errorf("the screen needs %v", size)
	}

	v.list.rows.TypedKey(&fyne.KeyEvent{Name: fyne.KeyEnd})
	uitest.WantText(t, v.list.footer, "Lacks some files; needs the earlier recovery file, key former")

	// A new backup does not move the selection to another.
	state.home.Kept = slices.Concat(dailyBackups(s.Now.AddDate(0, 0, 1), 1), state.home.Kept)
	v.show(state)
	var chosen string
	s.Env.Restore = func(path string) { chosen = path }
	uitest.TapText(t, v.content, "Restore…")
	if want := "/nas/" + oldest.Name; chosen != want {
		t.Errorf("Restore… opens %q, want %q", chosen, want)
	}
}

func TestListOffersReplacedData(t *testing.T) {
	const aside = "/data/before-restore-20270101T000000Z"
	s, v := openBackups(t)
	state := manyBackups(s.Now.AddDate(0, 0, -1))
	state.home.Replaced = []admin.ReplacedData{{Folder: aside, Time: s.Now}}
	v.show(state)
	uitest.WantText(t, v.list.footer, "Replaced by a restore or repair; may have the only copy")

	var chosen string
	s.Env.Restore = func(path string) { chosen = path }
	uitest.TapText(t, v.content, "Restore…")
	if chosen != aside {
		t.Errorf("Restore… opens %q, want %q", chosen, aside)
	}
}

// The first daily backup is also the first of its month, which must not read like a schedule.
func TestListExplainsRetention(t *testing.T) {
	s, v := openBackups(t)
	kept := dailyBackups(s.Now, 2)
	kept[0].Reason = "daily"
	kept[1].Reason = "monthly"
	v.show(screenState{home: admin.Backups{Folder: "/nas", Keep: 7, Kept: kept}})

	for i, suffix := range []string{"", " · kept longer (monthly)"} {
		if got, want := v.list.Row(i).Cells[3], encryptionLabel(kept[i])+suffix; got != want {
			t.Errorf("note of a %s backup = %q, want %q", kept[i].Reason, got, want)
		}
	}
}
