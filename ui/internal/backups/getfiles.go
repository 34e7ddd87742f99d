package backups

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"github.com/dustin/go-humanize"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/platform"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

var itemColumns = &widgets.Columns{List: []widgets.Column{
	{Title: "Name", Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Title: "Size", Width: 105, Align: fyne.TextAlignTrailing, Color: style.ColorMuted},
	{Title: "Details", Width: 150, Color: style.ColorMuted},
}}

// getFilesDialog browses a backup, and writes the chosen files into a folder of this computer.
type getFilesDialog struct {
	*readDialog
	contents computer.BackupContents

	passphrases    map[admin.StreamRef]string
	lastPassphrase string // is tried on all folders

	// The directory that is shown. folder is nil for the list of folders.
	folder *computer.BackupFolder
	files  []computer.BackupFile // of the whole folder
	dir    string                // "." for the top
}

func openGetFilesDialog(env *shell.Env, w fyne.Window, reader computer.BackupReader, b listedBackup) {
	d := &getFilesDialog{readDialog: newReadDialog(env, w, "Get files from a backup", reader, b), passphrases: map[admin.StreamRef]string{}}
	d.start = d.load
	d.open()
}

func (d *getFilesDialog) load() {
	d.read("Opening the backup…", d.reader.ListBackup, func(contents computer.BackupContents) {
		d.contents = contents
		d.showFolders()
	})
}

func (d *getFilesDialog) showFolders() {
	d.folder = nil
	folders := d.contents.Folders
	if len(folders) == 0 {
		done := widgets.PrimaryButton("Close", d.Close)
		d.Show(widgets.Page(text("This backup has no synced folders."), widgets.ButtonRow(done)), done)
		return
	}

	var total int64
	rows := []widgets.RowState{{}}
	for _, f := range folders {
		size, details := f.Bytes, format.Plural(f.Files, "file", "files")
		if !f.Open {
			size, details = f.Stored, lockedLabel
		}
		if f.Problem != "" {
			details = "Cannot be read"
		}
		total += size
		rows = append(rows, widgets.RowState{Cells: []string{oneLine(folderName(f)) + "/", labelledSize(f), details}})
	}
	rows[0] = itemRow("All folders", total, format.Plural(len(folders), "folder", "folders"))

	open := func(i int) { d.openFolder(&folders[i-1], d.showDirectory) }
	get := func(i int) {
		switch {
		case i == 0:
			d.chooseTarget(computer.BackupSelection{Passphrase: d.lastPassphrase})
		case folders[i-1].Open:
			d.chooseTarget(computer.BackupSelection{Stream: folders[i-1].Stream})
		default:
			d.openFolder(&folders[i-1], func() {
				d.showDirectory()
				d.chooseTarget(d.selection("."))
			})
		}
	}
	d.showItems("Backup from "+format.DateTime(d.contents.Made), rows, len(folders), open, get)
}

// openFolder loads the files of f and calls next. It asks for the passphrase if necessary.
func (d *getFilesDialog) openFolder(f *computer.BackupFolder, next func()) {
	selection := computer.BackupSelection{Stream: f.Stream, Passphrase: d.passphrases[f.Stream]}
	if !f.Open && f.Problem == "" && selection.Passphrase == "" {
		d.askPassphrase(f, nil, next)
		return
	}

	request := d.request
	d.run("Opening the folder…", func(ctx context.Context, _ func(done, total uint64)) (func(), error) {
		files, err := d.reader.ListBackupFiles(ctx, request, selection)
		return func() {
			d.folder = f
			d.files = files
			d.dir = "."
			d.lastPassphrase = cmp.Or(selection.Passphrase, d.lastPassphrase)
			next()
		}, err
	}, func(err error) {
		switch {
		case errors.Is(err, context.Canceled):
			d.showFolders()
		case errors.Is(err, computer.ErrFolderLocked):
			delete(d.passphrases, f.Stream)
			d.askPassphrase(f, errors.New("wrong passphrase"), next)
		default:
			d.showEnd(errorText(err), "")
		}
	})
}

func (d *getFilesDialog) askPassphrase(f *computer.BackupFolder, problem error, next func()) {
	entry := widgets.NewEntry()
	entry.Password = true
	submit := func() {
		if entry.Text != "" {
			d.passphrases[f.Stream] = entry.Text
			d.openFolder(f, next)
		}
	}
	entry.OnSubmitted = widgets.GuardArg(func(string) { submit() })

	d.Show(widgets.Page(
		text(quote(folderName(*f))+" needs the passphrase that it had at the time of the backup, or a recovery file that covers it."),
		widgets.Field("Passphrase", entry), errorText(problem),
		widgets.HBoxGrow(style.SmallGap, 1,
			widgets.NewButton("Choose recovery file…", d.chooseRecoveryFile),
			widgets.ButtonRow(widgets.NewButton("Back", d.showFolders), widgets.PrimaryButton("Continue", submit)),
		),
	), entry)
}

func (d *getFilesDialog) showDirectory() {
	items := listDirectory(d.files, d.dir)
	var whole directoryItem
	var directories int
	rows := make([]widgets.RowState, 1, 1+len(items))
	for _, item := range items {
		whole.files += item.files
		whole.size += item.size
		if item.isDir {
			directories++
			rows = append(rows, itemRow(item.name+"/", item.size, format.Plural(item.files, "file", "files")))
		} else {
			rows = append(rows, itemRow(item.name, item.size, format.DateTime(item.modified)))
		}
	}
	rows[0] = itemRow("Everything here", whole.size, format.Plural(whole.files, "file", "files"))

	open := func(i int) {
		d.dir = path.Join(d.dir, items[i-1].name)
		d.showDirectory()
	}
	get := func(i int) {
		if i == 0 {
			d.chooseTarget(d.selection(d.dir))
		} else {
			d.chooseTarget(d.selection(path.Join(d.dir, items[i-1].name)))
		}
	}
	d.showItems(path.Join(folderName(*d.folder), d.dir), rows, directories, open, get)
}

// selection selects a file or directory of the open folder.
func (d *getFilesDialog) selection(name string) computer.BackupSelection {
	s := computer.BackupSelection{Stream: d.folder.Stream, Passphrase: d.passphrases[d.folder.Stream]}
	if name != "." {
		s.Paths = []string{name}
	}
	return s
}

func itemRow(name string, size int64, details string) widgets.RowState {
	return widgets.RowState{Cells: []string{oneLine(name), humanize.Bytes(uint64(size)), details}}
}

// showItems shows one level of the backup. The first row stands for all others, and is followed
// by the given number of directories. open and get receive the index of a row.
func (d *getFilesDialog) showItems(location string, rows []widgets.RowState, directories int, open, get func(i int)) {
	table := &tableRows{rows: rows}
	isDir := func(i int) bool { return i > 0 && i <= directories }

	up := widgets.NewIconButton("Up", theme.MoveUpIcon(), d.goUp)
	if d.folder == nil {
		up.Disable()
	}
	enter := widgets.NewButton("Open", func() { open(table.selected) })
	enter.Disable()
	table.onSelect = func(i int) {
		if isDir(i) {
			enter.Enable()
		} else {
			enter.Disable()
		}
	}

	list := widgets.NewRowList(itemColumns, style.DenseRowHeight, table)
	list.OnActivate = func(i int) {
		if isDir(i) {
			open(i)
		} else {
			get(i)
		}
	}

	title := widgets.NewLabel(oneLine(location), theme.ColorNameForeground)
	title.Truncate, title.TruncateMiddle = true, true
	d.Show(widgets.Page(
		title, sourceWarning(slices.Concat(d.contents.Guests, d.contents.Moved)), tableCard(list, itemColumns, 8.5),
		widgets.HBoxGrow(style.SmallGap, 2, up, enter,
			widgets.ButtonRow(d.cancelButton(), widgets.PrimaryButton("Save to…", func() { get(table.selected) }))),
	), list)
}

func (d *getFilesDialog) goUp() {
	if d.dir == "." {
		d.showFolders()
		return
	}
	d.dir = path.Dir(d.dir)
	d.showDirectory()
}

func (d *getFilesDialog) chooseTarget(s computer.BackupSelection) {
	proposal := "~/Backup " + format.Date(d.contents.Made)
	widgets.FileDialog{Title: "Save the files in a folder", Path: proposal}.ChooseFolder(d.window, func(dir string) { d.extract(s, dir) })
}

func (d *getFilesDialog) extract(s computer.BackupSelection, dir string) {
	request := d.request
	d.run("Getting the files…", func(ctx context.Context, progress func(done, total uint64)) (func(), error) {
		e, err := d.reader.GetFiles(ctx, request, s, dir, progress)
		return func() { d.showExtraction(e, dir) }, err
	}, func(err error) {
		message := errorText(err)
		if errors.Is(err, context.Canceled) {
			message = text("Stopped.")
		}
		d.showEnd(widgets.Page(message, text("Any finished files stay in "+dir+". Choose the same folder to get the rest.")), "")
	})
}

func (d *getFilesDialog) showExtraction(e computer.Extraction, dir string) {
	var sum computer.ExtractedFolder
	for _, f := range e.Folders {
		sum.Written += f.Written
		sum.Bytes += f.Bytes
		sum.Present += f.Present
	}

	verdict := widgets.Bold("")
	verdict.SetColored("The files are saved.", theme.ColorNameSuccess)
	if !e.Complete() {
		verdict.SetColored("Some files are not saved.", theme.ColorNameError)
	}

	summary := "Saved " + format.Plural(sum.Written, "file", "files") + " (" + humanize.Bytes(uint64(sum.Bytes)) + ") in " + dir + "."
	if sum.Present > 0 {
		summary += " " + format.Plural(sum.Present, "file was", "files were") + " already there."
	}
	if sum.Written+sum.Present == 0 {
		dir = "" // it may not exist
	}

	warnings := describeMissing(e)
	switch {
	case e.Replacing:
		warnings = append(warnings, "The backup is damaged. "+computer.ExtractionAdvice)
	case e.FoundDamage():
		warnings = append(warnings, "The backup is damaged. Keep your other backups. Check this backup to list its damaged files.")
	}
	d.showEnd(widgets.Page(verdict, text(summary), warningText(warnings)), dir)
}

// describeMissing returns a paragraph for each reason why files were not written.
func describeMissing(e computer.Extraction) (paragraphs []string) {
	var locked []string
	for _, f := range e.Locked {
		locked = append(locked, folderName(f))
	}
	if len(locked) > 0 {
		paragraphs = append(paragraphs, "Left out: "+nameList(locked)+". Go back and select a folder to enter its passphrase.")
	}
	for _, f := range e.Folders {
		if f.MovedTo != "" {
			paragraphs = append(paragraphs, quote(f.Name)+" is as it was before its move to a new passphrase. For later changes, select "+quote(f.MovedTo)+".")
		}
	}
	if len(e.Omitted) > 0 {
		paragraphs = append(paragraphs, omittedNote(e.Omitted))
	}

	const named = 3
	failed := 0
	for _, f := range e.Folders {
		for _, file := range f.Failed {
			failed++
			if failed <= named {
				paragraphs = append(paragraphs, quote(path.Join(f.Name, file.Path))+" is not saved. "+wording.Sentence(oneLine(file.Reason)))
			}
		}
	}
	if more := failed - named; more > 0 {
		paragraphs = append(paragraphs, format.Plural(more, "more file is", "more files are")+" not saved.")
	}
	return paragraphs
}

// showEnd shows a result, with a button that opens dir unless that is empty.
func (d *getFilesDialog) showEnd(body fyne.CanvasObject, dir string) {
	back := widgets.NewButton("Back", d.showFolders)
	if d.folder != nil {
		back = widgets.NewButton("Back", d.showDirectory)
	}

	open := widgets.PrimaryButton("Open folder", func() {
		d.Close()
		d.env.RunAsync(func(context.Context) (func(), error) {
			return func() {}, platform.OpenFolder(dir)
		}, func(err error) { widgets.ShowError(d.window, "Open folder", err) })
	})
	open.Hidden = dir == ""

	focus := open
	if open.Hidden {
		focus = back
	}
	d.Show(widgets.Page(body, widgets.HBoxGrow(style.SmallGap, 1, back, widgets.ButtonRow(widgets.NewButton("Close", d.Close), open))), focus)
}
