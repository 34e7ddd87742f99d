package folders

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// historyDialog lists a folder's files and the selected file's versions, and restores one.
type historyDialog struct {
	env       *shell.Env
	dir       string
	all       []console.FileVersion // most recently changed first
	restoring shell.Job

	dialog          *widgets.PagedDialog
	filter          *widgets.Entry
	deleted         *widget.Check
	files, versions *versionList
	message         *widgets.Paragraph
	restore         *widget.Button
	page            *fyne.Container
}

func openHistoryDialog(env *shell.Env, w fyne.Window, f console.Folder) {
	d := &historyDialog{env: env, dir: f.Dir, message: widgets.NewParagraph("", style.ColorMuted)}
	d.dialog = widgets.NewPagedDialog(w, "History of "+quotedName(f), style.ReadableWidth, func() { d.restoring.Cancel() })
	if !d.dialog.Open() {
		return
	}
	d.filter = newEntry(false, func() { w.Canvas().Focus(d.files.rows) })
	d.filter.SetPlaceHolder("Filter by name")
	d.filter.OnChanged = widgets.GuardArg(func(string) { d.showFiles() })
	d.deleted = widgets.NewCheck("Deleted files only", func(bool) { d.showFiles() })
	d.files = newVersionList("File", func(v console.FileVersion) string { return v.Path }, d.loadVersions)
	d.versions = newVersionList("Versions of the selected file", versionLabel, d.updateButton)
	d.restore = widgets.PrimaryButton("Restore version", d.restoreVersion)
	d.restore.Disable()
	d.page = widgets.VBox(style.SmallGap,
		widgets.HBoxGrow(style.SmallGap, 0, d.filter, d.deleted), d.files.content, d.versions.content, d.message,
		widgets.ButtonRow(widgets.NewButton("Close", d.dialog.Close), d.restore),
	)
	d.dialog.Show(d.page, d.filter)
	d.loadFiles()
}

func (d *historyDialog) loadFiles() {
	d.showMessage("Loading…", style.ColorMuted)
	d.env.RunAsync(func(context.Context) (func(), error) {
		all, err := d.env.Folders.Files(d.dir)
		slices.SortStableFunc(all, func(a, b console.FileVersion) int { return b.Time.Compare(a.Time) })
		return func() {
			d.all = all
			d.showFiles()
		}, err
	}, d.showError)
}

func versionLabel(v console.FileVersion) string {
	label := fmt.Sprintf("Version %d from %s", v.Number, v.Computer)
	if v.Current {
		label += " (current)"
	}
	if v.Expired {
		label += " (expired)"
	}
	return label
}

func (d *historyDialog) showFiles() {
	var matches []console.FileVersion
	query := strings.ToLower(strings.TrimSpace(d.filter.Text))
	for _, v := range d.all {
		if (v.Deleted || !d.deleted.Checked) && strings.Contains(strings.ToLower(v.Path), query) {
			matches = append(matches, v)
		}
	}
	d.files.set(matches, 0)
	d.showMessage(format.Plural(len(matches), "file", "files")+" found. Restoring adds a version, so none is lost.", style.ColorMuted)
}

// loadVersions lists the selected file's versions, newest first, and selects the previous one.
func (d *historyDialog) loadVersions() {
	d.versions.set(nil, -1)
	file := d.files.current().Path
	if file == "" {
		return
	}
	d.env.RunAsync(func(context.Context) (func(), error) {
		versions, err := d.env.Folders.History(d.dir, file)
		slices.Reverse(versions)
		return func() {
			if d.files.current().Path == file {
				d.versions.set(versions, slices.IndexFunc(versions, func(v console.FileVersion) bool { return !v.Current && !v.Deleted && !v.Expired }))
			}
		}, err
	}, d.showError)
}

func (d *historyDialog) updateButton() {
	if v := d.versions.current(); v.Path == "" || v.Deleted || v.Expired || d.restoring.Running() {
		d.restore.Disable()
	} else {
		d.restore.Enable()
	}
}

func (d *historyDialog) restoreVersion() {
	v := d.versions.current()
	d.showMessage("Restoring…", style.ColorMuted)
	d.restoring.Start(d.env, func(ctx context.Context) (func(), error) {
		kept, err := d.env.Folders.Restore(ctx, d.dir, v)
		text := fmt.Sprintf("Restored version %d of “%s”.", v.Number, path.Base(v.Path))
		if kept != "" {
			text += " Unsynced changes are kept as “" + path.Base(kept) + "”."
		}
		return func() { d.showResult(text) }, err
	}, d.showError, d.updateButton)
	d.updateButton()
}

// showResult replaces the lists, which the next sync outdates.
func (d *historyDialog) showResult(text string) {
	more := widgets.NewButton("Restore another…", func() {
		d.dialog.Show(d.page, d.filter)
		d.loadFiles()
	})
	showResult(d.dialog, text, more)
}

func (d *historyDialog) showError(err error) { d.showMessage(format.Error(err), theme.ColorNameError) }

func (d *historyDialog) showMessage(text string, color fyne.ThemeColorName) {
	d.message.SetColored(printable(text), color)
	d.dialog.Show(d.page, nil)
}
