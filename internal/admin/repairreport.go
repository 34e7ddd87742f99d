package admin

import (
	"fmt"
	"slices"
	"strings"

	"hearth/relay/console"
)

// LossLabel is the label of each line that names a loss.
const LossLabel = "LOSS"

// ReportLine is a line of a repair's report. The window shows only the text, which is not escaped.
type ReportLine struct{ Label, Text string }

// Report describes a repair for the command and the window.
type Report []ReportLine

func (r *Report) addf(label, format string, args ...any) {
	*r = append(*r, ReportLine{Label: label, Text: fmt.Sprintf(format, args...)})
}

// addList adds a line that ends with the values, unless they are empty.
func (r *Report) addList(label, text string, values ...string) {
	if list := strings.Join(values, ", "); list != "" {
		r.addf(label, "%s %s", text, list)
	}
}

func (r *Report) addUnread(backups []UnreadBackup) {
	for _, b := range backups {
		if strings.HasPrefix(b.Reason, b.Name) {
			r.addf("unreadable", "the backup %s", b.Reason)
		} else {
			r.addf("unreadable", "cannot search %s: %s", b.Name, b.Reason)
		}
	}
}

// Losses lists what the repair loses. name formats the name of a stream.
func (r DatabaseRepair) Losses(name func(console.StreamRef) string) (lines Report) {
	for _, c := range r.Cut {
		stream := "a stream whose name is unreadable"
		if c.Stream != "" {
			stream = name(console.StreamRef{Space: c.Space, Name: c.Stream})
		}

		switch {
		case c.Head == 0:
			lines.addf(LossLabel, "%s loses all its entries", stream)
		case c.Before <= c.Head:
			lines.addf(LossLabel, "%s loses any entries after position %d", stream, c.Head)
		default:
			lines.addf(LossLabel, "%s loses %s, and keeps %s", stream, entryRange(c.Head+1, c.Before), entryRange(1, c.Head))
		}
	}

	lines.addList(LossLabel, "these devices must pair again:", r.RevokedKeys...)
	lines.addList(LossLabel, "these hooks must be created again:", r.RevokedHooks...)
	lines.addList(LossLabel, "these rules and schedules must be added again:", r.LostRules...)
	for _, loss := range r.OtherLosses {
		lines.addf(LossLabel, "%s", loss)
	}
	return lines
}

// Report describes what the repair has done, or what it would lose if it has changed nothing.
func (r DatabaseRepair) Report(name func(console.StreamRef) string) Report {
	lines := r.Losses(name)
	if len(r.Cut) > 0 {
		lines.addf("devices", "synced folders send their lost changes again, and apps are refused as after a restore")
		lines.addf("warning", "the loss can undo a folder's move to a new passphrase, until one of its computers syncs")
	}
	lines.addUnread(r.Unread)
	if r.Aside == "" {
		lines.addList("restore", "more entries would be saved by restoring", r.BetterBackup)
		return lines
	}

	var done Report
	if r.Loses() {
		done.addf("repaired", "the database is rebuilt, with a loss")
	} else {
		done.addf("repaired", "the database is rebuilt, and nothing is lost")
	}
	for _, f := range r.Filled {
		done.addf("repaired", "%s got %s from %s", name(console.StreamRef{Space: f.Space, Name: f.Stream}), entryRange(f.First, f.Last), f.Backup)
	}

	lines.addList("saved", "the intact entries behind the damage are in", r.EntriesFile)
	lines.addList("saved", "the lost rules and schedules are in", r.RulesFile)
	if r.NewLineage {
		lines.addf("backups", "the earlier backups stay until you run hearth backup --delete-others")
	}
	lines.addf("kept", "the damaged database is in %s; clean-ups spare its stored files until you delete it", r.Aside)
	lines.addf("next", "check the relay's disk, and replace it if it has errors")
	return slices.Concat(done, lines)
}

func entryRange(first, last uint64) string {
	if first == last {
		return fmt.Sprintf("entry %d", first)
	}
	return fmt.Sprintf("entries %d to %d", first, last)
}

// Report describes the result.
func (r IdentityRepair) Report() (lines Report) {
	if r.Intact {
		lines.addf("identity", "the identity key is intact, and was not changed")
	}
	lines.addList("identity", fmt.Sprintf("the identity key of relay %.8s is back from", r.ID), r.Backup)
	lines.addList("kept", "the replaced key is in", r.Replaced)
	lines.addUnread(r.Unread)
	return lines
}
