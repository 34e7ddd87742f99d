package ui

import (
	"fmt"

	"hearth/relay/console"
)

const (
	// lowDiskBytes is the free space below which the window warns, before the relay reports a
	// problem. It holds a few days of photos.
	lowDiskBytes = 2_000_000_000

	// maxCorruptStreams is the number of corrupt streams reported individually.
	maxCorruptStreams = 3
)

// link points to the place where an issue can be fixed.
type link struct {
	to     destination
	stream console.StreamRef // for ToStream
}

type destination int

const (
	toStream destination = iota
	toStreams
	toRefusals
	toDeadLetters
	toHeldRuns
	toNetwork
	toSettings
	toFolder
	toLog
)

// issue is a condition that needs the user's attention.
type issue struct {
	severity severity
	title    string // one sentence
	advice   string // the cause and what to do
	button   string // label of the link
	link     link
}

// severity ranks issues.
type severity int

const (
	critical severity = iota // needs action now
	warning                  // needs attention
	reminder                 // a risky setting that the user chose
)

// healthSnapshot is the data from which issues are derived.
type healthSnapshot struct {
	overview    console.Overview
	unseen      int             // number of unseen refusals
	newest      console.Refusal // the latest refusal
	automations automationStatus
	network     console.Neighbourhood
}

// issues returns the current issues, most severe first.
func (c healthSnapshot) issues() []issue {
	var list []issue
	o := c.overview
	lowDisk := o.DiskFree > 0 && o.DiskFree < lowDiskBytes
	switch {
	case o.Problem != "" && lowDisk:
		list = append(list, issue{critical, o.Problem, "", "Open data folder", link{to: toFolder}})
	case o.Problem != "":
		list = append(list, issue{critical, o.Problem, "", "Settings", link{to: toSettings}})
	}
	list = append(list, corruptionIssues(o.Damaged)...)
	if lowDisk && o.Problem == "" {
		list = append(list, issue{
			warning, fmt.Sprintf("Only %s of disk space left.", byteSize(o.DiskFree)),
			"Free up space. Writes are refused once the disk is full.", "Open data folder",
			link{to: toFolder},
		})
	}
	if o.BackupFailed != "" {
		list = append(list, issue{warning, "The last backup failed.", sentence(o.BackupFailed), "Settings", link{to: toSettings}})
	}
	if c.unseen > 0 {
		title := plural(c.unseen, "new refusal.", "new refusals.")
		list = append(list, issue{warning, title, console.Explain(c.newest).Title, "View refusals", link{to: toRefusals}})
	}
	if n := c.automations.deadLetters; n > 0 {
		title := cappedCount(n) + " actions failed."
		if n == 1 {
			title = "1 action failed."
		}
		list = append(list, issue{warning, title, "Failed actions are kept as dead letters until you retry or skip them.", "View dead letters", link{to: toDeadLetters}})
	}
	if n := c.automations.held; n > 0 {
		list = append(list, issue{warning, heldSummary(n), "Resume or skip the held runs.", "View runs", link{to: toHeldRuns}})
	}
	if c.network.Trouble != "" {
		list = append(list, issue{warning, "Devices may not find this relay automatically.", sentence(c.network.Trouble), "View network", link{to: toNetwork}})
	}
	if o.Open {
		list = append(list, issue{
			reminder, "Anyone on this network can read and write.",
			"No key is required. Use this only if you trust every device.", "Settings",
			link{to: toSettings},
		})
	}
	return list
}

// corruptionIssues reports the first corrupt streams individually and counts the rest.
func corruptionIssues(streams []console.Damage) []issue {
	var list []issue
	for _, d := range streams[:min(len(streams), maxCorruptStreams)] {
		list = append(list, issue{
			critical, fmt.Sprintf("Stream “%s” is corrupt at position %s.", shortenMiddle(fullName(d.StreamRef), maxTitleLen), number(d.Position)),
			sentence(d.Reason) + " Requests for it are refused. Copy the data folder, then restore a backup.",
			"Open stream",
			link{toStream, d.StreamRef},
		})
	}
	if more := len(streams) - len(list); more > 0 {
		title := plural(more, "more stream is corrupt.", "more streams are corrupt.")
		list = append(list, issue{critical, title, "Corrupt streams are marked in the stream list.", "View streams", link{to: toStreams}})
	}
	return list
}

// countActionable counts the issues that are not reminders.
func countActionable(list []issue) int {
	n := 0
	for _, m := range list {
		if m.severity != reminder {
			n++
		}
	}
	return n
}
