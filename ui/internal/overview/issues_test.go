package overview

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/admin/jobs"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/format"
	"hearth/ui/internal/settings"
	"hearth/ui/internal/shell"
)

func TestIssues(t *testing.T) {
	type summary struct {
		Title    string
		Severity shell.Severity
		To       shell.Destination
	}
	broken := func(n int) (o admin.Overview) {
		for i := range n {
			o.Damaged = append(o.Damaged, admin.Damage{
				Space: format.DefaultSpace, Name: fmt.Sprintf("stream-%d", i),
				Position: 7, Reason: "a link does not fit",
			})
		}
		return o
	}
	for _, test := range []struct {
		name   string
		health Health
		want   []summary
	}{
		{"healthy", Health{Overview: admin.Overview{DiskFree: 1e12}}, nil},
		{"a problem", Health{Overview: admin.Overview{Problems: problem.List{problem.New("other", "It is broken.", "")}}}, []summary{{"It is broken.", shell.Warning, shell.ToLog}}},
		{
			"full disk is reported once",
			Health{Overview: admin.Overview{Problem: "The disk is full.", DiskFree: 1000}},
			[]summary{{"Only 1.0 kB of disk space left.", shell.Critical, shell.ToFolder}},
		},
		{
			"low disk space",
			Health{Overview: admin.Overview{DiskFree: 1_400_000_000}},
			[]summary{{"Only 1.4 GB of disk space left.", shell.Warning, shell.ToFolder}},
		},
		{
			"the data folder of another computer is not opened",
			Health{Overview: admin.Overview{DiskFree: 1_400_000_000}, Linked: true},
			[]summary{{"Only 1.4 GB of disk space left.", shell.Warning, shell.ToSyncedFolders}},
		},
		{
			"corrupt stream",
			Health{Overview: broken(1)},
			[]summary{{"The data of “stream-0” is corrupt.", shell.Critical, shell.RepairDatabase}},
		},
		{
			"many corrupt streams",
			Health{Overview: broken(5)},
			[]summary{
				{"The data of “stream-0” is corrupt.", shell.Critical, shell.RepairDatabase},
				{"The data of “stream-1” is corrupt.", shell.Critical, shell.RepairDatabase},
				{"The data of “stream-2” is corrupt.", shell.Critical, shell.RepairDatabase},
				{"The data of 2 more folders or apps is corrupt.", shell.Critical, shell.RepairDatabase},
			},
		},
		{
			"an alert stands between critical problems and advice",
			Health{
				Overview: admin.Overview{DiskFree: 1000, Entries: 1}, Protection: &admin.Protection{State: admin.ProtectionNoBackup},
				Inbox: Inbox{Alerts: []admin.Alert{{Title: "Water leak"}}},
			},
			[]summary{
				{"Only 1.0 kB of disk space left.", shell.Critical, shell.ToFolder},
				{"Water leak", shell.Alert, shell.DismissAlerts},
				{"Your data has no backup.", shell.Warning, shell.SetUpBackups},
			},
		},
		{
			"warnings and reminders",
			Health{
				Overview: admin.Overview{Open: true},
				Network:  admin.Neighbourhood{Trouble: "multicast is blocked"},
			},
			[]summary{
				{"Anyone on this network can read and write.", shell.Reminder, shell.ToSettings},
				{"Devices may not find this relay automatically.", shell.Warning, shell.ToNetwork},
			},
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			var got []summary
			for _, m := range test.health.Issues() {
				got = append(got, summary{m.Title, m.Severity, m.Link.To})
				if m.Button == "" {
					t.Errorf("%q has no button", m.Title)
				}
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestNoBackupIssue(t *testing.T) {
	for _, c := range []struct {
		overview   admin.Overview
		protection admin.Protection
		want       []string
	}{
		{admin.Overview{}, admin.Protection{State: admin.ProtectionEmpty}, nil},
		{admin.Overview{Entries: 1}, admin.Protection{State: admin.ProtectionNoBackup}, []string{"Your data has no backup."}},
		{admin.Overview{Entries: 1, BackedUp: time.Now()}, admin.Protection{Protected: true}, nil},
		{admin.Overview{Entries: 1, BackupFailed: "no space"}, admin.Protection{State: admin.ProtectionUnavailable}, []string{"The last backup failed."}},
	} {
		var got []string
		for _, issue := range (Health{Overview: c.overview, Protection: &c.protection}).Issues() {
			got = append(got, issue.Title)
		}
		if !cmp.Equal(got, c.want) {
			t.Errorf("%+v: got %q, want %q", c.overview, got, c.want)
		}
	}
}

func TestBackupFailureIssue(t *testing.T) {
	list := Health{Overview: admin.Overview{BackupFailed: "The share is not mounted."}}.Issues()
	want := []shell.Issue{{Code: problem.BackupFailed, Severity: shell.Warning, Title: "The last backup failed.", Advice: "The share is not mounted.", Button: "Open Backups", Link: shell.Link{To: shell.ToBackups}}}
	if diff := cmp.Diff(want, list); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestWarningIssues(t *testing.T) {
	for code, want := range map[admin.ProblemCode]shell.Issue{
		problem.AlertsWaiting:     {Button: "Channels", Link: shell.Link{To: shell.ToSettings, Tab: settings.AlertsTab}},
		problem.AlertsUndelivered: {Button: "View dead letters", Link: shell.Link{To: shell.ToDeadLetters}},
		problem.Clock:             {Button: "Details", Link: shell.Link{To: shell.ToStreams}},
		problem.EndWaiting:        {Button: "View runs", Link: shell.Link{To: shell.ToUnfinishedRuns}},
		problem.HookBroken:        {Button: "View hooks", Link: shell.Link{To: shell.ToHooks}},
		problem.JobFailed:         {Button: "View hooks", Link: shell.Link{To: shell.ToHooks}},
		problem.Forwarded:         {Button: "Settings", Link: shell.Link{To: shell.ToSettings, Tab: settings.AdvancedTab}},
		problem.DuplicateID:       {Button: "View network", Link: shell.Link{To: shell.ToNetwork}},
		"unknown":                 {Button: "View log", Link: shell.Link{To: shell.ToLog}},
	} {
		want.Code = code
		want.Severity = shell.Warning
		want.Title = "Title."
		want.Advice = "Advice."
		h := Health{Overview: admin.Overview{Problems: problem.List{problem.New(code, want.Title, want.Advice)}}}
		if diff := cmp.Diff([]shell.Issue{want}, h.Issues()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", code, diff)
		}
	}
}

func TestAlertCount(t *testing.T) {
	for n, want := range map[int]string{2: ", 2 times", admin.MaxAlerts: ", at least 100 times"} {
		list := Inbox{Alerts: make([]admin.Alert, n)}.issues()
		if len(list) != 1 || !strings.HasSuffix(list[0].Advice, want) {
			t.Errorf("%d alerts: got %+v, want one issue that ends in %q", n, list, want)
		}
	}
}

func TestAlertsDifferByTitleOrText(t *testing.T) {
	list := Inbox{Alerts: []admin.Alert{
		{Title: "Open", Text: "back"}, {Title: "Open", Text: "the\ngarage"}, {Title: "Stuck", Text: "back"}, {Title: "Open"},
	}}.issues()
	for _, want := range []string{"back\nRule", "\nEarlier: the garage (", "\nEarlier: Stuck: back (", "\nEarlier: Open ("} {
		if len(list) != 1 || !strings.Contains(list[0].Advice, want) {
			t.Errorf("got %+v, want one issue with %q", list, want)
		}
	}
}

func TestOwnProblemHidesOnlyItsSummary(t *testing.T) {
	h := Health{Phones: problem.List{problem.New(problem.PhoneRefused, "Own.", "")}}
	h.Overview.Problems = problem.List{problem.Summary(problem.PhoneRefused)}
	if got := h.Issues(); len(got) != 1 || got[0].Title != "Own." {
		t.Errorf("on the relay's computer: got %v", got)
	}

	h.Linked = true
	if got := h.Issues(); len(got) != 2 || got[0].Button != "" || got[1].Title != "Own." {
		t.Errorf("on a linked computer: got %v", got)
	}
}

func TestNetworkNoticesAreNotRed(t *testing.T) {
	for _, code := range []admin.ProblemCode{problem.NoLANAddress, problem.NotAnnounced} {
		issue := Health{}.issueOf(problem.New(code, "", ""))
		if issue.Severity != shell.Notice || issue.Link.To != shell.ToNetwork {
			t.Errorf("%s: got %+v", code, issue)
		}
	}
}

func TestFailedJobIsOneIssue(t *testing.T) {
	watched := []jobs.Job{{Name: "nightly", Status: "failed"}}
	for want, rules := range map[string][]string{
		"The job “nightly” has failed.": nil,
		"nightly failed":                {"nightly failed"},
		"nightly did not report":        {"nightly did not report", "nightly failed", "nightly works again"},
	} {
		h := Health{Jobs: watched, Inbox: Inbox{Jobs: watched}}
		for _, rule := range rules {
			h.Inbox.Alerts = append(h.Inbox.Alerts, admin.Alert{Space: "default", Rule: rule})
		}
		if got := h.Issues(); len(got) != 1 || got[0].Title != want || !got[0].Counts() {
			t.Errorf("got %+v, want only %q", got, want)
		}
	}
}

// The relay's advice on corruption names a command, and the window has a button instead.
func TestCorruptionHasOwnAdvice(t *testing.T) {
	const advice = "Run hearth verify --repair."
	var failed, unknown Health
	failed.Overview = admin.Overview{BackupFailed: advice, BackupFailedCause: cause.CorruptStream}
	unknown.Protection = &admin.Protection{State: admin.ProtectionUnavailable, Advice: advice, Cause: cause.CorruptDatabase}

	for code, h := range map[admin.ProblemCode]Health{problem.BackupFailed: failed, problem.Unprotected: unknown} {
		list := h.Problems()
		i := slices.IndexFunc(list, func(p admin.Problem) bool { return p.Code == code })
		if got := h.issueOf(list[i]).Advice; strings.Contains(got, advice) || !strings.HasSuffix(got, format.RepairAdvice) {
			t.Errorf("%s: got the advice %q", code, got)
		}
	}
}
