package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/jobs"
	"hearth/relay/admin/jobs/jobrule"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/folders"
	"hearth/ui/internal/format"
	"hearth/ui/internal/settings"
	"hearth/ui/internal/shell"
)

// These limits leave room for the rest of Overview.
const (
	maxAlertRows  = 5 // rules whose alerts get a row
	maxAlertLines = 5 // distinct alerts in a row
)

// Health is the data from which issues are derived.
type Health struct {
	problem.Facts
	Phones   problem.List
	Refusals []admin.Refusal // newest first
	Fetches  []admin.Fetch
	Inbox    Inbox
	Folders  computer.Folders // may be nil
	Network  admin.Neighbourhood

	KeyID string // of this computer; empty on the relay's computer

	OnTrial bool // a missing backup is still a next step instead of an issue
	Linked  bool // the relay is on another computer
	Offline bool // the link is down, or the service does not answer

	// Device is set only on a linked computer that is no administrator or cannot reach the
	// relay. Facts is then zero.
	Device *admin.DeviceStatus
}

// Inbox holds the alerts from rules.
type Inbox struct {
	Alerts        []admin.Alert
	Jobs          []jobs.Job // the alerts of one job share a row
	DesktopFailed bool       // the last desktop notification was not shown
}

// Problems returns the problems of the relay and of this computer.
func (h Health) Problems() problem.List {
	h.Jobs = slices.DeleteFunc(slices.Clone(h.Jobs), h.Inbox.reportsFault) // the alert says more
	list := h.Facts.Problems()
	if h.Device != nil {
		list = problem.OfReport(*h.Device, !h.Offline)
	}
	if h.OnTrial {
		list = slices.DeleteFunc(list, func(p admin.Problem) bool { return p.Code == problem.NoBackup })
	}
	if h.Device != nil && h.Device.Admin && !h.Offline { // the report stands in until the facts arrive
		for i := range list {
			list[i].Advice = "Loading the details…"
		}
	}

	own := slices.Concat(folders.Problems(h.Folders), h.Phones)
	if h.Linked {
		return list.With(own)
	}
	return list.WithDetails(own)
}

// Issues returns the critical problems, the alerts of rules, the refused devices, the other problems,
// most severe first, and then the news that only a window has.
func (h Health) Issues() []shell.Issue {
	var list issues
	massChanges := folders.MassChanges(folders.List(h.Folders)...)
	for _, p := range h.Problems() {
		if p.Code != problem.MassChange {
			list = append(list, h.issueOf(p))
			continue
		}
		// Each computer undoes or dismisses the mass changes of its own folders.
		list = append(list, massChanges...)
		massChanges = nil
	}

	// A stuck device comes before the other warnings, so that a folded list shows it.
	critical := 0
	for critical < len(list) && list[critical].Severity == shell.Critical {
		critical++
	}
	list = slices.Insert(list, critical, slices.Concat(h.Inbox.issues(), h.refusedDevices())...)

	if h.Network.Trouble != "" {
		list.add(shell.Warning, "Devices may not find this relay automatically.", wording.Sentence(h.Network.Trouble),
			"View network", shell.Link{To: shell.ToNetwork})
	}
	return list
}

// Unknown returns words for the header if the lack of issues proves nothing, and otherwise "".
func (h Health) Unknown(now time.Time) string {
	switch report := h.Device; {
	case report == nil && h.ReadErr == nil:
		return ""
	case report == nil, report.Time.IsZero(), report.Admin && report.RefusesDevice:
		return "State unknown"
	case report.Stale(now):
		return "State unknown since " + format.DateTime(report.Time)
	}
	return ""
}

var severities = map[admin.Severity]shell.Severity{admin.SeverityCritical: shell.Critical, admin.SeverityWarning: shell.Warning, admin.SeverityNotice: shell.Notice}

// issueOf adds the buttons to a problem.
func (h Health) issueOf(p admin.Problem) shell.Issue {
	issue := shell.Issue{Code: p.Code, Severity: severities[p.Severity], Title: p.Title, Advice: format.Failure(p.Cause, p.Advice)}
	switch p.Code {
	case problem.Open:
		issue.Severity = shell.Reminder
	case problem.BackupDiskAway:
		issue.Severity = shell.Expected
	}
	if h.Device != nil && problem.KindOf(p.Code).On(problem.Devices) { // the cure needs an administrator
		return issue
	}
	if p.IsSummary { // this window does not have the folder or phone
		return issue
	}

	issue.Button, issue.Link = h.fix(p)
	if p.Code == problem.Corrupt || p.Code == problem.DatabaseFailing {
		issue.OtherButton = issue.Button
		issue.OtherLink = issue.Link
		issue.Button = "Repair…"
		issue.Link = shell.Link{To: shell.RepairDatabase}
	}
	if p.Code == problem.IdentityChanged {
		issue.OtherButton = "Accept…"
		issue.OtherLink.To = shell.AcceptIdentity
	}
	if p.Code == problem.SameDisk {
		issue.OtherButton = "Dismiss"
		issue.OtherLink.To = shell.AcceptSameDisk
	}
	if p.Code != problem.Uncovered {
		return issue
	}

	issue.OtherButton = "Rely on passphrases…"
	issue.OtherLink.To = shell.DeclineRecovery
	if h.Protection != nil && h.Protection.HasRecoveryKey {
		issue.Advice += " To cover it, choose “Use the recovery file” in Folders, on a computer that has the folder."
		issue.Button = "Open Folders"
		issue.Link.To = shell.ToSyncedFolders
	} else {
		issue.Advice += " Create a recovery file in Backups, then choose it on each other computer that has folders."
	}
	return issue
}

// issues is a list under construction.
type issues []shell.Issue

func (l *issues) add(severity shell.Severity, title, advice, button string, link shell.Link) {
	*l = append(*l, shell.Issue{Severity: severity, Title: title, Advice: advice, Button: button, Link: link})
}

func toTab(title string) shell.Link { return shell.Link{To: shell.ToSettings, Tab: title} }

// fix returns the place where the owner can act on a problem.
func (h Health) fix(p admin.Problem) (button string, link shell.Link) {
	switch p.Code {
	case problem.Corrupt, problem.Clock:
		if p.Stream.Name != "" {
			return "Details", shell.Link{To: shell.ToStream, Stream: p.Stream}
		}
		return "Details", shell.Link{To: shell.ToStreams}
	case problem.DiskFull, problem.DiskLow, problem.QuotaFull, problem.QuotaLow:
		if p.Stream.Name != "" {
			return "View stream", shell.Link{To: shell.ToStream, Stream: p.Stream}
		}
		if h.Linked {
			return "View folders", shell.Link{To: shell.ToSyncedFolders}
		}
		return "Open data folder", shell.Link{To: shell.ToFolder}
	case problem.FolderStopped, problem.FolderNoSpace, problem.FilesFailed, problem.FilesOnlyHere, problem.FilesDropped, problem.Conflicts:
		return "View folders", shell.Link{To: shell.ToSyncedFolders}
	case problem.NoBackup, problem.Unscheduled, problem.SameDisk:
		return "Set up backups", shell.Link{To: shell.SetUpBackups}
	case problem.RecoveryOnRelay:
		return "Keep a copy…", shell.Link{To: shell.CopyRecoveryFile}
	case problem.JobFailed, problem.HookBroken:
		return "View hooks", shell.Link{To: shell.ToHooks}
	case problem.EndWaiting:
		return "View runs", shell.Link{To: shell.ToUnfinishedRuns}
	case problem.OnHold:
		return "End hold…", shell.Link{To: shell.EndHold}
	case problem.HeldRuns, problem.CopyOnHold:
		return "View runs", shell.Link{To: shell.ToHeldRuns}
	case problem.AlertsWaiting, problem.ChannelBroken:
		return "Channels", toTab(settings.AlertsTab)
	case problem.AlertsUndelivered, problem.DeadLetters:
		return "View dead letters", shell.Link{To: shell.ToDeadLetters}
	case problem.OffsiteFailed, problem.BackupOverdue, problem.Takeover, problem.OtherBackups, problem.DatabaseLost,
		problem.BackupFailed, problem.BackupDiskDue, problem.BackupDiskAway, problem.Unprotected, problem.Uncovered:
		return "Open Backups", shell.Link{To: shell.ToBackups}
	case problem.IdentityChanged:
		return "Repair…", shell.Link{To: shell.RepairIdentity}
	case problem.BlobsLost:
		return "Repair…", shell.Link{To: shell.RepairBlobs}
	case problem.PhoneRefused, problem.PhoneUnserved:
		return "View phones", shell.Link{To: shell.ToPhones}
	case problem.DeviceSilent:
		return "View devices", shell.Link{To: shell.ToDevices}
	case problem.Forwarded, problem.EveryAccount, problem.Open, problem.Exposed:
		return "Settings", toTab(settings.AdvancedTab)
	case problem.DuplicateID, problem.NoLANAddress, problem.NotAnnounced:
		return "View network", shell.Link{To: shell.ToNetwork}
	default:
		return "View log", shell.Link{To: shell.ToLog}
	}
}

// byRule groups the alerts by rule, or by job for the rules of a job. Groups and their alerts are newest first.
func (s Inbox) byRule() [][]admin.Alert {
	return groupAlerts(s.Alerts, func(a, b admin.Alert) bool {
		sameJob := func(job jobs.Job) bool { return job.Raised(a) && job.Raised(b) }
		return a.Space == b.Space && a.Rule == b.Rule || slices.ContainsFunc(s.Jobs, sameJob)
	})
}

// reportsFault reports whether the newest alert of a job says that it has failed or is late.
func (s Inbox) reportsFault(job jobs.Job) bool {
	i := slices.IndexFunc(s.Alerts, job.Raised)
	return i >= 0 && !strings.HasSuffix(s.Alerts[i].Rule, jobrule.Recovered)
}

// isJobFault reports whether a group of alerts replaces the problem of a job, and so is an issue.
func (s Inbox) isJobFault(alerts []admin.Alert) bool {
	return slices.ContainsFunc(s.Jobs, func(job jobs.Job) bool { return job.Raised(alerts[0]) && s.reportsFault(job) })
}

// groupAlerts groups the alerts for which same is true, and keeps their order.
func groupAlerts(alerts []admin.Alert, same func(a, b admin.Alert) bool) (groups [][]admin.Alert) {
	for _, a := range alerts {
		i := slices.IndexFunc(groups, func(g []admin.Alert) bool { return same(g[0], a) })
		if i < 0 {
			groups = append(groups, []admin.Alert{a})
			continue
		}
		groups[i] = append(groups[i], a)
	}
	return groups
}

func (s Inbox) issues() (list issues) {
	groups := moveFirst(s.byRule(), s.isJobFault)
	hidden := len(s.Alerts)
	for _, alerts := range groups[:min(len(groups), maxAlertRows)] {
		row := s.ruleRow(alerts)
		if s.isJobFault(alerts) {
			row.Severity = shell.Warning
		}
		hidden -= len(row.Link.Alerts)
		list = append(list, row)
	}

	if hidden > 0 {
		title := format.Plural(hidden, "earlier alert is not shown.", "earlier alerts are not shown.")
		if more := len(groups) - maxAlertRows; more > 0 {
			title = format.Plural(more, "more rule has alerts.", "more rules have alerts.")
		}
		list.add(shell.Alert, title, "Dismiss newer alerts to see older ones.", "Dismiss all", dismissLink(s.Alerts))
	}
	if s.DesktopFailed && len(s.Alerts) > 0 {
		list.add(shell.Expected, "The desktop notification was not shown.", "This desktop has no working notification service. Alerts stay here, and can go to your phone.",
			"Channels", toTab(settings.AlertsTab))
	}
	return list
}

// ruleRow lists the newest distinct alerts of one rule. Its button dismisses only the listed alerts and their repeats.
func (s Inbox) ruleRow(alerts []admin.Alert) shell.Issue {
	distinct := groupAlerts(alerts, func(a, b admin.Alert) bool { return a.Title == b.Title && a.Text == b.Text })
	shown := distinct[:min(len(distinct), maxAlertLines)]

	newest := alerts[0]
	rule := admin.RuleRef{Space: newest.Space, Name: newest.Rule}
	lines := []string{
		alertLine(newest.Text),
		fmt.Sprintf("Rule “%s”, %s", format.WithSpace(rule.Space, rule.Name), s.dateAndCount(shown[0])),
	}
	for _, repeats := range shown[1:] {
		a := repeats[0]
		text := alertLine(a.Text)
		if a.Title != newest.Title || text == "" {
			text = wording.Join(": ", alertLine(cmp.Or(a.Title, a.Rule)), text)
		}
		lines = append(lines, fmt.Sprintf("Earlier: %s (%s)", text, s.dateAndCount(repeats)))
	}

	return shell.Issue{
		Severity: shell.Alert, Title: cmp.Or(newest.Title, newest.Rule), Advice: strings.TrimSpace(strings.Join(lines, "\n")),
		Button: "Dismiss", Link: dismissLink(slices.Concat(shown...)),
		OtherButton: "View rule", OtherLink: shell.Link{To: shell.ToRule, Rule: rule},
	}
}

// dateAndCount says when an alert last arrived, and how often.
func (s Inbox) dateAndCount(repeats []admin.Alert) string {
	date := format.DateTime(repeats[0].At)
	switch {
	case len(repeats) == 1:
		return date
	case len(s.Alerts) >= admin.MaxAlerts: // a full inbox may have dropped some
		return fmt.Sprintf("%s, at least %d times", date, len(repeats))
	default:
		return fmt.Sprintf("%s, %d times", date, len(repeats))
	}
}

// alertLine shortens text to one line, so that it cannot pass for another alert.
func alertLine(text string) string {
	return format.Shorten(strings.Join(strings.Fields(text), " "), format.MaxNotificationLen)
}

func dismissLink(alerts []admin.Alert) shell.Link {
	link := shell.Link{To: shell.DismissAlerts}
	for _, a := range alerts {
		link.Alerts = append(link.Alerts, a.AlertRef)
	}
	return link
}
