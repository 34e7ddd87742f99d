package folders

import (
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/input"
	"hearth/internal/base/wording"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
	"hearth/relay/admin/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
)

// maxTextLen is the number of characters kept of a path or message.
const maxTextLen = 1000

// List returns the folders of source, which may be nil.
func List(source computer.Folders) []computer.Folder {
	if source == nil {
		return nil
	}
	return source.List()
}

// Problems returns the problems of all folders. source may be nil.
func Problems(source computer.Folders) (list problem.List) {
	for _, f := range List(source) {
		list = append(list, problem.OfFolder(f)...)
	}
	return list
}

// Row describes a folder in one line.
type Row struct {
	Name   string
	Size   int64 // bytes of its files; 0 until it is joined, because the relay cannot read them
	Status string
	Color  fyne.ThemeColorName
}

// Rows returns this computer's folders, and then those that only the relay has. It does not
// block. source may be nil.
func Rows(source computer.Folders) (rows []Row) {
	if source == nil {
		return nil
	}

	for _, f := range source.List() {
		status, color := describeState(f)
		rows = append(rows, Row{Name: printable(filepath.Base(f.Dir)), Size: f.Size, Status: status, Color: color})
	}
	for _, f := range joinable(source) {
		rows = append(rows, Row{Name: printable(f.Name), Status: describeUnjoined(f), Color: style.ColorMuted})
	}
	return rows
}

// Usage returns the bytes on the relay that this computer's folders use for current files and for
// earlier versions. It does not block. source may be nil.
func Usage(source computer.Folders) (current, earlier int64) {
	if source == nil {
		return 0, 0
	}

	counted := make(map[string]bool) // two directories can sync one stream
	for _, f := range source.List() {
		if !counted[f.Stream] && f.State != computer.FolderOtherRelay {
			counted[f.Stream] = true
			current += f.Current
			earlier += f.Earlier
		}
	}
	return current, earlier
}

// Unjoined returns the bytes on the relay of the folders that this computer lacks. It does not
// block. source may be nil.
func Unjoined(source computer.Folders) (bytes int64) {
	for _, f := range joinable(source) {
		bytes += f.Size
	}
	return bytes
}

func joinable(source computer.Folders) []computer.RelayFolder {
	if source == nil {
		return nil
	}
	return source.Joinable()
}

// Any reports whether this computer has a folder, or can join one.
func Any(source computer.Folders) bool {
	return len(source.List()) > 0 || len(joinable(source)) > 0
}

func describeUnjoined(f computer.RelayFolder) string {
	if f.Dir != "" {
		return "Managed by hearth sync"
	}
	return "Not on this computer"
}

// Active reports whether any folder is not paused.
func Active(folders []computer.Folder) bool {
	return slices.ContainsFunc(folders, func(f computer.Folder) bool { return f.State != computer.FolderPaused })
}

// Summary describes all folders in a few words. It is empty if there are none.
// "Up to date" needs the evidence of [describeState] for every folder.
func Summary(source computer.Folders) string {
	folders := source.List()
	has := func(s computer.FolderState) bool {
		return slices.ContainsFunc(folders, func(f computer.Folder) bool { return f.State == s })
	}
	waits := func(f computer.Folder) bool { return f.State == computer.FolderUpToDate && f.LargeWaiting != "" }
	switch {
	case len(folders) == 0:
		return ""
	case len(MassChanges(folders...)) > 0:
		return "Folders: many files deleted or overwritten"
	case len(Problems(source)) > 0:
		return "Folders: need attention"
	case has(computer.FolderOffline):
		return "Folders: waiting for the relay"
	case has(computer.FolderStarting), has(computer.FolderSyncing):
		return "Folders: syncing"
	case !Active(folders):
		return "Folders: paused"
	case slices.ContainsFunc(folders, waits):
		return "Folders: large files wait for the home network"
	case has(computer.FolderPaused):
		return "Folders: some paused"
	}
	return "Folders: up to date"
}

// describeState returns the state of a folder and its color.
//
// "Up to date" means that the last pass has left nothing to send or receive, and that the long poll for the
// relay's next change has not failed since. The poll renews within a minute. The file watcher reports a
// local change at once, and a scan finds a change that the watcher has missed within about an hour.
func describeState(f computer.Folder) (string, fyne.ThemeColorName) {
	switch f.State {
	case computer.FolderStarting:
		return "Starting…", style.ColorMuted
	case computer.FolderSyncing:
		if f.WaitingDeletions > 0 {
			return "Deletions wait", theme.ColorNamePrimary
		}
		if f.BothWays {
			return "Sending and receiving", theme.ColorNamePrimary
		}
		if f.From != "" {
			return "Receiving", theme.ColorNamePrimary
		}
		if f.TotalBytes > 0 {
			return "Sending", theme.ColorNamePrimary
		}
		return "Syncing…", theme.ColorNamePrimary
	case computer.FolderUpToDate:
		if len(problem.OfFolder(f)) > 0 {
			return "Needs attention", theme.ColorNameWarning
		}
		if f.LargeWaiting != "" {
			return "Large files wait", theme.ColorNameWarning
		}
		return "Up to date", theme.ColorNameSuccess
	case computer.FolderPaused:
		return "Paused", style.ColorMuted
	case computer.FolderOffline:
		if f.Message == "" { // the link is down, which the status bar explains
			return "Waiting for the relay", style.ColorMuted
		}
		return "Waiting for the relay", theme.ColorNameWarning
	default:
		return "Not syncing", theme.ColorNameError
	}
}

// describeFacts returns the text that follows the state. "Synced" dates the last pass that left nothing to do.
func describeFacts(f computer.Folder, now time.Time) (text string) {
	switch {
	case f.WaitingDeletions > 0:
		text = "· " + format.Plural(f.WaitingDeletions, "file", "files") + ", for up to a minute"
	case f.State == computer.FolderSyncing:
		if f.Total > 1 {
			text = "· " + format.Number(f.Done) + " of " + format.Number(f.Total) + " files "
		}
		if f.From != "" && !f.BothWays {
			text += "from " + printable(f.From)
		}
	case f.State == computer.FolderOffline && !f.LastSync.IsZero():
		text = "· Synced " + format.Ago(f.LastSync, now)
	case !f.Changed.IsZero():
		text = "· " + size(f.Size) + " · Last change " + format.Ago(f.Changed, now) + " on " + printable(f.Computer)
	}
	return text
}

// describeLeft rounds an estimate, so that it rarely changes. It returns "" for 0.
func describeLeft(left time.Duration) string {
	switch {
	case left <= 0:
		return ""
	case left < time.Minute:
		return "Less than 1 min left"
	case left < 15*time.Minute:
		return fmt.Sprintf("About %.0f min left", left.Minutes())
	case left < 90*time.Minute:
		return fmt.Sprintf("About %.0f min left", left.Round(5*time.Minute).Minutes())
	}
	return fmt.Sprintf("About %.0f h left", left.Hours())
}

// explain says why a folder is not syncing, or returns "".
func explain(f computer.Folder) string {
	text := wording.Sentence(printable(f.Message))
	if f.State == computer.FolderOtherRelay {
		text += " Nothing was uploaded. Switch back, or sync the folder with this relay."
	}
	return text
}

// spaceNotice describes the files that do not fit on the disk, or returns "".
func spaceNotice(f computer.Folder) string {
	for _, p := range f.Problems {
		if p.NoSpace {
			return wording.Sentence(printable(p.Message))
		}
	}
	return ""
}

func purgedPaths(f computer.Folder) (paths []string) {
	for _, p := range f.Problems {
		if p.Purged {
			paths = append(paths, p.Path)
		}
	}
	return paths
}

func printable(text string) string { return render.Line(text, maxTextLen) }

func quotedName(f computer.Folder) string {
	return "“" + format.ShortenMiddle(printable(filepath.Base(f.Dir)), format.MaxTitleLen) + "”"
}

// shortPath writes the home folder as "~".
func shortPath(dir string) string {
	home, _ := input.Path("~") // without one, Rel fails
	if rel, err := filepath.Rel(home, dir); err == nil && filepath.IsLocal(rel) {
		return filepath.Join("~", rel)
	}
	return dir
}
