package ui

import (
	"fmt"

	"hearth/relay/console"
	"hearth/ui/internal/automations"
	"hearth/ui/internal/folders"
	"hearth/ui/internal/format"
	"hearth/ui/internal/settings"
	"hearth/ui/internal/shell"
)

const (
	// lowDiskBytes is the free space below which the window warns, before the relay
	// reports a problem. It holds a few days of photos.
	lowDiskBytes = 2_000_000_000

	// maxCorruptStreams is the number of corrupt streams reported individually.
	maxCorruptStreams = 3
)

// healthSnapshot is the data from which issues are derived.
type healthSnapshot struct {
	overview    console.Overview
	hasData     bool            // the relay holds more than system events
	unseen      int             // number of unseen refusals
	newest      console.Refusal // the latest refusal
	automations automationStatus
	inbox       inboxStatus
	folders     []console.Folder
	network     console.Neighbourhood
}

// issues returns the current issues, most severe first.
func (h healthSnapshot) issues() []shell.Issue {
	var list []shell.Issue
	o := h.overview
	lowDisk := o.DiskFree > 0 && o.DiskFree < lowDiskBytes
	switch {
	case o.Problem != "" && lowDisk:
		list = append(list, shell.Issue{
			Severity: shell.Critical,
			Title:    o.Problem,
			Advice:   "",
			Button:   "Open data folder",
			Link:     shell.Link{To: shell.ToFolder},
		})
	case o.Problem != "":
		list = append(list, shell.Issue{
			Severity: shell.Critical,
			Title:    o.Problem,
			Advice:   "",
			Button:   "Settings",
			Link:     shell.Link{To: shell.ToSettings},
		})
	}
	list = append(list, corruptionIssues(o.Damaged)...)
	if lowDisk && o.Problem == "" {
		list = append(list, shell.Issue{
			Severity: shell.Warning, Title: fmt.Sprintf("Only %s of disk space left.", format.ByteSize(o.DiskFree)),
			Advice: "Free up space. Writes are refused once the disk is full.", Button: "Open data folder",
			Link: shell.Link{To: shell.ToFolder},
		})
	}
	list = append(list, folders.Issues(h.folders)...)
	if o.BackupFailed != "" {
		list = append(list, shell.Issue{
			Severity: shell.Warning,
			Title:    "The last backup failed.",
			Advice:   format.Sentence(o.BackupFailed),
			Button:   "Backups",
			Link:     shell.Link{To: shell.ToBackups},
		})
	}
	if h.hasData && o.BackedUp.IsZero() && o.BackupFailed == "" {
		list = append(list, shell.Issue{
			Severity: shell.Warning,
			Title:    "Your data has no backup.",
			Advice:   "Make one now and choose a schedule, preferably with a folder on another disk.",
			Button:   "Set up backups",
			Link:     shell.Link{To: shell.ToBackups},
		})
	}
	list = append(list, h.inbox.issues()...)
	if h.unseen > 0 {
		title := format.Plural(h.unseen, "new refusal.", "new refusals.")
		list = append(list, shell.Issue{
			Severity: shell.Warning,
			Title:    title,
			Advice:   console.Explain(h.newest).Title,
			Button:   "View refusals",
			Link:     shell.Link{To: shell.ToRefusals},
		})
	}
	if n := h.automations.deadLetters; n > 0 {
		title := format.CappedCount(n) + " actions failed."
		if n == 1 {
			title = "1 action failed."
		}
		list = append(list, shell.Issue{
			Severity: shell.Warning,
			Title:    title,
			Advice:   "Failed actions are kept as dead letters until you retry or skip them.",
			Button:   "View dead letters",
			Link:     shell.Link{To: shell.ToDeadLetters},
		})
	}
	if n := h.automations.held; n > 0 {
		list = append(list, shell.Issue{
			Severity: shell.Warning,
			Title:    automations.HeldSummary(n),
			Advice:   "Resume or skip the held runs.",
			Button:   "View runs",
			Link:     shell.Link{To: shell.ToHeldRuns},
		})
	}
	if h.network.Trouble != "" {
		list = append(list, shell.Issue{
			Severity: shell.Warning,
			Title:    "Devices may not find this relay automatically.",
			Advice:   format.Sentence(h.network.Trouble),
			Button:   "View network",
			Link:     shell.Link{To: shell.ToNetwork},
		})
	}
	if o.Open {
		list = append(list, shell.Issue{
			Severity: shell.Reminder, Title: "Anyone on this network can read and write.",
			Advice: "No key is required. Use this only if you trust every device.", Button: "Settings",
			Link: shell.Link{To: shell.ToSettings, Tab: settings.AdvancedTab},
		})
	}
	return list
}

// corruptionIssues reports the first corrupt streams individually and counts the rest.
func corruptionIssues(streams []console.Damage) []shell.Issue {
	var list []shell.Issue
	for _, d := range streams[:min(len(streams), maxCorruptStreams)] {
		list = append(list, shell.Issue{
			Severity: shell.Critical,
			Title: fmt.Sprintf("Stream “%s” is corrupt at position %s.",
				format.ShortenMiddle(format.FullName(d.StreamRef), format.MaxTitleLen),
				format.Number(d.Position),
			),
			Advice: format.Sentence(d.Reason) + " Requests for it are refused. Copy the data folder, then restore a backup.",
			Button: "Open stream",
			Link:   shell.Link{To: shell.ToStream, Stream: d.StreamRef},
		})
	}
	if more := len(streams) - len(list); more > 0 {
		title := format.Plural(more, "more stream is corrupt.", "more streams are corrupt.")
		list = append(list, shell.Issue{
			Severity: shell.Critical,
			Title:    title,
			Advice:   "Corrupt streams are marked in the stream list.",
			Button:   "View streams",
			Link:     shell.Link{To: shell.ToStreams},
		})
	}
	return list
}
