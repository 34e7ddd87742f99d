package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/ui/internal/automations"
	"hearth/ui/internal/folders"
	"hearth/ui/internal/format"
	"hearth/ui/internal/settings"
	"hearth/ui/internal/shell"
)

const (
	// MaxCorruptStreams is the number of corrupt streams reported individually.
	MaxCorruptStreams = 3

	// maxAlertRows is the number of rules whose alerts get a row.
	maxAlertRows = 5
)

// Health is the data from which issues are derived.
type Health struct {
	Overview       console.Overview
	Protection     *admin.Protection // nil for an older relay
	HasData        bool              // the relay holds more than system events
	Refusals       []console.Refusal // newest first
	UnseenRefusals int
	NewestRefusal  console.Refusal
	DeadLetters    int // at most format.MaxCount+1
	HeldRuns       int // at most format.MaxCount+1
	Inbox          Inbox
	Folders        console.Folders // may be nil
	Network        console.Neighbourhood

	Linked  bool // the relay is on another computer
	Offline bool // the link is down

	// Device is set only on a linked computer that is no administrator or cannot reach the
	// relay. Overview is then zero.
	Device *admin.DeviceStatus
}

// Inbox holds the alerts from rules and the obstacles to delivering them.
type Inbox struct {
	Alerts        []console.Alert
	Channels      []console.Channel
	DesktopFailed bool // the last desktop notification was not shown
}

// Issues returns the current issues, most severe first.
func (h Health) Issues() []shell.Issue {
	var list issues
	if h.Device != nil {
		advice := "Ask an administrator to check the relay."
		if h.Offline {
			advice = "The relay reported this before it went out of reach."
		}
		for _, problem := range h.Device.Problems {
			list.add(shell.Warning, problem, advice, "", shell.Link{})
		}
		return append(list, folders.Issues(h.Folders)...)
	}

	o := h.Overview
	lowDisk := admin.LowDisk(o)
	diskButton, toDisk := "Open data folder", shell.Link{To: shell.ToFolder}
	if h.Linked {
		diskButton, toDisk = "View folders", shell.Link{To: shell.ToSyncedFolders}
	}
	switch {
	case o.Problem != "" && lowDisk:
		list.add(shell.Critical, o.Problem, "", diskButton, toDisk)
	case o.Problem != "":
		list.add(shell.Critical, o.Problem, "", "Settings", toTab(settings.NetworkTab))
	}
	list.addCorruption(o.Damaged)
	if lowDisk && o.Problem == "" {
		list.add(shell.Warning, "Only "+format.ByteSize(o.DiskFree)+" of disk space left.",
			"Free up space on the relay. Writes are refused once the disk is full.", diskButton, toDisk)
	}

	// Undelivered alerts are dead letters, so their warning replaces the general issue.
	undelivered := slices.IndexFunc(o.Warnings, func(w console.Warning) bool { return w.Code == console.WarningAlertsUndelivered })
	for i, w := range o.Warnings {
		if i == undelivered && h.DeadLetters > 1 {
			w.Advice += "\nIn total, " + format.CappedCount(h.DeadLetters) + " actions failed."
		}
		button, link := warningFix(w)
		severity := shell.Warning
		if w.Code == console.WarningDatabaseLost {
			severity = shell.Critical
		}
		list.add(severity, w.Title, w.Advice, button, link)
	}
	list = append(list, folders.Issues(h.Folders)...)

	list = append(list, h.backupIssues()...)
	list = append(list, h.Inbox.issues()...)
	if h.UnseenRefusals > 0 {
		list.add(shell.Info, format.Plural(h.UnseenRefusals, "new refusal.", "new refusals."), console.Explain(h.NewestRefusal).Title,
			"View refusals", shell.Link{To: shell.ToRefusals})
	}

	if n := h.DeadLetters; n > 0 && undelivered < 0 {
		title := format.CappedCount(n) + " actions failed."
		if n == 1 {
			title = "1 action failed."
		}
		list.add(shell.Warning, title, "Failed actions are kept as dead letters until you retry or skip them.",
			"View dead letters", shell.Link{To: shell.ToDeadLetters})
	}
	if n := h.HeldRuns; n > 0 {
		list.add(shell.Warning, automations.HeldSummary(n), "Resume or skip the held runs.", "View runs", shell.Link{To: shell.ToHeldRuns})
	}

	if h.Network.Trouble != "" {
		list.add(shell.Warning, "Devices may not find this relay automatically.", format.Sentence(h.Network.Trouble),
			"View network", shell.Link{To: shell.ToNetwork})
	}
	if o.Open {
		list.add(shell.Reminder, "Anyone on this network can read and write.", "No key is required. Use this only if you trust every device.",
			"Settings", toTab(settings.AdvancedTab))
	}
	return list
}

// issues is a list under construction.
type issues []shell.Issue

func (l *issues) add(severity shell.Severity, title, advice, button string, link shell.Link) {
	*l = append(*l, shell.Issue{Severity: severity, Title: title, Advice: advice, Button: button, Link: link})
}

func toTab(title string) shell.Link { return shell.Link{To: shell.ToSettings, Tab: title} }

// warningFix returns the place where the owner can act on a warning.
func warningFix(w console.Warning) (button string, link shell.Link) {
	switch w.Code {
	case console.WarningAlertsWaiting:
		return "Channels", toTab(settings.AlertsTab)
	case console.WarningAlertsUndelivered:
		return "View dead letters", shell.Link{To: shell.ToDeadLetters}
	case console.WarningOffsiteFailed, console.WarningBackupOverdue, console.WarningTakeover, console.WarningOtherBackups, console.WarningDatabaseLost:
		return "Open Backups", shell.Link{To: shell.ToBackups}
	case console.WarningBlobsLost:
		return "Repair…", shell.Link{To: shell.RepairBlobs}
	case console.WarningClock:
		return "Details", shell.Link{To: shell.ToStreams}
	case console.WarningDeviceSilent:
		return "View devices", shell.Link{To: shell.ToDevices}
	case console.WarningForwarded:
		return "Settings", toTab(settings.AdvancedTab)
	case console.WarningDuplicateID:
		return "View network", shell.Link{To: shell.ToNetwork}
	default: // from a newer relay
		return "View log", shell.Link{To: shell.ToLog}
	}
}

// addCorruption reports the first corrupt streams individually and counts the rest.
func (l *issues) addCorruption(streams []console.Damage) {
	for _, d := range streams[:min(len(streams), MaxCorruptStreams)] {
		title := "The data of “" + format.ShortenMiddle(format.StreamName(d.StreamRef), format.MaxTitleLen) + "” is corrupt."
		l.add(shell.Critical, title, "The relay refuses requests for it. Copy the relay's data folder, then restore a backup.",
			"Details", shell.Link{To: shell.ToStream, Stream: d.StreamRef})
	}
	if more := len(streams) - MaxCorruptStreams; more > 0 {
		title := "The data of " + format.Plural(more, "more folder or app", "more folders or apps") + " is corrupt."
		l.add(shell.Critical, title, "", "Details", shell.Link{To: shell.ToStreams})
	}
}

// ByRule groups the alerts by rule. Groups and their alerts are newest first.
func (s Inbox) ByRule() (groups [][]console.Alert) {
	for _, a := range s.Alerts {
		i := slices.IndexFunc(groups, func(g []console.Alert) bool { return g[0].Space == a.Space && g[0].Rule == a.Rule })
		if i < 0 {
			groups = append(groups, []console.Alert{a})
			continue
		}
		groups[i] = append(groups[i], a)
	}
	return groups
}

func (s Inbox) issues() (list issues) {
	and := ", and "
	if len(s.Alerts) >= console.MaxAlerts { // a full inbox may have dropped some
		and = ", and at least "
	}
	groups := s.ByRule()
	for _, alerts := range groups[:min(len(groups), maxAlertRows)] {
		a := alerts[0]
		text := format.Shorten(strings.Join(strings.Fields(a.Text), " "), format.MaxNoticeLen)
		source := fmt.Sprintf("Rule “%s”, %s", format.WithSpace(a.Space, a.Rule), format.DateTime(a.At))
		if len(alerts) > 1 {
			source += and + format.Plural(len(alerts)-1, "earlier alert", "earlier alerts")
		}
		rule := console.RuleRef{Space: a.Space, Name: a.Rule}
		list = append(list, shell.Issue{
			Severity: shell.Warning, Title: cmp.Or(a.Title, a.Rule), Advice: strings.TrimSpace(text + "\n" + source),
			Button: "Dismiss", Link: shell.Link{To: shell.DismissAlerts, Rule: rule},
			OtherButton: "View rule", OtherLink: shell.Link{To: shell.ToRule, Rule: rule},
		})
	}
	if more := len(groups) - maxAlertRows; more > 0 {
		title := format.Plural(more, "more rule has alerts.", "more rules have alerts.")
		list.add(shell.Warning, title, "Dismiss newer alerts to see older ones.", "Dismiss all", shell.Link{To: shell.DismissAlerts})
	}
	toChannels := toTab(settings.AlertsTab)
	if s.DesktopFailed && len(s.Alerts) > 0 {
		list.add(shell.Warning, "The desktop notification was not shown.", "This desktop has no working notification service. Alerts stay here, and can go to your phone.",
			"Channels", toChannels)
	}
	for _, c := range s.Channels {
		if c.Warning != "" {
			list.add(shell.Warning, "Channel “"+c.Name+"” cannot send alerts.", format.Sentence(c.Warning), "Channels", toChannels)
		}
	}
	return list
}
