package folders

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"slices"
	"strconv"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/cause"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxJoinListHeight keeps the dialog's buttons inside a window of 800×600.
const maxJoinListHeight = 330

var errUnseenFiles = errors.New("files have appeared in this folder: join again to merge them, or choose another one")

// joinAllDialog joins the folders that a recovery file opens and this computer lacks.
type joinAllDialog struct {
	screen       *Screen
	dialog       *widgets.PagedDialog
	job          *shell.Job
	recoveryFile string
	expected     []computer.BackupFolder

	choices []*joinChoice // the folders that are not yet joined
	locked  int           // folders that the file does not open
	listErr error         // why choices may be incomplete
	login   *widgets.Check
}

// joinChoice is a folder and its place on this computer.
type joinChoice struct {
	computer.WrappedFolder
	selected bool
	dir      string
	renamed  bool                   // the proposed directory has a number, because the name is taken
	present  computer.FolderPreview // what dir holds, as shown
	err      error
}

// JoinRestored continues after the restore of a backup with the given folders. If this computer
// lacks some, it shows the screen, and offers to join those that the recovery file opens.
// recoveryFile may be empty.
func (v *Screen) JoinRestored(recoveryFile string, restored []computer.BackupFolder) {
	d := &joinAllDialog{screen: v, recoveryFile: recoveryFile, login: newLoginCheck()}
	for _, f := range restored {
		if f.Stream.Space == format.DefaultSpace && !v.syncs(f.Stream.Name) { // the relay's computer joins only in that space
			d.expected = append(d.expected, f)
		}
	}
	if len(d.expected) > 0 {
		v.env.Navigate(shell.Link{To: shell.ToSyncedFolders})
	}

	d.dialog = widgets.NewPagedDialog(v.window, "Join to get your files back", 620, func() { d.job.Cancel() })
	switch {
	case !d.dialog.Open():
	case recoveryFile == "":
		d.showLocked()
	default:
		d.list()
	}
}

// UseRecoveryFile chooses the file's key for this computer's later folders, if the relay's backups
// use it. It does nothing if that would wrap a folder that the file does not already open.
func (v *Screen) UseRecoveryFile(path string) {
	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		file, err := recovery.Read(path)
		if err != nil {
			return nil, err
		}

		coverage, err := v.env.Folders.Coverage(ctx)
		if err == nil && coverage.AllCovered() && file.Has(coverage.Recipient) {
			_, err = v.env.Folders.UseRecoveryKey(ctx, file.PublicKey(coverage.Recipient))
		}
		return v.env.Reload, err
	}, func(err error) { slog.Warn("later folders are not covered by the recovery file", "error", err) }) // Overview names each
}

// syncs reports whether a folder on this computer has a stream, or has moved from it.
func (v *Screen) syncs(stream string) bool {
	return slices.ContainsFunc(v.env.Folders.List(), func(f computer.Folder) bool {
		return f.Stream == stream || slices.Contains(f.Former, stream)
	})
}

// start shows status while it does work.
func (d *joinAllDialog) start(status string, work func(context.Context) func()) {
	d.dialog.Show(widgets.Page(widgets.NewLabel(status, style.ColorMuted), widgets.ButtonRow(widgets.NewButton("Cancel", d.dialog.Close))), nil)
	d.job = new(shell.Job)
	d.job.Start(d.screen.env, func(ctx context.Context) (func(), error) { return work(ctx), nil }, func(err error) {
		d.listErr = err
		d.show()
	}, d.screen.Update)
}

// list proposes a new directory in the home folder for each folder.
func (d *joinAllDialog) list() {
	d.start("Opening the folders…", func(ctx context.Context) func() {
		wrapped, err := d.screen.env.Folders.WrappedFolders(ctx, d.recoveryFile)
		var choices []*joinChoice
		for _, f := range wrapped {
			if f.MovedTo == "" && !d.screen.syncs(f.Stream) {
				dir := proposeDir(f.Name, choices)
				choices = append(choices, &joinChoice{WrappedFolder: f, selected: true, dir: dir, renamed: filepath.Base(dir) != f.Name})
			}
		}
		offersLogin := len(choices) > 0 && d.screen.offersLogin(ctx)

		return func() {
			d.login.Hidden = !offersLogin
			d.choices = choices
			d.locked = max(0, len(d.expected)-len(choices))
			d.listErr = err
			if len(choices) == 0 && err == nil {
				d.showLocked()
				return
			}
			d.screen.env.Navigate(shell.Link{To: shell.ToSyncedFolders})
			d.show()
		}
	})
}

// proposeDir returns a directory that is missing or empty, and that no other choice has.
func proposeDir(name string, others []*joinChoice) string {
	dir := unusedDir(name)
	for n := 2; slices.ContainsFunc(others, func(c *joinChoice) bool { return c.dir == dir }); n++ {
		dir = unusedDir(name + " " + strconv.Itoa(n))
	}
	return dir
}

// showLocked says how to join without a recovery file, or closes the dialog if no folder is missing.
func (d *joinAllDialog) showLocked() {
	if len(d.expected) == 0 {
		d.dialog.Close()
		return
	}

	text := "The backup is restored. The relay has " + format.Plural(len(d.expected), "folder", "folders") + " that this computer lacks. " +
		"Choose Join beside a folder, and enter its passphrase or choose a recovery file that covers it. For a folder that is not listed, use Join by name."
	done := widgets.PrimaryButton("Close", d.dialog.Close)
	d.dialog.Show(widgets.Page(widgets.NewParagraph(text, theme.ColorNameForeground), widgets.ButtonRow(done)), done)
}

// show lists the folders that remain, or closes the dialog if there are none.
func (d *joinAllDialog) show() {
	if len(d.choices) == 0 && d.listErr == nil {
		d.dialog.Close()
		return
	}

	rows := widgets.VBox(style.SmallGap)
	for i, c := range d.choices {
		if i > 0 {
			rows.Add(widget.NewSeparator())
		}
		rows.Add(d.newRow(c))
	}

	intro := widgets.NewMessage(theme.ColorNameForeground)
	note := widgets.NewMessage(theme.ColorNameWarning)
	action := widgets.PrimaryButton("Try again", d.list)
	if len(d.choices) > 0 {
		intro.SetOrHide("The files are downloaded into these folders, and stay in sync. Leave out any folder that you do not recognize.")
		action = widgets.PrimaryButton("Join", d.join)
	}
	switch {
	case d.listErr != nil:
		note.SetOrHide("The backup is restored, but Hearth cannot open all its folders. " + shortError(d.listErr) + " You can also join them on the Folders screen.")
	case d.locked > 0:
		note.SetOrHide("The recovery file does not cover " + format.Plural(d.locked, "more folder", "more folders") + ". Use the passphrase to join on the Folders screen.")
	}

	later := widgets.NewButton("Not now", d.dialog.Close)
	focus := action
	if slices.ContainsFunc(d.choices, func(c *joinChoice) bool { return c.present.Files > 0 }) {
		focus = later // the key that chose a directory must not also merge it
	}
	d.dialog.Show(widgets.Page(
		intro, widgets.ScrolledUpTo(maxJoinListHeight, rows), note, d.login,
		widgets.ButtonRow(later, action),
	), focus)
}

func (d *joinAllDialog) newRow(c *joinChoice) fyne.CanvasObject {
	check := widgets.NewCheck(format.ShortenMiddle(printable(c.Name), format.MaxTitleLen), func(on bool) { c.selected = on })
	check.Checked = c.selected
	amount := size(c.Size) + " on the relay."
	if i := slices.IndexFunc(d.expected, func(f computer.BackupFolder) bool { return f.Open && f.Stream.Name == c.Stream }); i >= 0 {
		amount = size(d.expected[i].Bytes) + " in " + format.Plural(d.expected[i].Files, "file.", "files.")
	}
	origin := widgets.NewParagraph(describeCreation(c.WrappedFolder)+" "+amount, style.ColorMuted)

	change := widgets.NewButton("Change…", func() {
		widgets.FileDialog{Title: "Choose a folder, or type a new one", Path: c.dir}.ChooseFolder(d.screen.window, func(dir string) { d.change(c, dir) })
	})
	place := widgets.HBoxGrow(style.SmallGap, 1, check, pathLabel("into "+shortPath(c.dir), theme.ColorNameForeground), change)

	choose := widgets.NewButton("Directories…", func() { d.chooseDirectories(c) })
	row := widgets.VBox(style.SmallGap, place, widgets.HBoxGrow(style.SmallGap, 0, origin, choose))
	switch {
	case c.present.Files > 0:
		row.Add(widgets.NewParagraph(describeMerge(c.present), theme.ColorNameWarning))
	case c.renamed:
		row.Add(widgets.NewParagraph("The name is taken in your home folder. To merge with the files there, choose Change.", style.ColorMuted))
	}
	if cause.Has[choiceError](c.err) {
		row.Add(widgets.NewParagraph(shortError(c.err)+" Choose Directories.", theme.ColorNameWarning))
	} else if c.err != nil {
		row.Add(widgets.NewParagraph(shortError(c.err), theme.ColorNameError))
	}
	return row
}

// change measures another directory for c.
func (d *joinAllDialog) change(c *joinChoice, dir string) {
	d.start("Measuring the folder…", func(ctx context.Context) func() {
		present, err := d.screen.env.Folders.Preview(ctx, dir)
		return func() {
			*c = joinChoice{WrappedFolder: c.WrappedFolder, selected: true, dir: dir, present: present, err: err}
			d.show()
		}
	})
}

// chooseDirectories shows the directories of c, and joins it from there.
func (d *joinAllDialog) chooseDirectories(c *joinChoice) {
	pending := *c
	join := func(ctx context.Context, choose computer.Chooser) error { return d.joinOne(ctx, &pending, choose) }
	joined := func() {
		d.screen.applyLogin(d.login)
		d.choices = slices.DeleteFunc(d.choices, func(other *joinChoice) bool { return other == c })
		d.show()
	}

	d.start("Reading the list of files…", func(ctx context.Context) func() {
		if !cause.Has[choiceError](pending.err) { // which has the list already
			pending.err = join(ctx, stopAlways)
		}

		stopped, ok := errors.AsType[choiceError](pending.err)
		return func() {
			switch {
			case ok:
				page := &joinPage{env: d.screen.env, dialog: d.dialog, job: d.job, listing: stopped.listing, join: join, onBack: d.show, onJoined: joined}
				page.show()
			case pending.err == nil: // the directory has synced the folder before
				joined()
			default:
				*c = pending
				d.show()
			}
		}
	})
}

// join joins the selected folders. The dialog stays for those that fail.
func (d *joinAllDialog) join() {
	var pending []joinChoice
	for _, c := range d.choices {
		if c.selected {
			pending = append(pending, *c)
		}
	}

	d.start("Joining…", func(ctx context.Context) func() {
		var failed []*joinChoice
		promised := make(map[string]int64) // bytes that the joined folders will download, by their parent
		for _, c := range pending {
			parent := filepath.Dir(c.dir)
			var due int64
			c.err = d.joinOne(ctx, &c, func(l computer.Listing) ([]string, error) {
				due = l.Due(nil)
				l.Room = max(l.Room-promised[parent], 0)
				return stopIfTooLarge(l)
			})
			if c.err != nil {
				failed = append(failed, &c)
				continue
			}
			promised[parent] += due
		}

		return func() {
			if len(failed) < len(pending) {
				d.screen.applyLogin(d.login)
			}
			d.choices = failed
			d.listErr = nil
			d.show()
		}
	})
}

// joinOne refuses to merge files that the dialog has not shown, and records them in c.
func (d *joinAllDialog) joinOne(ctx context.Context, c *joinChoice, choose computer.Chooser) error {
	present, err := d.screen.env.Folders.Preview(ctx, c.dir)
	if err != nil {
		return err
	}
	if present.Files > 0 && c.present.Files == 0 {
		c.present = present
		return errUnseenFiles
	}
	return d.screen.env.Folders.JoinWrapped(ctx, d.recoveryFile, c.WrappedFolder, c.dir, choose)
}

func describeMerge(p computer.FolderPreview) string {
	return "This folder already holds " + size(p.Bytes) + " in " + format.Plural(p.Files, "file", "files") +
		". Its contents are merged and appear on the other computers."
}

func shortError(err error) string {
	return format.ShortenMiddle(printable(format.Error(err)), format.MaxNotificationLen)
}
