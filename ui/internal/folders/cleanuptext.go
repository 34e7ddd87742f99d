package folders

import (
	"time"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
)

// maxNamed limits a list of paths that a clean-up removes. The command lists all.
const maxNamed = 200

func describeWeekly(period time.Duration) string {
	if period == forever {
		return "No weekly clean-up is set."
	}
	return "Once a week, this computer removes the versions that were replaced more than " + periodName(period) + " ago."
}

// describeMarked names the paths that were marked for removal.
func describeMarked(paths []string) string {
	if len(paths) == 0 {
		return ""
	}
	return "Another device or an interrupted clean-up has marked versions of " + listSome(paths, maxNamed) + "."
}

func describeLost(plan computer.CleanupEffect, giveUp bool) string {
	const advice = "First run “hearth verify --repair” on the relay’s computer, and sync all devices."
	switch {
	case plan.Lost == 0 && len(plan.DamagedStreams) > 0:
		return "From before a move, the relay has lost content in " + listPaths(plan.DamagedStreams) + ". If “hearth verify --repair” finds no copy, " +
			"only “hearth erase” gives it up, together with all earlier versions from before the move."
	case plan.Lost == 0:
		return ""
	case !giveUp:
		return "The relay has lost " + format.Plural(plan.Lost, "blob", "blobs") + ". " + advice +
			" Then run this clean-up without giving anything up. It removes the lost blobs that no file needs any more, so that backups succeed again. " + admin.ProtectedLostNote
	case len(plan.GivenUp) == 0:
		return "No file or version is lost. The intact parts are copied."
	}

	var current, earlier []string
	for _, f := range plan.GivenUp {
		if f.Current {
			current = append(current, f.Path)
		}
		if f.Earlier > 0 {
			earlier = append(earlier, f.Path)
		}
	}

	text := advice
	if len(current) > 0 {
		text += "\nDeletes " + format.Plural(len(current), "file", "files") + ", except on a device that still has them: " + listSome(current, maxNamed) + "."
	}
	if len(earlier) > 0 {
		text += "\nGives up earlier versions of " + listSome(earlier, maxNamed) + "."
	}
	return text
}

// describeMassChanges warns of the mass changes whose notice is still open.
func describeMassChanges(changes []computer.MassChangeLoss) string {
	if len(changes) == 0 {
		return ""
	}

	var files, removed int
	for _, m := range changes {
		files += m.Deleted + m.Changed
		removed += m.Removed
	}

	text := format.Plural(files, "file was", "files were") + " deleted or overwritten in bulk since " + format.DateTime(changes[0].Time) + ". "
	if removed == 0 {
		return text + "If that was a mistake, undo it first."
	}
	return text + "After this clean-up, Undo cannot bring back " + format.Number(removed) + " of them."
}

// describeCaveats says what a purge leaves, and what it removes besides the selected files.
func describeCaveats(plan computer.CleanupPlan, unselected []string) string {
	text := plan.BackupExpiry
	if plan.Protected > 0 {
		text += " " + size(plan.Protected) + " stay until you delete the before-restore folders in the relay’s data folder."
	}
	if plan.Purged > 0 {
		text += " File names and hashes stay on the relay, encrypted, and current files may hold the same content."
	}
	if len(unselected) > 0 {
		text += " Also removes content under former names, or that a restore has brought back: " + listSome(unselected, maxNamed) + "."
	}
	if len(plan.Shared) > 0 {
		text += " Content that is also a version of " + listPaths(plan.Shared) + " stays."
	}
	return text + describeStreams(plan.Streams)
}

// describeStreams names the streams that a purge does not reach. A text starts with a space.
func describeStreams(streams []string) string {
	if len(streams) == 0 {
		return ""
	}
	return " From before a move, the relay may still hold this content in " + listPaths(streams) +
		". Only “hearth erase” removes it there, together with all earlier versions from before the move."
}

// listPaths names the first few paths and counts the others.
func listPaths(paths []string) string { return listSome(paths, firstRows) }

func listSome(paths []string, limit int) string {
	return wording.ListFunc(paths, limit, func(path string) string {
		return "“" + format.ShortenMiddle(printable(path), format.MaxTitleLen) + "”"
	})
}
