package problem

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/render"
)

// OfFolder returns the problems of a synced folder. An unreachable relay is not one of them.
func OfFolder(f computer.Folder) (l List) {
	for _, m := range slices.Backward(f.MassChanges) {
		l = append(l, OfMassChange(f, m))
	}
	if f.State == computer.FolderPaused {
		return l
	}

	name := quote(filepath.Base(f.Dir))
	if f.Dropped != "" {
		l.add(FilesDropped, "A restore has dropped files of "+name+".", sentence(f.Dropped))
	}
	switch f.State {
	case computer.FolderLocked, computer.FolderOtherRelay, computer.FolderFailed:
		p := l.add(FolderStopped, name+" is not syncing.", sentence(f.Message))
		p.Hint = "Try again with hearth sync DIR --once, at its new path if it has moved. " +
			"If it is lost, and you have neither its passphrase nor a recovery file, first rescue the files with hearth history DIR --as-of now --to NEW_DIR. " +
			"To stop syncing it, run hearth sync DIR --forget."
		if f.NeedsSpace {
			p.Hint = "A running sync continues when there is space. Otherwise, run hearth sync DIR --once after you have made room."
		}
		if f.ProxyLimit {
			p.Hint = "A running sync continues when the proxy accepts larger requests. Otherwise, run hearth sync DIR --once after you have raised the limit."
		}
		return l
	}

	const hint = "The output of hearth sync lists the files."
	failed := 0
	for _, file := range f.Problems {
		if file.NoSpace {
			l.add(FolderNoSpace, name+" does not fit on this computer.", sentence(file.Message))
		} else if NeedsUser(file) {
			failed++
		}
		if file.OnlyHere && !l.Has(FilesOnlyHere) {
			p := l.add(FilesOnlyHere, name+" has files that are only on this computer.", "")
			p.Hint = hint
		}
	}
	if failed > 0 {
		p := l.add(FilesFailed, english.Plural(failed, "file", "files")+" in "+name+" cannot be synced.", "")
		p.Hint = hint
	}
	if n := len(f.Conflicts); n > 0 {
		l.add(Conflicts, name+" has "+english.Plural(n, "conflict.", "conflicts."), "")
	}
	return l
}

// OfAbandonedFolder describes a folder that "hearth sync --all" ran, and that no process syncs now.
func OfAbandonedFolder(dir string) admin.Problem {
	const advice = "Its sync has ended. Start hearth sync --all or its service again. If you ended it for good, run hearth status --dismiss-stopped."
	return New(FolderStopped, quote(filepath.Base(dir))+" is not syncing.", advice)
}

// OfUnreadableFolders describes a failure to list the synced folders.
func OfUnreadableFolders(err error) admin.Problem {
	return New(FolderStopped, "The list of synced folders cannot be read.", sentence(cause.Text(err)))
}

// OfUnwritableData describes a data folder in which no sync can save its state.
func OfUnwritableData(data string) admin.Problem {
	const advice = "Make the disk writable, or free some space outside the synced folders."
	return New(FolderStopped, "Folders cannot sync, because the disk with "+data+" is full or read-only.", advice)
}

// NeedsUser reports whether p lasts until the user acts, and keeps content from other computers.
func NeedsUser(p computer.FileProblem) bool { return !p.Skipped || p.TooLarge }

// OfMassChange describes a mass change of a folder.
func OfMassChange(f computer.Folder, m computer.MassChange) admin.Problem {
	what := "overwrote " + english.Plural(m.Changed, "file", "files")
	if m.Changed == 0 {
		what = "deleted " + english.Plural(m.Deleted, "file", "files")
	} else if m.Deleted > 0 {
		what += " and deleted " + humanize.Comma(int64(m.Deleted))
	}

	p := New(MassChange, render.Line(m.Computer, maxNameLen)+" "+what+" in "+quote(filepath.Base(f.Dir))+".", "")
	p.Hint = fmt.Sprintf("To undo it, run hearth history DIR --undo %d. That shows a preview; add --yes to apply it.", m.Number)
	p.MassChangeID = HashID(f.Dir, m.Number, m.Time.Unix())
	return p
}

// OfPhones returns the problems of a computer's phones, and may block. On a computer that is away
// from home, another network is no problem.
func OfPhones(source interface {
	Phones() ([]computer.Phone, error)
}, away bool,
) (l List) {
	phones, err := source.Phones()
	if err != nil {
		l.add(PhoneUnserved, "Phones cannot connect.", sentence(cause.Text(err)))
	}

	refusals := []computer.PhoneProblem{computer.PhoneNoSpace, computer.PhoneFileTooLarge, computer.PhoneFilesLeftOff, computer.PhoneFolderUnavailable}
	for _, p := range phones {
		switch {
		case p.Problem == "", away && p.ProblemKind == computer.PhoneOtherNetwork:
		case slices.Contains(refusals, p.ProblemKind):
			l.add(PhoneRefused, "The phone "+quote(p.Name)+" cannot upload or sync its files.", sentence(p.Problem))
		default:
			l.add(PhoneUnserved, "The phone "+quote(p.Name)+" cannot reach its folders.", sentence(p.Problem))
		}
	}
	return l
}

// OfCopy returns the problem of a data folder that is a copy of the folder original, unless that is "".
func OfCopy(original string) (l List) {
	if original != "" {
		l.add(CopiedFolder, "This data folder is a copy of "+original+".", "")
	}
	return l
}
