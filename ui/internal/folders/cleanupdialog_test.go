package folders

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

func (m *fakeManager) WeeklyPeriod(string) (*time.Duration, error) { return m.weekly, nil }

func (m *fakeManager) SetWeeklyPeriod(_ string, keep *time.Duration) error {
	return m.record("weekly %v", keep)
}

func (m *fakeManager) PlanCleanup(_ context.Context, _ string, p computer.CleanupPolicy) (computer.CleanupPlan, error) {
	now := time.Date(2026, 6, 30, 12, 0, 0, 0, time.Local)
	plan := computer.CleanupPlan{
		Deleted: m.deleted, BackupExpiry: "Backups keep the data for up to 12 months.",
		History: 11e9, Purged: len(p.Purge), Emptied: slices.Clone(p.Purge), Lost: m.lost, Marked: m.marked,
	}
	if p.Keep != nil {
		plan.Before = now.Add(-*p.Keep)
		plan.Expired = 412
		plan.FreesAge = 3e9
	}
	if p.Keep != nil && *p.Keep == 0 {
		plan.Emptied = nil
		for _, v := range m.deleted {
			plan.Emptied = append(plan.Emptied, v.Path)
		}
	}
	if len(p.Purge) > 0 {
		plan.Paths = append([]string{"old name.mov"}, p.Purge...)
		plan.Streams = []string{"photos-old"}
	}
	if p.GiveUp {
		plan.GivenUp = []computer.LostFile{{Path: "a.jpg", Current: true}, {Path: "b.jpg", Current: true}, {Path: "c.jpg", Current: true}, {Path: "todo.md", Earlier: 2}}
	}
	if m.mass {
		plan.MassChanges = []computer.MassChangeLoss{{Time: now, Deleted: len(m.deleted), Removed: len(plan.Emptied)}}
	}

	plan.Frees = plan.FreesAge + 2e9*int64(len(p.Purge))
	if p.Marked {
		plan.Frees += 1e9
	}
	if p.Unfinished {
		plan.Frees += m.spared
	} else {
		plan.Spared = m.spared
	}

	plan.Run = func(context.Context, func(done, total uint64)) (int64, error) {
		return plan.Frees, m.record("clean up %v %v, give up %d", p.Keep, p.Purge, len(plan.GivenUp))
	}
	return plan, m.planErr
}

func (s fixture) choosePeriod(name string) {
	uitest.FindAll[*widgets.DropDown](s.Dialog())[0].SetSelected(name)
	s.Drain()
}

// checks returns the dialog's checkboxes with a label. Those of the deleted files have none.
func (s fixture) checks(label string) []*widgets.Check {
	return slices.DeleteFunc(uitest.FindAll[*widgets.Check](s.Dialog()), func(c *widgets.Check) bool { return c.Text != label })
}

func (s fixture) tick(label string) {
	s.checks(label)[0].SetChecked(true)
	s.Drain()
}

func TestFreeUpSpace(t *testing.T) {
	s, _ := openManaged(t, computer.Folder{Dir: "/photos"})
	s.chooseMore("Delete earlier versions…")
	uitest.WantText(t, s.Dialog(), "use 11 GB", "No version expires", "Backups keep the data for up to 12 months.")
	s.TapDialog("Save") // disabled: nothing has changed

	s.choosePeriod("90 days")
	uitest.WantText(t, s.Dialog(), "412 versions replaced before 2026-04-01", "No weekly clean-up")
	s.tick("Repeat every week")

	uitest.WantNoText(t, s.Dialog(), "Videos/50.mov")
	uitest.FindAll[*widgets.Entry](s.Dialog())[0].SetText("50.MOV")
	s.checks("")[0].SetChecked(true)
	if !uitest.FindButton(t, s.Dialog(), "Remove 3.0 GB for good").Disabled() {
		t.Error("the button is enabled while it shows an outdated size")
	}
	s.Drain()
	uitest.WantText(t, s.Dialog(), "Frees 3.0 GB", "Frees 2.0 GB", "names and hashes", "former names", "photos-old", "“old name.mov”.")

	s.TapDialog("Remove 5.0 GB for good")
	uitest.WantText(t, s.Dialog(), "Freed 5.0 GB", "photos-old", "more than 90 days ago")
	s.wantCalls("clean up 2160h0m0s [Videos/50.mov], give up 0", "weekly 2160h0m0s")
}

func TestPeriodChecksAndLocksWhatItRemoves(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/photos"})
	m.deleted = m.deleted[:12]
	m.weekly = new(90 * format.Day)
	m.mass = true
	s.chooseMore("Delete earlier versions…")
	uitest.WantText(t, s.Dialog(), "12 files were deleted or overwritten", "undo it first")

	s.tick("")
	s.choosePeriod("0 days")
	uitest.WantText(t, s.Dialog(), "Undo cannot bring back 12 of them", "more than 90 days ago")
	for i, c := range s.checks("") {
		if !c.Checked || c.Disabled() != (i > 0) {
			t.Errorf("file %d: checked %v, locked %v", i, c.Checked, c.Disabled())
		}
	}

	s.choosePeriod("7 days")
	if c := s.checks("")[1]; c.Checked || c.Disabled() {
		t.Error("a file that stays is still checked or locked")
	}

	s.TapDialog("Remove 5.0 GB for good")
	s.wantCalls("clean up 168h0m0s [Videos/0.mov], give up 0")
}

func TestSelectAllFollowsTheFilter(t *testing.T) {
	s, _ := openManaged(t, computer.Folder{Dir: "/photos"})
	s.chooseMore("Delete earlier versions…")
	s.tick("Select all")
	uitest.WantText(t, s.Dialog(), "Remove 102 GB for good")

	s.checks("Select all")[0].SetChecked(false)
	uitest.FindAll[*widgets.Entry](s.Dialog())[0].SetText("/5")
	s.tick("Select all")
	s.TapDialog("Remove 4.0 GB for good")
	s.wantCalls("clean up <nil> [Videos/5.mov Videos/50.mov], give up 0")
}

func TestRemoveUnfinishedUploadsAndMarkedVersions(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/photos"})
	m.spared = 7e9
	m.marked = []string{"wedding.jpg"}
	s.chooseMore("Delete earlier versions…")
	uitest.WantText(t, s.Dialog(), "wedding.jpg")
	s.tick("Also remove 7.0 GB of unfinished uploads, which are kept for 7 days")
	s.tick("Also remove the versions that were marked for removal elsewhere")
	s.TapDialog("Remove 8.0 GB for good")
	s.wantCalls("clean up <nil> [], give up 0")
}

func TestRemoveLostBlobsWithoutGivingUp(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/photos"})
	m.lost = 1
	s.chooseMore("Delete earlier versions…")
	uitest.WantText(t, s.Dialog(), "so that backups succeed again")
	s.TapDialog("Remove damaged data")
	s.wantCalls("clean up <nil> [], give up 0")
}

func TestGiveUpLostContent(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/photos"})
	m.lost = 2
	s.chooseMore("Delete earlier versions…")
	uitest.WantText(t, s.Dialog(), "has lost 2 blobs", "hearth verify --repair")
	s.tick("Give up the content that the relay has lost")
	uitest.WantText(t, s.Dialog(), "a.jpg", "c.jpg", "todo.md")

	m.Err = errors.New("the relay is busy")
	s.TapDialog("Give up and remove for good")
	uitest.WantText(t, s.Dialog(), "The relay is busy.")

	m.Err = nil
	s.TapDialog("Give up and remove for good")
	s.wantCalls("clean up <nil> [], give up 4", "clean up <nil> [], give up 4")
}

func TestWeeklyPeriodIsShownAndTurnedOff(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/photos"})
	m.weekly = new(45 * format.Day)
	s.chooseMore("Delete earlier versions…")
	uitest.WantText(t, s.Dialog(), "45 days")
	s.choosePeriod("Forever")
	s.TapDialog("Save")
	s.wantCalls("clean up <nil> [], give up 0", "weekly <nil>")
}

func TestCleanupIsRefused(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/photos"})
	m.planErr = errors.New("not the relay's computer")
	s.chooseMore("Delete earlier versions…")
	uitest.WantText(t, s.Dialog(), "Not the relay's computer.")
	uitest.WantNoText(t, s.Dialog(), "Keep earlier versions")
}
