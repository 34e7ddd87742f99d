package folders

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

// smallDisk is a manager whose folders have the same directories.
type smallDisk struct {
	*fakeManager
	dirs []computer.Directory
	room int64
	slow bool  // LeaveOff lasts until it is canceled
	part int64 // and has then freed these bytes
	kept []computer.FileProblem

	lacking   []string
	planned   bool // LeaveOff can back up
	backupErr error
}

func (m *smallDisk) Directories(string) (computer.Listing, error) {
	due := func(leaveOff []string) (bytes int64) {
		for _, d := range m.dirs {
			if !d.LeftOff && !strings.Contains(d.Path, "/") && !slices.Contains(leaveOff, d.Path) {
				bytes += d.Absent
			}
		}
		return bytes
	}
	return computer.Listing{Directories: m.dirs, Lacking: m.lacking, Room: m.room, Due: due}, nil
}

func (m *smallDisk) DescribeBackup(context.Context, string, string) (string, bool, error) {
	return "The relay has no backup yet.", m.planned, nil
}

func (m *smallDisk) LeaveOff(ctx context.Context, _ string, r computer.LeaveOffRequest, _ func(computer.LeaveOffProgress)) (computer.LeaveOffResult, error) {
	switch {
	case m.slow:
		<-ctx.Done()
		return computer.LeaveOffResult{Freed: m.part}, ctx.Err()
	case m.Err != nil:
		return computer.LeaveOffResult{Kept: m.kept}, m.Err
	case r.WithoutBackup:
		return computer.LeaveOffResult{Freed: 8e9, Kept: m.kept}, m.record("leave off %s", r.Path)
	case m.backupErr != nil:
		return computer.LeaveOffResult{}, m.backupErr
	}
	return computer.LeaveOffResult{Freed: 8e9, Backup: "A backup has these files."}, m.record("back up and leave off %s", r.Path)
}

func (m *smallDisk) BringBack(_ context.Context, _, path string) error {
	return m.record("bring back %s", path)
}

func (m *smallDisk) Join(_ context.Context, r computer.FolderRequest, choose computer.Chooser) error {
	listing, _ := m.Directories("")
	leaveOff, err := choose(listing)
	if err != nil {
		return err
	}
	return m.record("join %s without %v", r.Stream, leaveOff)
}

func (m *smallDisk) Preview(context.Context, string) (computer.FolderPreview, error) {
	return computer.FolderPreview{}, nil
}

func (m *smallDisk) WrappedFolders(context.Context, string) (list []computer.WrappedFolder, err error) {
	for _, f := range m.OnRelay {
		list = append(list, computer.WrappedFolder{RelayFolder: f})
	}
	return list, nil
}

func (m *smallDisk) JoinWrapped(ctx context.Context, _ string, f computer.WrappedFolder, _ string, choose computer.Chooser) error {
	return m.Join(ctx, computer.FolderRequest{Stream: f.Stream}, choose)
}

func openSmallDisk(t *testing.T, room int64, dirs ...computer.Directory) (fixture, *smallDisk) {
	useHome(t)
	s, fake := openManaged(t, computer.Folder{Dir: "/photos", State: computer.FolderUpToDate})
	m := &smallDisk{fakeManager: fake, dirs: dirs, room: room}
	m.OnRelay = []computer.RelayFolder{{Name: "Family", Stream: "family", Size: 12e9}}
	s.Env.Folders = m
	s.Frame.Resize(fyne.NewSize(800, 600))
	s.Reload()
	return s, m
}

// press types keys in the dialog's list.
func (s fixture) press(keys ...fyne.KeyName) {
	for _, key := range keys {
		uitest.FindAll[*widgets.RowList](s.Dialog())[0].TypedKey(&fyne.KeyEvent{Name: key})
	}
}

// button is like uitest.FindButton, which would give the list a second renderer.
func (s fixture) button(label string) *widgets.Button {
	buttons := uitest.FindAll[*widgets.Button](s.Dialog())
	return buttons[slices.IndexFunc(buttons, func(b *widgets.Button) bool { return b.Text == label })]
}

func (s fixture) wantDisabled(label string) {
	s.T.Helper()
	if !s.button(label).Disabled() {
		s.T.Errorf("%q is enabled", label)
	}
}

func TestLeaveOffAsksAndNamesKeptFiles(t *testing.T) {
	dirs := []computer.Directory{{Path: "Videos", Files: 5000, Bytes: 9e9, Present: true}}
	for i := range 5000 {
		dirs = append(dirs, computer.Directory{Path: fmt.Sprintf("Videos/%04d", i), Files: 1, Bytes: 1e6, Present: true})
	}
	dirs = append(dirs, computer.Directory{Path: "Videos/**raw**\n", Bytes: 4e9, Present: true})
	s, m := openSmallDisk(t, 1e9, dirs...)
	for i := range maxKeptRows + 2 {
		m.kept = append(m.kept, computer.FileProblem{Path: fmt.Sprintf("Videos/4999/%d.mov", i), Message: "the relay does not have this version"})
	}

	s.chooseMore(freeUpSpace)
	uitest.WantText(t, s.Dialog(), "Videos", "5,000", "9.0 GB", "room for 1.0 GB")
	s.wantDisabled("Bring back")
	s.press(fyne.KeyReturn)
	uitest.WantText(t, s.Dialog(), "**raw**", "0003")
	s.press(fyne.KeyEnd)
	s.TapDialog("Leave off…")
	uitest.WantText(t, s.Dialog(), "“Videos/4999”", "no backup yet")

	s.TapDialog("Delete without a backup")
	s.wantCalls("leave off Videos/4999")
	uitest.WantText(t, s.Dialog(), "Freed 8.0 GB", "52 items stay", "Videos/4999/0.mov", "does not have this version", "and 2 more")

	m.dirs[5000].LeftOff = true
	s.TapDialog("Done")
	uitest.WantText(t, s.Dialog(), "4999", "Left off, files remain")
	s.TapDialog("Up")
	uitest.WantText(t, s.Dialog(), "Partly left off")
}

func TestUnfinishedLeaveOffSaysWhatIsTrue(t *testing.T) {
	s, m := openSmallDisk(t, 1e9, computer.Directory{Path: "Videos", Bytes: 9e9, Absent: 9e9, Present: true})
	dir := t.TempDir()
	s.fake.Folders[0].Dir = dir
	s.Reload()
	if err := errors.Join(os.Mkdir(dir+"/Videos", 0o700), os.WriteFile(dir+"/Videos/unsent", make([]byte, 300), 0o600)); err != nil {
		t.Fatal(err)
	}

	s.chooseMore(freeUpSpace)
	start := func() {
		s.TapDialog("Leave off…")
		uitest.WantText(t, s.Dialog(), "up to 300 B")
		s.button("Delete without a backup").OnTapped()
	}
	wantOutcome := func(texts ...string) {
		t.Helper()
		s.Drain()
		uitest.WantText(t, s.Dialog(), texts...)
		s.TapDialog("Done")
	}

	m.slow = true
	start()
	widgets.CloseTopDialog(s.Canvas)
	wantOutcome("Nothing was deleted or left off.")

	m.part = 2e9
	start()
	s.TapDialog("Cancel")
	wantOutcome("“Videos” is left off. Freed 2.0 GB so far.")

	m.slow = false
	m.Err = errors.New("no storage left")
	start()
	wantOutcome("Nothing was deleted or left off.", "No storage left.")
}

func TestLeaveOffAsksAgainIfTheBackupFails(t *testing.T) {
	s, m := openSmallDisk(t, 1e9, computer.Directory{Path: "Videos", Bytes: 9e9, Present: true})
	m.planned = true
	m.backupErr = &computer.NoBackupError{Text: "The backup failed."}
	s.chooseMore(freeUpSpace)
	s.TapDialog("Leave off…")
	s.TapDialog("Delete from this computer")
	uitest.WantText(t, s.Dialog(), "Nothing is deleted yet.", "The backup failed.")
	s.wantCalls()
	s.TapDialog("Delete without a backup")
	s.TapDialog("Done")

	m.backupErr = nil
	s.TapDialog("Leave off…")
	s.TapDialog("Delete from this computer")
	uitest.WantText(t, s.Dialog(), "Freed 8.0 GB", "A backup has these files.")
	s.wantCalls("leave off Videos", "back up and leave off Videos")
}

func TestQuestionsNameWhatThisComputerLacks(t *testing.T) {
	s, m := openSmallDisk(t, 1e9)
	s.chooseMore("Remove…")
	uitest.WantNoText(t, s.Dialog(), "only copy")
	s.TapDialog("Cancel")

	m.lacking = []string{"Videos"}
	m.dirs = []computer.Directory{{Path: "Music", Bytes: 2e9, Absent: 2e9}}
	s.chooseMore("Remove…")
	uitest.WantText(t, s.Dialog(), "“Videos”", "2.0 GB", "only copy")
	s.TapDialog("Cancel")

	s.fake.Folders[0].State = computer.FolderOtherRelay
	s.Reload()
	s.tap("Sync with this relay…")
	uitest.WantText(t, s.Dialog(), "“Videos”", "not uploaded")
	s.wantCalls()
}

func TestCardLeadsToBringBack(t *testing.T) {
	s, m := openSmallDisk(t, 1e9,
		computer.Directory{Path: "Videos", Bytes: 9e9, Absent: 9e9, LeftOff: true},
		computer.Directory{Path: "Videos/2020", Bytes: 9e9, Absent: 9e9, LeftOff: true})
	m.Folders[0].LeftOff = []string{"Videos"}
	s.Reload()
	uitest.WantText(t, s.View.content, "Up to date", "Left off this computer: “Videos”.")

	s.tap(chooseDirectories)
	s.wantDisabled("Leave off…")
	s.press(fyne.KeyReturn, fyne.KeyDown)
	s.wantDisabled("Bring back")
	s.TapDialog("Up")
	s.TapDialog("Bring back")
	uitest.WantText(t, s.Dialog(), "9.0 GB", "only 1.0 GB")
	s.wantCalls()
	s.TapDialog("Bring back anyway")

	m.room = 10e9
	s.TapDialog("Close")
	s.tap(chooseDirectories)
	s.TapDialog("Bring back")
	s.wantCalls("bring back Videos", "bring back Videos")
}

func TestNoSpaceNotice(t *testing.T) {
	s, m := openSmallDisk(t, 0, computer.Directory{Path: "Videos", Bytes: 9e9, Absent: 9e9})
	s.fake.Folders[0].Problems = []computer.FileProblem{{Path: ".", Message: "30 files do not fit", NoSpace: true}}
	s.Reload()
	uitest.WantText(t, s.View.content, "Needs attention", "Not enough space", "30 files do not fit.")
	uitest.WantNoText(t, s.View.content, "not synced")
	if issues := Problems(m); len(issues) != 1 || !strings.Contains(issues[0].Title, "does not fit") {
		t.Errorf("issues = %+v", issues)
	}

	s.tap(chooseDirectories)
	uitest.WantText(t, s.Dialog(), "9.0 GB to download")
}

var familyDirectories = []computer.Directory{
	{Path: "Letters", Files: 20, Bytes: 1e9, Absent: 1e9, Present: true},
	{Path: "Videos", Files: 30, Bytes: 9e9, Absent: 9e9},
	{Path: "Videos/2020", Files: 3, Bytes: 2e9, Absent: 2e9},
}

func TestJoinThatDoesNotFit(t *testing.T) {
	s, _ := openSmallDisk(t, 4e9, familyDirectories...)
	s.Frame.Resize(fyne.NewSize(569, 449))
	s.tap("Join…")
	uitest.WantText(t, s.Dialog(), "12 GB on the relay")
	s.Submit("secret")
	uitest.WantText(t, s.Dialog(), "10 GB to download", "only 4.0 GB", "reserve", "Join with what fits")
	join := s.button("Join with what fits")
	if bottom := fyne.CurrentApp().Driver().AbsolutePositionForObject(join).Y + join.Size().Height; bottom > 449 {
		t.Errorf("the button ends at %v, below the window", bottom)
	}
	s.wantCalls()
	s.wantDisabled("Leave off") // Letters is already here

	s.press(fyne.KeyDown, fyne.KeyReturn, fyne.KeyDown)
	s.TapDialog("Leave off")
	s.TapDialog("Up")
	s.TapDialog("Leave off")
	uitest.WantText(t, s.Dialog(), "1.0 GB to download.")
	s.TapDialog("Join")
	s.wantCalls("join family without [Videos]")
}

func TestJoinListsDirectoriesOnRequest(t *testing.T) {
	s, _ := openSmallDisk(t, 40e9, familyDirectories...)
	s.tap("Join…")
	uitest.FindAll[*widgets.Check](s.Dialog())[0].SetChecked(true)
	s.Submit("secret")
	s.press(fyne.KeyDown)
	s.TapDialog("Leave off")
	s.TapDialog("Bring back")
	s.TapDialog("Join")
	s.wantCalls("join family without []")
}

// Each folder fits, but not both.
func TestRestoredFoldersShareTheDisk(t *testing.T) {
	s, m := openSmallDisk(t, 15e9, familyDirectories...)
	m.OnRelay = append(m.OnRelay, computer.RelayFolder{Name: "Work", Stream: "work"})
	s.View.JoinRestored("recovery.txt", backupFolders("family", "work"))
	s.Drain()
	s.TapDialog("Join")
	uitest.WantText(t, s.Dialog(), "Work", "only 5.0 GB")

	s.TapDialog("Directories…")
	uitest.WantText(t, s.Dialog(), "only 5.0 GB")
	s.press(fyne.KeyDown)
	s.TapDialog("Leave off")
	s.TapDialog("Join")
	s.wantCalls("join family without []", "join work without [Videos]")
	if s.Canvas.Overlays().Top() != nil {
		t.Error("the dialog is still open")
	}
}

// lostDisk is a manager that cannot read its folder.
type lostDisk struct{ *smallDisk }

func (lostDisk) Directories(string) (computer.Listing, error) { return computer.Listing{}, lostError{} }

type lostError struct{}

func (lostError) Error() string { return "the folder is missing" }
func (lostError) Hint() string  { return "First rescue the files." }

func TestRemovalOfLostFolderAdvisesRescue(t *testing.T) {
	s, m := openSmallDisk(t, 1e9)
	s.Env.Folders = lostDisk{m}
	s.chooseMore("Remove…")
	uitest.WantText(t, s.Dialog(), "cannot check whether", "only copy", "First rescue the files.", "passphrase")
	uitest.WantNoText(t, s.Dialog(), "bring them back")
	s.wantCalls()
}
