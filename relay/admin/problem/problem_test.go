package problem

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"hearth/internal/data/diskspace"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/jobs"
)

func codes(l List) string {
	var all []string
	for _, p := range l {
		all = append(all, string(p.Code))
	}
	return strings.Join(all, " ")
}

func TestRelayProblems(t *testing.T) {
	run := admin.DeadLetter{Run: "fir_1"}
	undelivered := admin.Overview{Problems: List{{Code: AlertsUndelivered}}}
	for _, c := range []struct {
		facts Facts
		want  string
	}{
		{Facts{Overview: admin.Overview{DiskFree: diskspace.Low}, HasData: true, Protection: &admin.Protection{Protected: true}}, ""},
		{Facts{Overview: admin.Overview{DiskFree: 419e6}}, "disk_low"},
		{Facts{Overview: admin.Overview{DiskSize: 1e9}}, "disk_full"},
		{Facts{Overview: admin.Overview{DiskSize: 1e9, Problems: List{{Code: Exposed}}}}, "disk_full exposed"},
		{Facts{Overview: admin.Overview{BackupFailed: "x", Damaged: make([]admin.Damage, 1), Open: true}}, "corrupt backup_failed open"},
		{Facts{Overview: admin.Overview{Shared: true, URLs: []string{"http://127.0.0.1:1"}}}, "no_lan_address"},
		{Facts{Overview: admin.Overview{Problems: List{{Code: "later"}}}}, "later"},
		{Facts{Protection: &admin.Protection{State: admin.ProtectionNoBackup}}, "no_backup"},
		{Facts{Protection: &admin.Protection{State: admin.ProtectionInsideData, Summary: "Not protected."}}, "backup_unscheduled"},
		{Facts{Protection: &admin.Protection{State: admin.ProtectionOverdue, Summary: "Not protected.", Gap: "x"}}, "unprotected unprotected"},
		{Facts{Protection: &admin.Protection{State: admin.ProtectionNoBackup, Uncovered: make([]admin.UncoveredFolder, 1)}}, "no_backup"},
		{Facts{Protection: &admin.Protection{State: admin.ProtectionSameDisk, Summary: "Not protected."}}, "backup_same_disk"},
		{Facts{Protection: &admin.Protection{State: admin.ProtectionSameDisk, Accepted: true}}, ""},
		{Facts{Protection: &admin.Protection{State: admin.ProtectionKeyOnRelay, OnlyCopy: &admin.RecoveryCopy{}}}, "recovery_on_relay"},
		{Facts{Protection: &admin.Protection{Protected: true, Gap: "x", Uncovered: make([]admin.UncoveredFolder, 1)}}, "unprotected uncovered"},
		{Facts{Overview: undelivered, DeadLetters: []admin.DeadLetter{run}}, "alerts_undelivered"},
		{Facts{Overview: undelivered, DeadLetters: []admin.DeadLetter{{}, run}}, "alerts_undelivered dead_letters"},
		{Facts{DeadLetters: []admin.DeadLetter{{}, run}}, "dead_letters dead_letters"},
		{Facts{Jobs: []jobs.Job{{Status: "ok"}, {Status: "waiting"}, {Status: "unwatched"}}}, ""},
		{Facts{Overview: undelivered, DeadLetters: []admin.DeadLetter{run, run}}, "alerts_undelivered dead_letters"},
		{Facts{HeldRuns: 1, Channels: []admin.Channel{{Warning: "x"}, {}}}, "channel_broken held_runs"},
	} {
		list := c.facts.Problems()
		for _, p := range list {
			if want := p.Title == "Not protected."; p.IsProtection != want {
				t.Errorf("%s: IsProtection is %t for %q", p.Code, p.IsProtection, p.Title)
			}
		}
		if codes(list) != c.want || strings.Contains(fmt.Sprint(list), "0 B") {
			t.Errorf("got %q (%v), want %q", codes(list), list, c.want)
		}
	}
}

func TestWarningsAndNoticesForScripts(t *testing.T) {
	list := List{New(Exposed, "t", "a"), New(EveryAccount, "t", "a"), New(CopiedFolder, "t", "a")}
	list[0].Hint = "h"
	got, err := json.Marshal(admin.Overview{Problems: list}.JSON())

	const want = `"warnings":[{"code":"exposed","title":"t","advice":"a"},{"code":"copied_folder","title":"t","advice":"a"}],` +
		`"notices":[{"code":"every_account","title":"t","advice":"a"}]`
	if err != nil || !strings.Contains(string(got), want) {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
}

func TestErasureIsAdvisedOnlyIfItMatters(t *testing.T) {
	for _, c := range []struct {
		free, stream uint64
		want         bool
	}{
		{1.4e9, 2.3e6, false},
		{1.4e9, 349e6, false},
		{1.4e9, 350e6, true},
		{67e6, 17e6, true},
		{1, 2.3e6, false},
		{1, 10e6, true},
	} {
		facts := Facts{Overview: admin.Overview{DiskFree: c.free}, largest: admin.Stream{Bytes: c.stream}}
		p := facts.Problems()[0]
		if strings.Contains(p.Advice+p.Hint, "erase") != c.want {
			t.Errorf("%+v: got %q and %q", c, p.Advice, p.Hint)
		}
	}
}

func TestReportIgnoresWords(t *testing.T) {
	report := List{New(BackupFailed, "", ""), New(DiskFull, "", "")}.Report()
	report.Problems = []string{"Other words.", "More words.", KindOf(Corrupt).Summary}
	if got := codes(OfReport(report, true)); got != "backup_failed disk_full other" {
		t.Errorf("got %q", got)
	}
}

func TestFullBlobDisk(t *testing.T) {
	if got := codes(OfBlobDisk("blobs", 0, 1e9, admin.Overview{})); got != string(DiskFull) {
		t.Errorf("got %q", got)
	}
}

func TestBlobDisk(t *testing.T) {
	for _, c := range []struct {
		blobs, database uint64
		want            string
	}{
		{0, 1e9, ""},
		{diskspace.Low, 1e9, ""},
		{1e9, 1e9, ""},
		{1e9, diskspace.Low, string(DiskLow)},
		{1e6, 1e9, string(DiskFull)},
	} {
		if got := codes(OfBlobDisk("blobs", c.blobs, 0, admin.Overview{DiskFree: c.database})); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

type fakePhones []computer.Phone

func (f fakePhones) Phones() ([]computer.Phone, error) { return f, nil }

func TestComputerProblems(t *testing.T) {
	f := computer.Folder{Dir: "secret", Conflicts: []computer.Conflict{{Copy: computer.FileVersion{Path: "secret"}}}, Problems: []computer.FileProblem{
		{}, {NoSpace: true}, {Skipped: true}, {Skipped: true, OnlyHere: true},
	}}
	damaged := f
	damaged.Dropped = "secret"
	damaged.MassChanges = make([]computer.MassChange, 1)
	list := OfFolder(damaged)
	f.State = computer.FolderLocked
	list = list.With(OfFolder(f))

	phones := fakePhones{
		{Note: "A stranger was refused."},
		{Problem: "secret", ProblemKind: computer.PhoneNoSpace},
		{Problem: "secret", ProblemKind: computer.PhoneOtherNetwork},
	}
	list = list.With(OfPhones(phones, false))

	var declared List
	for _, k := range Catalog {
		if k.On(Computer) {
			declared.add(k.Code, "", "")
		}
	}
	want := codes(declared)
	summaries := list.Summaries()
	if codes(list) != want || codes(summaries) != want || strings.Contains(fmt.Sprint(summaries), "secret") {
		t.Errorf("got %q with the summaries %v", codes(list), summaries)
	}
	if got := summaries.WithDetails(list); !slices.Equal(got, list) {
		t.Errorf("the details do not replace the summaries: %v", got)
	}
	if got := codes(OfPhones(phones, true)); got != string(PhoneRefused) {
		t.Errorf("away from home: got %q", got)
	}
}

func TestUnansweredRequestAdvisesCheck(t *testing.T) {
	for _, unanswered := range []bool{false, true} {
		facts := Facts{DeadLetters: []admin.DeadLetter{{Rule: "gate", Run: "r", Unanswered: unanswered}}}
		if advice := facts.Problems()[0].Advice; strings.Contains(advice, "Check its device") != unanswered {
			t.Errorf("unanswered %t: got the advice %q", unanswered, advice)
		}
	}
}
