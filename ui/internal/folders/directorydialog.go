package folders

import (
	"context"
	"sync/atomic"

	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxKeptRows limits the files that the result of leaving off names.
const maxKeptRows = 50

// directoryDialog leaves a folder's directories off this computer, and brings them back.
type directoryDialog struct {
	*taskDialog
	screen *Screen
	dir    string

	list    *directoryList
	spare   int64           // bytes of room after the pending downloads
	leaving admin.Directory // as the question shows it
}

func (v *Screen) openDirectoryDialog(f console.Folder) {
	d := &directoryDialog{screen: v, dir: f.Dir}
	d.taskDialog = newTaskDialog(v, "Directories of "+quotedName(f), "Delete from this computer", d.leaveOff)
	if !d.dialog.Open() {
		return
	}

	d.task.Button.Importance = widget.DangerImportance
	d.list = newDirectoryList(false, d.askLeaveOff, d.askBringBack)
	d.load()
}

// prepare shows status while it does work.
func (d *directoryDialog) prepare(status string, work func(context.Context) (func(), error)) {
	d.showCancelOnly(status)
	d.preparing = new(shell.Job)
	d.preparing.Start(d.screen.env, work, func(err error) {
		d.form = widgets.Page(d.message, widgets.ButtonRow(widgets.NewButton("Close", d.dialog.Close), widgets.NewButton("Back", d.load)))
		d.showError(err)
	}, func() {})
}

func (d *directoryDialog) load() {
	d.prepare("Measuring the directories…", func(context.Context) (func(), error) {
		listing, err := d.screen.manager.Directories(d.dir)
		return func() { d.showList(listing) }, err
	})
}

func (d *directoryDialog) showList(listing admin.Listing) {
	due := listing.Due(nil)
	d.spare = listing.Room - due
	d.list.set(listing.Directories)
	d.dialog.Show(widgets.Page(
		widgets.NewParagraph("A directory that you leave off this computer stays on the relay and on the other computers.", style.ColorMuted),
		d.list.content,
		widgets.NewParagraph(describeRoom(due, listing.Room)),
		widgets.ButtonRow(widgets.NewButton("Close", d.dialog.Close)),
	), d.list.rows)
}

func (d *directoryDialog) askLeaveOff(dir admin.Directory) {
	d.prepare("Checking the backups…", func(ctx context.Context) (func(), error) {
		backup, protected, err := d.screen.manager.DescribeBackup(ctx, d.dir)
		color := theme.ColorNameWarning
		if protected {
			color = theme.ColorNameForeground
		}

		return func() {
			d.leaving = dir
			d.message.Hide()
			back := widgets.NewButton("Back", d.load)
			d.form = widgets.Page(
				widgets.Bold("Leave "+listPaths([]string{dir.Path})+" off this computer?"),
				widgets.NewParagraph("Hearth syncs the folder, and deletes each file of this directory here once it has read it back from the relay. "+
					"That frees about "+size(dir.Bytes-dir.Absent)+". Files that you put there later are not uploaded.", theme.ColorNameForeground),
				widgets.NewParagraph(printable(backup), color),
				d.message, widgets.ButtonRow(back, d.task.Button),
			)
			d.dialog.Show(d.form, back)
		}, err
	})
}

func (d *directoryDialog) leaveOff() {
	path := d.leaving.Path
	var deleting atomic.Bool
	d.task.OnProgress = func(done, total uint64) {
		step := "Syncing first… "
		if deleting.Load() {
			step = "Reading back and deleting… "
		}
		d.message.Set(step + format.ByteSize(done) + " of " + format.ByteSize(total))
	}

	d.startTask(func(ctx context.Context, progress func(done, total uint64)) (func(), error) {
		freed, kept, err := d.screen.manager.LeaveOff(ctx, d.dir, path, func(p admin.LeaveOffProgress) {
			deleting.Store(p.Deleting)
			if p.Total > 0 {
				progress(uint64(p.Done), uint64(p.Total))
			}
		})
		return func() { d.showFreed(freed, kept) }, err
	})
}

func (d *directoryDialog) showFreed(freed int64, kept []console.FileProblem) {
	const height = 260 // the dialog fits a window of 800×600
	page := widgets.Page(widgets.NewParagraph(listPaths([]string{d.leaving.Path})+" is left off. Freed "+size(freed)+".", theme.ColorNameForeground))
	if len(kept) > 0 {
		rows := widgets.VBox(6)
		for _, p := range kept[:min(len(kept), maxKeptRows)] {
			rows.Add(problemRow(p, theme.ColorNameForeground))
		}
		if more := len(kept) - maxKeptRows; more > 0 {
			rows.Add(mutedLine("and " + format.Number(more) + " more"))
		}

		warning := format.Plural(len(kept), "item stays", "items stay") + " on this computer, which may have the only copy:"
		page.Add(widgets.NewParagraph(warning, theme.ColorNameWarning))
		page.Add(widgets.ScrolledUpTo(height, rows))
	}

	done := widgets.PrimaryButton("Done", d.load)
	page.Add(widgets.ButtonRow(done))
	d.dialog.Show(page, done)
}

// askBringBack asks only if dir does not fit.
func (d *directoryDialog) askBringBack(dir admin.Directory) {
	bringBack := func() {
		d.prepare("Bringing it back…", func(ctx context.Context) (func(), error) {
			return d.load, d.screen.manager.BringBack(ctx, d.dir, dir.Path)
		})
	}
	if dir.Absent <= max(d.spare, 0) {
		bringBack()
		return
	}

	text := listPaths([]string{dir.Path}) + " needs up to " + size(dir.Absent) + ", but the disk has room for only " + size(max(d.spare, 0)) +
		". Hearth downloads only the files that fit."
	back := widgets.NewButton("Back", d.load)
	d.dialog.Show(widgets.Page(widgets.NewParagraph(text, theme.ColorNameWarning), widgets.ButtonRow(back, widgets.NewButton("Bring back anyway", bringBack))), back)
}
