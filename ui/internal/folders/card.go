package folders

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/wording"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/format"
	"hearth/ui/internal/platform"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// A card lists firstRows conflicts and problems, and "Show more" adds moreRows of each.
const (
	firstRows = 3
	moreRows  = 25
)

// maxNameLen is the number of characters of a name that fit beside the buttons of a small window.
const maxNameLen = 20

// card shows one folder.
type card struct {
	screen *Screen
	folder computer.Folder
	limit  int
	day    int // of the month on which the rows say "Today"

	copyDismissed time.Time // the CopyFound whose notice the user has dismissed

	dot                                             *widgets.Panel
	name, path, state, facts, bytes, left           *widgets.Label
	bar                                             *widget.ProgressBar
	message                                         *widgets.Paragraph
	resume, unlock, accept, retry                   *widgets.Button
	header, progress, fixes, recovered, files, body *fyne.Container
	content                                         fyne.CanvasObject
}

func newCard(v *Screen) *card {
	c := &card{
		screen: v, limit: firstRows, dot: widgets.NewDot(), name: widgets.Bold(""), path: pathLabel("", style.ColorMuted),
		state: widgets.NewLabel("", theme.ColorNameForeground), facts: mutedLine(""), bytes: mutedLine(""), left: widgets.NewLabel("", style.ColorMuted),
		bar: widget.NewProgressBar(), message: widgets.NewMessage(theme.ColorNameForeground), files: widgets.VBox(6),
	}

	more := widgets.NewMoreButton(c.menu)
	c.header = widgets.HBoxGrow(style.SmallGap, 0,
		widgets.VBox(2, widgets.HBoxGrow(style.SmallGap, 1, c.name, c.path), widgets.HBoxGrow(5, 2, c.dot, c.state, c.facts)),
		widgets.NewButton("Open", c.open), widgets.NewButton("History", func() { v.openHistory(c.folder) }), more,
	)

	c.bar.TextFormatter = func() string { return "" }
	c.progress = widgets.VBox(6,
		widgets.NewContainer(widgets.FixedHeight(style.ProgressBarHeight), c.bar), widgets.HBoxGrow(style.SmallGap, 0, c.bytes, c.left))

	c.resume = widgets.NewButton("Resume", func() { v.resume(c.folder, computer.FolderResume{}) })
	c.unlock = widgets.PrimaryButton("Enter passphrase…", func() { v.askPassphrase(c.folder) })
	c.accept = widgets.PrimaryButton("Sync with this relay…", func() { v.confirmRelay(c.folder) })
	c.retry = widgets.NewButton("Try again", c.resume.OnTapped)
	c.fixes = widgets.VBox(0, widgets.HBoxLeft(c.resume, c.unlock, c.accept, c.retry))

	c.recovered = widgets.VBox(0, widgets.Notice("The relay was restored or replaced.", theme.ColorNameForeground,
		"This computer uploads its files that the relay lacks, but earlier versions may be lost.",
		widgets.NewButton("Dismiss", func() {
			v.dismissed = v.env.Now()
			v.Update()
		})))

	c.body = widgets.VBox(10, c.header, c.progress, c.message, c.fixes, c.recovered, c.files)
	c.content = folderCard(theme.NewPrimaryThemedResource(theme.FolderIcon()), c.body)
	return c
}

// folderCard puts an icon beside the first two lines of body.
func folderCard(icon fyne.Resource, body fyne.CanvasObject) fyne.CanvasObject {
	left := widgets.VBox(0, widgets.NewContainer(layout.NewCustomPaddedLayout(10, 0, 0, 12), widget.NewIcon(icon)))
	return widgets.Card(widgets.Padded(container.NewBorder(nil, nil, left, nil, body), style.Gap, 12))
}

func (c *card) menu() (items []*fyne.MenuItem) {
	v := c.screen
	f := c.folder
	if f.State != computer.FolderPaused {
		items = append(items, widgets.NewMenuItem("Pause", func() { v.pause(f) }))
	}
	items = append(items,
		widgets.NewMenuItem(freeUpSpace, func() { v.openDirectoryDialog(f, freeUpTitle) }),
		widgets.NewMenuItem("Delete earlier versions…", func() { v.openCleanupDialog(f) }),
		widgets.NewMenuItem("Move to a new passphrase…", func() { v.openMoveDialog(f) }),
		widgets.NewMenuItem("Use the recovery file…", v.coverage.choose),
	)
	return append(items, widgets.NewMenuItem("Remove…", func() { v.confirmRemove(f) }))
}

// set shows f and reports whether the card's height may have changed.
func (c *card) set(f computer.Folder, now time.Time) (resized bool) {
	old := c.folder
	c.folder = f
	c.setHeader(now)
	resized = c.message.SetOrHide(explain(f)) || f.State != old.State || f.Message != old.Message

	transfers := f.State == computer.FolderSyncing && f.TotalBytes > 0 && f.WaitingDeletions == 0
	resized = setVisible(c.progress, transfers) || resized
	if transfers {
		c.bar.SetValue(float64(f.DoneBytes) / float64(f.TotalBytes))
		c.bytes.Set(size(f.DoneBytes) + " of " + size(f.TotalBytes))
		c.left.Set(describeLeft(f.Left))
		c.progress.Refresh()
	}

	resized = setVisible(c.recovered, f.Recovered.After(c.screen.dismissed) && now.Sub(f.Recovered) < format.Day) || resized
	c.resume.Hidden = f.State != computer.FolderPaused
	c.unlock.Hidden = f.State != computer.FolderLocked
	c.accept.Hidden = f.State != computer.FolderOtherRelay
	c.retry.Hidden = c.unlock.Hidden && f.State != computer.FolderFailed
	c.fixes.Hidden = c.resume.Hidden && c.retry.Hidden && c.accept.Hidden

	sameDetails := slices.Equal(f.Conflicts, old.Conflicts) && slices.Equal(f.MassChanges, old.MassChanges) &&
		slices.Equal(f.LeftOff, old.LeftOff)
	sameNotes := f.LargeWaiting == old.LargeWaiting && f.Warning == old.Warning && f.Dropped == old.Dropped
	sameNotes = sameNotes && f.Closed == old.Closed && f.CopyFound.Equal(old.CopyFound)
	sameRows := sameDetails && sameNotes && f.Dir == old.Dir && slices.Equal(f.Problems, old.Problems) && now.Day() == c.day
	if !sameRows {
		c.day = now.Day()
		c.listFiles()
		resized = true
	}
	if resized {
		c.body.Refresh()
	}
	return resized
}

func (c *card) setHeader(now time.Time) {
	f := c.folder
	path := printable(shortPath(f.Dir))
	if c.folder.Unlisted {
		path += " · Join by the name “" + f.Stream + "”"
	}

	state, color := describeState(f)
	moves := state != c.state.Text || path != c.path.Text
	c.name.Set(format.ShortenMiddle(printable(filepath.Base(f.Dir)), maxNameLen))
	c.path.Set(path)
	c.state.Set(state)
	c.facts.Set(describeFacts(f, now))
	if moves {
		c.dot.SetFill(color)
		c.header.Refresh()
	}
}

// setVisible shows or hides o, and reports whether that is a change.
func setVisible(o *fyne.Container, visible bool) bool {
	changed := o.Hidden == visible
	o.Hidden = !visible
	return changed
}

func (c *card) copyRow() fyne.CanvasObject {
	dismiss := widgets.NewButton("Dismiss", func() {
		c.copyDismissed = c.folder.CopyFound
		c.day = 0 // rebuilds the rows
		c.screen.Update()
	})
	text := wording.Sentence(c.folder.Copy) + " History lists the changes."
	return widgets.Notice("This folder was moved, restored or copied.", theme.ColorNameWarning, text, dismiss)
}

// listFiles rebuilds the rows of mass changes, missing directories, conflicts and problems.
func (c *card) listFiles() {
	var rows []fyne.CanvasObject
	for _, issue := range MassChanges(c.folder) {
		rows = append(rows, widget.NewSeparator(), widgets.Padded(issue.Row(c.screen.Follow), 0, 4))
	}
	if c.folder.CopyFound.After(c.copyDismissed) {
		rows = append(rows, widget.NewSeparator(), c.copyRow())
	}
	if c.folder.Dropped != "" {
		rows = append(rows, widget.NewSeparator(), widgets.NewParagraph(wording.Sentence(printable(c.folder.Dropped)), theme.ColorNameWarning))
	}
	rows = append(rows, c.spaceRows()...)
	for _, note := range []string{c.folder.LargeWaiting, c.folder.Warning, c.folder.Closed} {
		if note != "" {
			rows = append(rows, widget.NewSeparator(), widgets.NewParagraph(wording.Sentence(printable(note)), style.ColorMuted))
		}
	}

	conflicts := c.folder.Conflicts
	if n := len(conflicts); n > 0 {
		rows = append(rows, widget.NewSeparator(), widgets.Bold(format.Plural(n, "conflict", "conflicts")),
			widgets.NewParagraph(problem.KindOf(problem.Conflicts).Advice, style.ColorMuted))
	}
	rows = append(rows, c.screen.conflictRows(c.folder.Dir, conflicts[:min(len(conflicts), c.limit)])...)

	var failures, onlyHere, skipped []computer.FileProblem
	for _, p := range c.folder.Problems {
		switch {
		case p.NoSpace:
		case problem.NeedsUser(p):
			failures = append(failures, p)
		case p.OnlyHere:
			onlyHere = append(onlyHere, p)
		default:
			skipped = append(skipped, p)
		}
	}
	rows = append(rows, c.problemRows(widgets.Bold(format.Plural(len(failures), "file is", "files are")+" not synced"), failures)...)
	rows = append(rows, c.problemRows(widgets.Bold("Not protected"), onlyHere)...)
	rows = append(rows, c.problemRows(mutedLine(format.Plural(len(skipped), "item is", "items are")+" left out"), skipped)...)

	if len(purgedPaths(c.folder)) > 0 {
		rows = append(rows, widgets.HBoxLeft(widgets.NewButton("Upload removed files again…", func() { c.screen.confirmUploadPurged(c.folder) })))
	}
	if max(len(conflicts), len(failures), len(onlyHere), len(skipped)) > c.limit {
		rows = append(rows, widgets.NewButton("Show more", func() {
			c.limit += moreRows
			c.listFiles()
			c.body.Refresh()
			c.screen.content.Refresh()
		}))
	}
	c.files.Objects, c.files.Hidden = rows, len(rows) == 0
}

func (c *card) problemRows(heading *widgets.Label, problems []computer.FileProblem) []fyne.CanvasObject {
	if len(problems) == 0 {
		return nil
	}
	rows := []fyne.CanvasObject{widget.NewSeparator(), heading}
	for _, p := range problems[:min(len(problems), c.limit)] {
		rows = append(rows, problemRow(p, heading.Color))
	}
	return rows
}

func problemRow(p computer.FileProblem, color fyne.ThemeColorName) fyne.CanvasObject {
	return widgets.VBox(0, pathLabel(p.Path, color), widgets.SmallPrint(wording.Sentence(printable(p.Message))))
}

// spaceRows says which files do not fit on the disk, and which directories are left off.
func (c *card) spaceRows() []fyne.CanvasObject {
	text := spaceNotice(c.folder)
	if text == "" && len(c.folder.LeftOff) == 0 {
		return nil
	}

	choose := widgets.NewButton(chooseDirectories, func() { c.screen.openDirectoryDialog(c.folder, chooseTitle) })

	var leftOff string
	if len(c.folder.LeftOff) > 0 {
		leftOff = "Left off this computer: " + listPaths(c.folder.LeftOff) + "."
	}

	row := fyne.CanvasObject(widgets.HBoxGrow(style.SmallGap, 0, widgets.NewParagraph(leftOff, style.ColorMuted), choose))
	if text != "" {
		row = widgets.Notice("Not enough space on this computer", theme.ColorNameWarning, text+" "+leftOff, choose)
	}
	return []fyne.CanvasObject{widget.NewSeparator(), row}
}

func (c *card) open() {
	dir := c.folder.Dir
	c.screen.run("Open folder", func(context.Context) error { return platform.OpenFolder(dir) })
}

func pathLabel(path string, color fyne.ThemeColorName) *widgets.Label {
	l := widgets.NewLabel(printable(path), color)
	l.Truncate, l.TruncateMiddle = true, true
	return l
}

func mutedLine(text string) *widgets.Label {
	l := widgets.NewLabel(text, style.ColorMuted)
	l.Truncate = true
	return l
}
