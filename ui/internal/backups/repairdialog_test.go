package backups

import (
	"context"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// fakeRepairer cuts the stream "notes" after head.
type fakeRepairer struct {
	admin.DatabaseRepairer
	head    uint64
	command string
	err     error
}

func (f *fakeRepairer) LinkedDatabase() string             { return "" }
func (f *fakeRepairer) RepairCommand(bool) (string, error) { return f.command, nil }

func (f *fakeRepairer) RepairDatabase(_ context.Context, _ string, r admin.DatabaseRepairRequest) (admin.DatabaseRepair, error) {
	result := admin.DatabaseRepair{Places: []string{"/nas"}, Cut: []admin.CutStream{{Space: "default", Stream: "notes", Head: f.head, Before: 9}}}
	if f.err != nil {
		return result, f.err
	}
	if !r.AcceptLoss(result) {
		return result, admin.ErrRepairLoses
	}

	result.Aside = "/data/aside"
	result.Definitions = []admin.SavedDefinitions{{Command: "hearth rules apply lost-rules.jsonl"}}
	return result, nil
}

func TestRepairLosesOnlyWhatItHasShown(t *testing.T) {
	h := screentest.New(t)
	f := &fakeRepairer{head: 7}
	repaired := false
	RepairDialog{Env: h.Env, Window: h.Frame, Repairer: f, OnStart: func() {}, OnFinish: func(ok bool) { repaired = ok }}.Open(false)
	h.Drain()

	step := func(button, want string, wantRepaired bool) {
		t.Helper()
		h.TapDialog(button)
		h.Drain()
		uitest.WantText(t, h.Dialog(), want)
		if repaired != wantRepaired {
			t.Fatalf("repaired = %v after %q", repaired, button)
		}
	}
	step("Start repair", "“notes” loses entries 8 to 9", false)
	uitest.WantNoText(t, h.Dialog(), "folder")
	step("Try again", "There is no backup in /nas", false)

	f.head = 3 // the backup disk is unplugged
	step("Repair with this loss", "“notes” loses entries 4 to 9", false)
	step("Repair with this loss", "/data/aside", true)
	uitest.WantText(t, h.Dialog(), "hearth rules apply lost-rules.jsonl")
}

func TestRepairLeadsToRestoreOrCommand(t *testing.T) {
	h := screentest.New(t)
	f := &fakeRepairer{err: admin.ErrRestoreOnly}
	restoring := false
	d := RepairDialog{Env: h.Env, Window: h.Frame, Repairer: f, Restore: func() { restoring = true }, OnStart: func() {}, OnFinish: func(bool) {}}
	d.Open(false)
	h.Drain()
	h.TapDialog("Start repair")
	h.Drain()
	h.TapDialog("Restore a backup…")
	if !restoring {
		t.Error("the dialog for a restore has not opened")
	}

	f.command = "hearth verify --repair"
	d.Open(false)
	h.Drain()
	uitest.WantText(t, h.Dialog(), f.command)
	uitest.WantNoText(t, h.Dialog(), "Start repair")
}

// linkedDatabase is a relay whose database is a symbolic link.
type linkedDatabase struct {
	*fakeRepairer
	bucketRestorer
}

func (linkedDatabase) LinkedDatabase() string { return "/mnt/ssd/hearth.db" }

func TestLinkedDatabaseIsNamedFirst(t *testing.T) {
	h := screentest.New(t)
	relay := linkedDatabase{fakeRepairer: &fakeRepairer{}}
	RepairDialog{Env: h.Env, Window: h.Frame, Repairer: relay, OnStart: func() {}, OnFinish: func(bool) {}}.Open(false)
	h.Drain()
	uitest.WantText(t, h.Dialog(), "symbolic link to /mnt/ssd/hearth.db")

	var p preview
	if err := p.load(t.Context(), relay, computer.RestoreRequest{Bucket: sampleBucket}, nil); err != nil {
		t.Fatal(err)
	}
	h.Frame.SetContent(p.content(nil))
	uitest.WantText(t, h.Frame.Content(), "symbolic link to /mnt/ssd/hearth.db")
}
