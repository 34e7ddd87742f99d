package folders

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

// wrappingManager is a manager whose recovery file opens the folders in wrapped.
type wrappingManager struct {
	*fakeManager
	wrapped []computer.WrappedFolder
}

func (m *wrappingManager) WrappedFolders(context.Context, string) ([]computer.WrappedFolder, error) {
	return m.wrapped, nil
}

func (m *wrappingManager) JoinWrapped(_ context.Context, file string, f computer.WrappedFolder, dir string, _ computer.Chooser) error {
	return m.record("join %s %s %s", filepath.Base(file), f.Creator, filepath.Base(dir))
}

func (m *wrappingManager) ReportRecoveryFileLost(context.Context) error { return m.record("lost") }

func openWrapping(t *testing.T, state computer.CoverageState) (fixture, *wrappingManager) {
	s, fake := openManaged(t, computer.Folder{Dir: "/photos", Stream: "photos"})
	m := &wrappingManager{fakeManager: fake}
	m.Covers = computer.Coverage{
		Recipient: "age1relayskey",
		Folders:   []computer.FolderCoverage{{Dir: "/photos", Stream: "photos", State: state, Reason: "the reason"}},
	}
	s.Env.Folders = m
	s.Env.Owner = nil // no administrator
	s.poll()
	return s, m
}

func (s fixture) poll() {
	s.Now = s.Now.Add(coverageInterval)
	s.Reload()
}

func TestCoverageNotice(t *testing.T) {
	for state, want := range map[computer.CoverageState]string{
		computer.CoverageUnchosen: "If you forget the passphrase",
		computer.CoverageLost:     "The reason.",
		computer.CoverageRefused:  "The reason.",
		computer.Covered:          "",
		computer.CoverageNoKey:    "",
		computer.CoveragePending:  "",
		computer.CoverageUnknown:  "",
	} {
		s, _ := openWrapping(t, state)
		if want == "" {
			uitest.WantNoText(t, s.View.content, "recovery file")
		} else {
			uitest.WantText(t, s.View.content, "The recovery file does not cover “photos”.", want)
		}
	}
}

func TestCoverageNoticeEndsWithDialog(t *testing.T) {
	s, m := openWrapping(t, computer.CoverageUnchosen)
	s.tap("Use the recovery file…")
	uitest.WantNoText(t, s.Dialog(), "age1relayskey")

	m.Covers.Folders[0].State = computer.Covered
	widgets.CloseTopDialog(s.Canvas)
	s.Reload()
	uitest.WantNoText(t, s.View.content, "does not cover")
}

// decliningRelay is a relay that lists uncovered folders until they are declined.
type decliningRelay struct {
	admin.Owner
	uncovered []admin.UncoveredFolder
}

func (r *decliningRelay) Protection(context.Context, admin.ProtectionQuery) (admin.Protection, error) {
	return admin.Protection{Uncovered: slices.Clone(r.uncovered)}, nil
}

func (r *decliningRelay) DeclineRecovery(_ context.Context, folders []admin.UncoveredFolder) error {
	r.uncovered = slices.DeleteFunc(r.uncovered, func(f admin.UncoveredFolder) bool { return slices.Contains(folders, f) })
	return nil
}

func TestDeclineLasts(t *testing.T) {
	s, _ := openWrapping(t, computer.CoverageUnchosen)
	s.tap("Rely on passphrases…")
	s.TapDialog("Do not ask again")
	uitest.WantNoText(t, s.View.content, "does not cover")
	s.poll()
	uitest.WantNoText(t, s.View.content, "does not cover")

	s.chooseMore("Use the recovery file…")
	uitest.WantText(t, s.Dialog(), "ecovery file")
}

func TestAdministratorDeclinesOnRelay(t *testing.T) {
	s, _ := openWrapping(t, computer.CoverageUnchosen)
	other := admin.UncoveredFolder{Name: "music"}
	relay := &decliningRelay{uncovered: []admin.UncoveredFolder{other, {Name: "photos"}}}
	s.Env.Owner = relay
	s.poll()
	s.tap("Rely on passphrases…")
	s.TapDialog("Do not ask again")
	if !slices.Equal(relay.uncovered, []admin.UncoveredFolder{other}) {
		t.Errorf("uncovered = %v, want only the other computer's folder", relay.uncovered)
	}

	s.Env.State.RecoveryDeclined = nil // as on another administrator's computer
	s.poll()
	uitest.WantNoText(t, s.View.content, "does not cover")
}

func TestJoinWithRecoveryFile(t *testing.T) {
	file := filepath.Join(useHome(t, "recovery.txt"), "recovery.txt")
	s, m := openWrapping(t, computer.Covered)
	notes := computer.RelayFolder{Name: "Notes", Stream: "notes"}
	m.OnRelay = []computer.RelayFolder{notes}
	s.Reload()
	s.tap("Join…")
	useFile := func() {
		s.TapDialog("Use the recovery file…")
		s.Submit(file)
	}

	useFile()
	uitest.WantText(t, s.Dialog(), "This recovery file does not open the folder.", "Passphrase")
	m.wrapped = []computer.WrappedFolder{{RelayFolder: notes, MovedTo: "notes--2"}}
	useFile()
	uitest.WantText(t, s.Dialog(), "has moved to a new passphrase")

	m.wrapped = []computer.WrappedFolder{{RelayFolder: notes, Creator: "Laptop", Created: time.Date(2026, 3, 4, 12, 0, 0, 0, time.Local)}}
	useFile()
	uitest.WantText(t, s.Dialog(), "Created by “Laptop” on 2026-03-04 12:00.")
	s.wantCalls()
	s.TapDialog("Join")
	s.wantCalls("join recovery.txt Laptop Notes")
	if s.Dialog() != nil {
		t.Error("the dialog is still open")
	}
}

func TestMoveAsksAboutRecoveryFile(t *testing.T) {
	s, _ := openWrapping(t, computer.CoverageUnchosen)
	s.chooseMore("Move to a new passphrase…")
	uitest.WantNoText(t, s.Dialog(), "recovery file")

	s, m := openWrapping(t, computer.Covered)
	s.chooseMore("Move to a new passphrase…")
	uitest.WantText(t, s.Dialog(), "My recovery file was lost or stolen, and not replaced since")
	uitest.WantText(t, s.Dialog(), "the current file, with the key ayskey,")
	for _, entry := range uitest.FindAll[*widgets.Entry](s.Dialog()) {
		entry.SetText("new passphrase")
	}
	test.Tap(uitest.FindAll[*widgets.Check](s.Dialog())[0])

	m.Err = errors.New("the relay is full")
	s.TapDialog("Move folder")
	s.wantCalls("lost") // a move would wrap the new key to the lost file

	m.Err = nil
	s.TapDialog("Move folder")
	s.wantCalls("lost", "lost", "move  new passphrase")
	uitest.WantText(t, s.Dialog(), "Make a new one under Backups")
}
