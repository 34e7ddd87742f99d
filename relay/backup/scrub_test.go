package backup_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/backup"
)

// faults are the ways in which a worn disk changes a file.
var faults = map[string]func(data []byte) []byte{
	"flipped": func(data []byte) []byte {
		data[len(data)/2] ^= 1
		return data
	},
	"zeroed":    func(data []byte) []byte { return make([]byte, len(data)) },
	"shortened": func(data []byte) []byte { return data[:len(data)/2] },
	"emptied":   func([]byte) []byte { return nil },
}

// newWornSite returns a site that keeps two encrypted backups in a bucket or a folder.
func newWornSite(t *testing.T, place string) *site {
	const keep = 2
	s := newSite(t, newProvider(t), keep)
	if place == "folder" {
		s.plan = backup.Plan{Folder: s.folder, Keep: keep, Incremental: true, Recipient: s.plan.Recipient}
		s.mgr = s.manager("original")
	}
	s.put(10)
	return s
}

func (l *library) spoilFile(name, fault string) {
	l.Helper()
	path := filepath.Join(l.folder, name)
	data, err := os.ReadFile(path)
	l.must(err)
	l.must(os.WriteFile(path, faults[fault](data), 0o600))
}

func (s *site) spoil(name, fault string) {
	s.Helper()
	if s.plan.Bucket.URL == "" {
		s.spoilFile(name, fault)
		return
	}
	s.Put(prefix+name, faults[fault](s.Objects(prefix)[name]))
}

func (s *site) markerName() string {
	for _, name := range s.names(".json") {
		if strings.HasPrefix(name, "hearth-backups.") {
			return name
		}
	}
	return "hearth-backups.json"
}

func forEachFault(t *testing.T, test func(t *testing.T, place, fault string)) {
	for _, place := range []string{"folder", "bucket"} {
		for fault := range faults {
			t.Run(place+"/"+fault, func(t *testing.T) { test(t, place, fault) })
		}
	}
}

func TestDamagedBackupTakesNoPlace(t *testing.T) {
	forEachFault(t, func(t *testing.T, place, fault string) {
		s := newWornSite(t, place)
		first := s.backUp()
		second := s.backUp()
		s.spoil(second.Name, fault)

		third := s.backUp()
		wantBackups(t, s.mgr.State().Kept, third, first)
		wantBackups(t, s.mgr.State().Damaged, second)
		if loss := s.mgr.State().Loss; loss != "" {
			t.Errorf("loss = %q after a newer backup", loss)
		}

		fourth := s.backUp()
		wantBackups(t, s.mgr.State().Kept, fourth, third)
		wantBackups(t, s.mgr.State().Damaged)
		wantBackups(t, s.mgr.State().Unrecorded)
	})
}

func TestRecheckFindsDamagedFile(t *testing.T) {
	for fault := range faults {
		l := newLibrary(t, backup.Plan{Keep: 2, Every: 24 * time.Hour})
		first := l.backUp()
		newest := l.backUp()
		l.spoilFile(newest.Name, fault)

		<-l.mgr.Recheck(t.Context())
		if s := l.mgr.State(); !strings.Contains(string(s.Loss), newest.Name) || s.Due.After(time.Now()) {
			t.Errorf("%s: loss = %q, due at %v", fault, s.Loss, s.Due)
		}
		wantBackups(t, l.mgr.State().Kept, first)
		wantBackups(t, l.mgr.State().Damaged, newest)
	}
}

func TestCopyOfRelayListsUncountedBackups(t *testing.T) {
	s := newWornSite(t, "folder")
	made := s.backUp()
	s.spoil(made.Name, "shortened")
	s.mgr = s.manager("copy")
	s.mgr.Refresh()
	wantBackups(t, s.mgr.State().Damaged, made)

	s.spoil(s.markerName(), "zeroed")
	s.mgr = s.manager("copy")
	s.mgr.Refresh()
	wantBackups(t, s.mgr.State().Unrecorded, backup.Kept{Name: made.Name})
}

func TestReportToStoppedRelay(t *testing.T) {
	for _, place := range []string{"folder", "bucket"} {
		s := newWornSite(t, place)
		first := s.backUp()
		second := s.backUp()
		own := s.mgr.State().Folder
		report := func(place string, k backup.Kept) backup.State {
			s.must(backup.ReportToStopped(s.dir, place, k.Name, nil))
			s.mgr = s.manager("original")
			s.mgr.Refresh()
			return s.mgr.State()
		}

		if got := report(own+"-copy", second); len(got.Reported) != 0 {
			t.Errorf("%s, a copy: reported = %q", place, got.Reported)
		}
		if got := report(own, first); len(got.Reported) != 1 || got.Loss != "" {
			t.Errorf("%s, earlier backup: reported = %q, loss = %q", place, got.Reported, got.Loss)
		}
		if got := report(own, second); len(got.Reported) != 2 || got.Loss == "" {
			t.Errorf("%s, newest backup: reported = %q, loss = %q", place, got.Reported, got.Loss)
		}
	}
}

func TestRereadChecksFilesAndPrunesNothing(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 2})
	first := l.backUp()
	second := l.backUp()
	l.spoilFile(first.Name, "flipped")

	l.mgr.Reread()
	third := l.backUp()
	wantBackups(t, l.mgr.State().Damaged, first)
	if len(third.Findings) != 1 || !strings.Contains(third.Findings[0], first.Name) {
		t.Errorf("findings = %q", third.Findings)
	}

	l.spoilFile(first.Name, "flipped") // as if the owner had put a good copy back
	l.mgr.Reread()
	fourth := l.backUp()
	wantBackups(t, l.mgr.State().Kept, fourth, third, second, first)
}

func TestReadErrorIsNoDamage(t *testing.T) {
	s := newWornSite(t, "bucket")
	first := s.backUp()
	second := s.backUp()
	s.setFault(func(w http.ResponseWriter, r *http.Request) bool {
		return r.Method == http.MethodGet && keyOf(r) == prefix+second.Name && refuse(w, r)
	})

	third := s.backUp()
	wantBackups(t, s.mgr.State().Kept, third, second, first)
	if len(third.Findings) != 1 || !strings.Contains(third.Findings[0], "cannot be read") {
		t.Errorf("findings = %q", third.Findings)
	}
}

func TestRemovedFileIsNoDamage(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 3})
	first := l.backUp()
	renamed := l.backUp()
	deleted := l.backUp()
	l.must(os.Rename(filepath.Join(l.folder, renamed.Name), filepath.Join(l.folder, "wedding.backup")))
	l.must(os.Remove(filepath.Join(l.folder, deleted.Name)))

	<-l.mgr.Recheck(t.Context())
	s := l.mgr.State()
	wantBackups(t, s.Kept, first)
	if s.Loss != "" || len(s.Damaged)+len(s.Unrecorded) > 0 {
		t.Errorf("state = %+v", s)
	}
}

func TestFullDiskKeepsLastIntactBackup(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 2})
	first := l.backUp()
	l.spoilFile(l.backUp().Name, "flipped")

	l.free = 0
	l.must(l.mgr.Change(backup.Plan{Folder: l.folder, Keep: 1}, false))
	_, err := l.mgr.BackUp(t.Context(), "", nil)
	wantError[*backup.NoSpaceError](t, err)
	l.mgr.Refresh()
	wantBackups(t, l.mgr.State().Kept, first)
}

func TestFullDiskPrunesNothingAfterReportOfDamage(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 2})
	first := l.backUp()
	second := l.backUp()
	l.mgr.ReportDamage(l.folder, second.Name, nil)

	l.free = 0
	l.must(l.mgr.Change(backup.Plan{Folder: l.folder, Keep: 1}, false))
	_, err := l.mgr.BackUp(t.Context(), "", nil)
	wantError[*backup.NoSpaceError](t, err)
	l.mgr.Refresh()
	wantBackups(t, l.mgr.State().Kept, second, first)
}

func TestDamagedMonthlyBackupExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // from 1 January
		l := newLibrary(t, backup.Plan{Keep: 1, KeepMonthly: 2})
		passDays := func(n int) (last backup.Kept) {
			for range n {
				time.Sleep(24 * time.Hour)
				last = l.backUp()
			}
			return last
		}

		january := l.backUp()
		l.spoilFile(january.Name, "flipped")
		substitute := passDays(1)
		february := passDays(30)
		wantBackups(t, l.mgr.State().Kept, february, substitute)
		wantBackups(t, l.mgr.State().Damaged, january)

		march := passDays(29)
		wantBackups(t, l.mgr.State().Kept, march, february)
		wantBackups(t, l.mgr.State().Damaged)
	})
}

func TestDamagedListIsRebuilt(t *testing.T) {
	forEachFault(t, func(t *testing.T, place, fault string) {
		s := newWornSite(t, place)
		first := s.backUp()
		second := s.backUp()
		s.spoil(s.markerName(), fault)

		s.mgr = s.manager("original")
		s.mgr.Refresh()
		wantBackups(t, s.mgr.State().Kept, second, first)
		if loss := s.mgr.State().Loss; !strings.Contains(string(loss), "list of backups") {
			t.Errorf("loss = %q", loss)
		}

		third := s.backUp()
		state := s.mgr.State()
		wantBackups(t, state.Kept, third, second)
		if state.Loss != "" || len(state.Unrecorded) > 0 || len(third.Findings) != 1 {
			t.Errorf("state = %+v, findings = %q", state, third.Findings)
		}
	})
}

func TestUnprovenBackupStays(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1, Incremental: true}) // without a data folder, so without a copy of the list
	id := l.put(10)
	first := l.backUp()
	l.delete(id)
	l.spoilFile("hearth-backups.json", "zeroed")

	l.backUp()
	last := l.backUp()
	wantBackups(t, l.mgr.State().Kept, last)
	wantBackups(t, l.mgr.State().Unrecorded, backup.Kept{Name: first.Name})
	l.wantCopies(id)
}

func TestBackupWithAcceptedIdentityStays(t *testing.T) {
	s := newWornSite(t, "folder")
	accepted := relayID
	maker := s.maker(relayID, "original")
	maker.AcceptedID = func() string { return accepted }
	s.mgr = backup.NewManager(maker, s.plan, discard(), nil)
	withKey := s.backUp()
	s.spoil(s.backUp().Name, "flipped")

	maker.Relay = "changed"
	s.mgr = backup.NewManager(maker, s.plan, discard(), nil)
	s.backUp()
	previous := s.backUp()
	last := s.backUp()
	wantBackups(t, s.mgr.State().Kept, last, previous, withKey)

	accepted = maker.Relay
	next := s.backUp()
	wantBackups(t, s.mgr.State().Kept, next, last)
	wantBackups(t, s.mgr.State().Damaged)
}
