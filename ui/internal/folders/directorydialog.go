package folders

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"sync/atomic"

	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin/computer"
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
	name   string // quoted

	list    *directoryList
	spare   int64                    // bytes of room after the pending downloads
	leaving computer.LeaveOffRequest // as the question shows it
}

// openDirectoryDialog opens the dialog under a title that repeats the button that leads to it.
func (v *Screen) openDirectoryDialog(f computer.Folder, title string) {
	d := &directoryDialog{screen: v, dir: f.Dir, name: quotedName(f)}
	d.taskDialog = newTaskDialog(v, title, "", d.leaveOff)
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
		listing, err := d.screen.env.Folders.Directories(d.dir)
		return func() { d.showList(listing) }, err
	})
}

func (d *directoryDialog) showList(listing computer.Listing) {
	due := listing.Due(nil)
	d.spare = listing.Room - due
	d.list.set(listing.Directories)
	d.dialog.Show(widgets.Page(
		widgets.NewParagraph("A directory of "+d.name+" that you leave off this computer stays on the relay and on the other computers.", style.ColorMuted),
		d.list.content,
		widgets.NewParagraph(describeRoom(due, listing.Room)),
		widgets.ButtonRow(widgets.NewButton("Close", d.dialog.Close)),
	), d.list.rows)
}

func (d *directoryDialog) askLeaveOff(dir computer.Directory) {
	d.prepare("Checking the backups…", func(ctx context.Context) (func(), error) {
		backup, protected, err := d.screen.env.Folders.DescribeBackup(ctx, d.dir, dir.Path)
		used := diskUsage(ctx, filepath.Join(d.dir, filepath.FromSlash(dir.Path)))
		effect := "Hearth uploads its files, checks that the relay has them, and deletes them here. " +
			"That frees up to " + size(used) + ". Files that you put there later are not uploaded."
		return func() { d.showQuestion(dir.Path, effect, backup, protected) }, err
	})
}

// showQuestion asks before leaving path off. Unless it is protected, the answer accepts that no backup has its files.
func (d *directoryDialog) showQuestion(path, effect, backup string, protected bool) {
	color := theme.ColorNameWarning
	action := "Delete without a backup"
	if protected {
		color = theme.ColorNameForeground
		action = "Delete from this computer"
	}

	d.leaving = computer.LeaveOffRequest{Path: path, WithoutBackup: !protected}
	d.task.Button.SetText(action)
	back := widgets.NewButton("Back", d.load)
	d.form = widgets.Page(
		widgets.Bold("Leave "+listPaths([]string{path})+" off this computer?"),
		widgets.NewParagraph(effect, theme.ColorNameForeground),
		widgets.NewParagraph(printable(backup), color),
		widgets.ButtonRow(back, d.task.Button),
	)
	d.dialog.Show(d.form, back)
}

// diskUsage returns the bytes of all readable files in dir, also of new ones and of partial downloads.
func diskUsage(ctx context.Context, dir string) (bytes int64) {
	_ = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			if info, err := entry.Info(); err == nil {
				bytes += info.Size()
			}
		}
		return ctx.Err()
	})
	return bytes
}

func (d *directoryDialog) leaveOff() {
	request := d.leaving
	var latest atomic.Pointer[computer.LeaveOffProgress] // the task drops reports, so its figures may be of the last step
	d.task.OnProgress = func(uint64, uint64) {
		p := latest.Load()
		step := "Syncing first… "
		switch {
		case p.BackingUp:
			step = "Backing up the relay… "
		case p.Deleting:
			step = "Checking the relay’s copies… "
		}
		d.message.Set(step + size(p.Done) + " of " + size(p.Total))
	}

	// Only the outcome of canceled work tells whether it has deleted files.
	outcome := make(chan func(), 1)
	d.task.OnFailure = func(error) {
		d.prepare("Stopping…", func(context.Context) (func(), error) { return <-outcome, nil })
	}

	d.startTask(func(ctx context.Context, progress func(done, total uint64)) (func(), error) {
		result, err := d.screen.env.Folders.LeaveOff(ctx, d.dir, request, func(p computer.LeaveOffProgress) {
			if p.Total > 0 {
				latest.Store(&p)
				progress(uint64(p.Done), uint64(p.Total))
			}
		})
		show := func() { d.showOutcome(result, err) }
		outcome <- show
		return show, nil
	})
	d.dialog.CancelOnEscape(d.task.Cancel)
}

func (d *directoryDialog) showOutcome(result computer.LeaveOffResult, err error) {
	if missing, ok := errors.AsType[*computer.NoBackupError](err); ok {
		d.showQuestion(d.leaving.Path, "Nothing is deleted yet.", missing.Text, false)
		return
	}

	freed := result.Freed
	kept := result.Kept
	text := listPaths([]string{d.leaving.Path}) + " is left off."
	switch {
	case err != nil && freed == 0:
		text = "Nothing was deleted or left off."
		kept = nil
	case err != nil:
		text += " Freed " + size(freed) + " so far. Leave it off again for the rest."
	case freed > 0:
		text += " Freed " + size(freed) + "."
	}

	page := widgets.Page(widgets.NewParagraph(text, theme.ColorNameForeground))
	if freed > 0 && result.Backup != "" {
		page.Add(widgets.NewParagraph(printable(result.Backup), theme.ColorNameForeground))
	}
	if err != nil && !errors.Is(err, context.Canceled) {
		page.Add(widgets.NewParagraph(printable(format.Error(err)), theme.ColorNameError))
	}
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
		page.Add(widgets.ScrolledUpTo(widgets.DialogSize(rows).Height/2, rows))
	}

	done := widgets.PrimaryButton("Done", d.load)
	page.Add(widgets.ButtonRow(done))
	d.dialog.Show(page, done)
}

// askBringBack asks only if dir does not fit.
func (d *directoryDialog) askBringBack(dir computer.Directory) {
	bringBack := func() {
		d.prepare("Bringing it back…", func(ctx context.Context) (func(), error) {
			return d.load, d.screen.env.Folders.BringBack(ctx, d.dir, dir.Path)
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
