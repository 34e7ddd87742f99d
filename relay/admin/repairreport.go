package admin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"hearth/internal/base/cause"
)

// Labels of the lines that the window shows in their own way.
const (
	LossLabel    = "LOSS" // the line names a loss
	CommandLabel = "run"  // the line is a command
)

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
		if cause.Of(b.Err) == cause.Encrypted { // the reason begins with the name
			r.addf("unreadable", "the backup %s", b.Reason)
		} else {
			r.addf("unreadable", "cannot search %s: %s", b.Name, b.Reason)
		}
	}
}

// Losses lists what the repair loses, and the entries that it cannot prove. The owner accepts both.
// name formats the name of a stream.
func (r DatabaseRepair) Losses(name func(StreamRef) string) (lines Report) {
	for _, f := range r.Filled {
		if f.Unproven {
			lines.addf("warning", "%s gets %s from %s, but the repair cannot prove this history: a restore may have discarded these entries",
				name(StreamRef{Space: f.Space, Name: f.Stream}), entryRange(f.First, f.Last), f.Backup)
		}
	}

	for _, c := range r.Cut {
		stream := "a stream whose name is unreadable"
		if c.Stream != "" {
			stream = name(StreamRef{Space: c.Space, Name: c.Stream})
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
	lines.addList(LossLabel, "if one of these rules has switched a device on, switch it off yourself, because its end may not fire:", r.StateRules...)
	return lines
}

// Report describes what the repair has done, or what it would lose if it has changed nothing.
func (r DatabaseRepair) Report(name func(StreamRef) string) Report {
	var damaged Report
	for _, location := range r.DamagedBackups {
		damaged.addf("backups", "%s has missing or damaged packs; check its disk, and run hearth backup --reread after the repair", location)
	}

	if r.Aside == "" {
		return slices.Concat(r.Losses(name), r.effects(name), r.search(), damaged)
	}

	var unread Report
	unread.addUnread(r.Unread)
	return slices.Concat(r.repaired(name), r.Losses(name), r.effects(name), unread, damaged, r.nextSteps())
}

// effects describes what follows from the losses, and from the data that the backups supply.
func (r DatabaseRepair) effects(name func(StreamRef) string) (lines Report) {
	if !r.ListsAsOf.IsZero() && len(slices.Concat(r.RevokedKeys, r.RevokedHooks, r.LostRules)) > 0 {
		lines.addf("warning", "these names are as of the backup of %s, so leave out what you have removed since then", r.ListsAsOf.Local().Format("2006-01-02 15:04"))
	}
	lines.addList("revoked", "as in the backup, the keys of these devices are revoked:", r.KeysRevokedAgain...)
	lines.addList("revoked", "as in the backup, these hooks, schedules or event types are deleted:", r.DeletedAgain...)

	switch {
	case r.CutsFolder:
		lines.addf("devices", "synced folders send their lost changes again, and apps are refused as after a restore")
		lines.addf("warning", "the loss can undo a folder's move to a new passphrase, until one of its computers syncs")
	case len(r.Cut) > 0:
		lines.addf("devices", "an app that has read the lost entries is refused as after a restore")
	}

	for _, b := range r.Blobs {
		stream := name(StreamRef{Space: b.Space, Name: b.Stream})
		lines.addf("blobs", "%s gets back %s that %s lists, so purged content may return", stream, english.Plural(int(b.Count), "blob", ""), b.Backup)
	}
	return lines
}

// search says where a repair that would lose data has looked, and how it could lose less.
func (r DatabaseRepair) search() (lines Report) {
	places := strings.Join(r.Places, " and ")
	switch {
	case !r.Loses() || places == "":
	case r.Searched > 0:
		lines.addf("searched", "the repair has read %s in %s", english.Plural(r.Searched, "backup", ""), places)
	case len(r.Unread) == 0:
		lines.addf("searched", "there is no backup in %s. A backup could save the lost data: copy a backup there or connect its disk, and try again", places)
	}

	lines.addUnread(r.Unread)
	lines.addList("restore", "more entries would be saved by restoring", r.BetterBackup)
	return lines
}

func (r DatabaseRepair) repaired(name func(StreamRef) string) (lines Report) {
	if r.Loses() {
		lines.addf("repaired", "the database is rebuilt, with a loss")
	} else {
		lines.addf("repaired", "the database is rebuilt, and nothing is lost")
	}
	for _, f := range r.Filled {
		if f.Unproven {
			continue
		}
		lines.addf("repaired", "%s got %s from %s", name(StreamRef{Space: f.Space, Name: f.Stream}), entryRange(f.First, f.Last), f.Backup)
	}

	for _, s := range r.Fetched.Streams {
		if s.Remaining() > 0 {
			lines.addf(LossLabel, "%s still has %s without a sound copy", name(s.StreamRef), english.Plural(s.Remaining(), "blob", ""))
		}
	}
	return lines
}

// nextSteps says what the finished repair has left for the owner.
func (r DatabaseRepair) nextSteps() (lines Report) {
	lines.addList("saved", "the intact entries behind the damage are in", r.EntriesFile)
	if len(r.Definitions) > 0 {
		lines.addf("saved", "to add the lost definitions again, check the files, and run these commands while the relay runs")
	}
	for _, d := range r.Definitions {
		lines.addf(CommandLabel, "%s", d.Command)
	}

	if r.NewLineage && r.Searched+len(r.Unread) > 0 {
		lines.addf("backups", "the earlier backups stay until you run hearth backup --delete-others")
	}
	lines.addList("backups", "more entries than the repair has saved are in", r.BetterBackup)
	unchecked := r.Loses() && (len(r.Unread) > 0 || r.Searched == 0)
	if unchecked || r.BetterBackup != "" {
		lines.addf("later", "to get lost data from a backup later, restore it into another folder: "+
			"hearth restore BACKUP --to DIR writes its files, and hearth restore BACKUP --data DIR makes a second relay")
	}

	lines.addf("kept", "the damaged database is in %s; clean-ups spare its stored files until you delete it", r.Aside)
	lines.addf("next", "check the relay's disk, and replace it if it has errors")
	return lines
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
