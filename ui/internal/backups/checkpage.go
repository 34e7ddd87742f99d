package backups

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/wording"
	"hearth/internal/data/foldername"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

var checkColumns = &widgets.Columns{List: []widgets.Column{
	{Title: "Folder", Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Title: "Files", Width: 65, Align: fyne.TextAlignTrailing, Color: style.ColorMuted},
	{Title: "Size", Width: 105, Align: fyne.TextAlignTrailing, Color: style.ColorMuted},
	{Title: "Result", Width: 190, Color: theme.ColorNameForeground},
}}

const lockedLabel = "Needs its passphrase"

func openCheckDialog(env *shell.Env, w fyne.Window, reader computer.BackupReader, b listedBackup) {
	d := newReadDialog(env, w, "Check a backup", reader, b)
	d.start = func() { d.read("Reading the whole backup…", reader.CheckBackup, d.showCheck) }
	d.open()
}

// showCheck says "intact" of a backup that this dialog has just decrypted and read in full.
func (d *readDialog) showCheck(c computer.BackupContents) {
	verdict := widgets.Bold("")
	switch {
	case c.Complete() && !c.Sound():
		verdict.SetColored("The backup from "+format.DateTime(c.Made)+" is damaged, but nothing is lost yet.", theme.ColorNameError)
	case !c.Sound():
		verdict.SetColored("The backup from "+format.DateTime(c.Made)+" is damaged or incomplete.", theme.ColorNameError)
	case c.MissingPlaces != "":
		verdict.SetColored("The backup is intact, but the recovery file is outdated.", theme.ColorNameError)
	default:
		verdict.SetColored("The backup from "+format.DateTime(c.Made)+" is intact.", theme.ColorNameSuccess)
	}
	page := widgets.Page(verdict, sourceWarning(slices.Concat(c.Guests, c.Moved)))

	table := &tableRows{selected: -1}
	locked := 0
	for _, f := range c.Folders {
		table.rows = append(table.rows, checkRow(f))
		if !f.Covered && !f.Unlisted || f.MovedTo != "" {
			locked++
		}
	}
	if len(c.Folders) > 0 {
		const maxRows = 4.5 // half a row shows that the list scrolls
		list := widgets.NewRowList(checkColumns, style.DenseRowHeight, table)
		page.Add(tableCard(list, checkColumns, min(float32(len(c.Folders)), maxRows)))
	}
	page.Add(text(describeCoverage(c.Folders, locked, d.request.RecoveryFile != "")))

	problems := describeDamage(c)
	if c.MissingPlaces != "" {
		problems = append(problems, "The relay backs up to "+oneLine(c.MissingPlaces)+", which this recovery file does not name. "+
			"Update the file, and replace your other copies of it.")
	}
	page.Add(warningText(problems))

	update := widgets.NewButton("Update the file…", func() {
		d.Close()
		OpenRecoveryDialog(d.env, d.window)
	})
	update.Hidden = c.MissingPlaces == ""

	choose := widgets.NewButton("Choose recovery file…", d.chooseRecoveryFile)
	choose.Hidden = !slices.ContainsFunc(c.Folders, func(f computer.BackupFolder) bool { return !f.Covered })
	done := widgets.PrimaryButton("Done", d.Close)
	page.Add(widgets.HBoxGrow(style.SmallGap, 2, update, choose, widgets.ButtonRow(done)))
	d.Show(page, done)
}

func checkRow(f computer.BackupFolder) widgets.RowState {
	files := ""
	if f.Open {
		files = format.Number(f.Files)
	}

	result, color := "The recovery file opens it", theme.ColorNameForeground
	switch {
	case f.Problem != "":
		result, color = "Cannot be read", theme.ColorNameError
	case len(f.LostFiles) > 0:
		result, color = format.Plural(len(f.LostFiles), "file is", "files are")+" damaged", theme.ColorNameError
	case f.LostBlobs > 0 && f.Open:
		result, color = "Earlier versions are damaged", theme.ColorNameError
	case f.LostBlobs > 0:
		result, color = "Damaged", theme.ColorNameError
	case f.MovedTo != "":
		result, color = "Opens only up to its move", theme.ColorNameWarning
	case f.Unlisted:
		result, color = lockedLabel, style.ColorMuted
	case !f.Covered:
		result, color = lockedLabel, theme.ColorNameWarning
	}
	return widgets.RowState{
		Cells:  []string{oneLine(folderName(f)), files, labelledSize(f), result},
		Colors: []fyne.ThemeColorName{3: color},
	}
}

// folderName returns the name that Folders shows. Only the recovery file reveals the exact one.
// A later generation also has its stream's name, because the backup may hold the earlier one too.
func folderName(f computer.BackupFolder) string {
	switch {
	case f.Covered, f.Unlisted:
		return f.Name
	case foldername.Generation(f.Name) > 1:
		return foldername.Display(f.Name) + " (" + foldername.Readable(f.Name) + ")"
	}
	return foldername.Display(f.Name)
}

// labelledSize marks the size of a locked folder, which is not that of its current files.
func labelledSize(f computer.BackupFolder) string {
	if f.Open {
		return folderSize(f)
	}
	return folderSize(f) + " stored"
}

// describeCoverage says how many folders the recovery file opens. hasFile reports that one was chosen.
func describeCoverage(folders []computer.BackupFolder, locked int, hasFile bool) string {
	switch {
	case len(folders) == 0:
		return "It has no synced folders."
	case !hasFile:
		return "Choose your recovery file to see which folders it opens."
	case locked == 0 && slices.ContainsFunc(folders, func(f computer.BackupFolder) bool { return f.Unlisted }):
		return "The gray entries need a passphrase. They are folders of an earlier version of Hearth, or the data of other apps."
	case locked == 0:
		return "The recovery file opens every folder, without a passphrase."
	default:
		return "The recovery file does not open " + format.Plural(locked, "folder", "folders") +
			". Keep each passphrase, or use the recovery file under Folders on a computer that syncs the folder, and back up again."
	}
}

// describeDamage returns what to do after a check, and a paragraph for each problem.
func describeDamage(c computer.BackupContents) (paragraphs []string) {
	if c.Sound() {
		return nil
	}

	paragraphs = append(paragraphs, "Keep your other backups. "+damageAdvice(c))
	if c.DamagedFile {
		paragraphs = append(paragraphs, "The backup's file is damaged.")
	}
	if c.LostBlobs > 0 {
		paragraphs = append(paragraphs, format.Plural(c.LostBlobs, "stored file is", "stored files are")+" missing or damaged.")
	}
	if c.DamagedPacks > 0 {
		paragraphs = append(paragraphs, computer.DamagedPacksNote(c.DamagedPacks))
	}
	if len(c.Omitted) > 0 {
		paragraphs = append(paragraphs, omittedNote(c.Omitted))
	}
	for _, f := range c.Folders {
		name := quote(folderName(f))
		if f.Problem != "" {
			paragraphs = append(paragraphs, name+" cannot be read. "+wording.Sentence(oneLine(f.Problem)))
		}
		if len(f.LostFiles) > 0 {
			paragraphs = append(paragraphs, "Damaged in "+name+": "+nameList(f.LostFiles)+".")
		}
	}
	return paragraphs
}

func damageAdvice(c computer.BackupContents) string {
	switch {
	case c.Replacing:
		return computer.ReplacingAdvice
	case c.LostBlobs+c.DamagedPacks > 0:
		return "A new backup may reuse damaged copies. To replace them, run “hearth backup --reread” on the relay, with this folder or bucket."
	}
	return "Make a new one."
}

func omittedNote(streams []string) string { return computer.OmittedNote(nameList(streams)) }
