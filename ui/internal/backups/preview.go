package backups

import (
	"context"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/escape"
	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

const foldersNote = "Files in synced folders do not change. To get earlier files back, use History under Folders."

// preview is what a restore would do.
type preview struct {
	computer.RestorePreview
	folders     []computer.BackupFolder // empty if unknown
	linkedRelay string                  // the quoted name of the linked relay, if any
	database    string                  // the target of a linked database, or ""

	hasRecoveryFile bool
}

// load verifies a backup and lists its folders. A restore does not depend on that list.
func (p *preview) load(ctx context.Context, r computer.Restorer, request computer.RestoreRequest, progress func(done, total uint64)) (err error) {
	p.RestorePreview, err = r.PreviewRestore(ctx, request, progress)
	p.database = r.LinkedDatabase()
	if err != nil {
		return err
	}

	defer r.CloseBackup()
	contents, err := r.ListBackup(ctx, p.Request, progress)
	if err == nil {
		p.folders = contents.Folders
	}
	return ctx.Err()
}

func (p preview) incomplete() bool { return len(p.LackingBlobs)+len(p.Lacking) > 0 || p.DamagedFile }

// content returns the page. offer follows the verdict, and may be nil.
func (p preview) content(offer fyne.CanvasObject) fyne.CanvasObject {
	color := theme.ColorNameWarning
	if p.incomplete() || !p.Unused() {
		color = theme.ColorNameError
	}
	warning := widgets.NewMessage(color)
	warning.SetOrHide(strings.TrimSpace(p.linkNote() + "\n" + consequences(p.RestoreSummary)))

	newer := widgets.NewMessage(theme.ColorNameWarning)
	newer.SetOrHide(p.newerNote())

	page := widgets.Page(text(p.verdict()), sourceWarning(p.SourceNotes), newer, databaseWarning(p.database))
	if offer != nil {
		page.Add(offer)
		page.Add(widgets.Bold("If you restore the incomplete backup anyway:"))
	}
	if !p.Unused() {
		page.Add(newChangeTable(p))
		page.Add(warning)
		page.Add(text("The relay's data, rules and devices return to that time. Its current data is kept, and appears under Backups."))
		page.Add(text(foldersNote))
		return page
	}

	if len(p.folders) > 0 {
		page.Add(newFolderTable(p.folders))
	} else {
		page.Add(newChangeTable(p))
	}
	page.Add(text("This computer has no relay data to replace. It becomes the relay, with the backup's data, history, rules and devices. " + p.joinNote()))
	note := computer.NotInBackups
	if p.hasRecoveryFile {
		note += " While backups use this recovery file, it also opens the folders that you add on this computer."
	}
	page.Add(widgets.SmallPrint(note))
	page.Add(warning)
	return page
}

// sourceWarning shows the reasons why a newer backup may exist. It is hidden if there are none.
func sourceWarning(notes []string) fyne.CanvasObject {
	warning := widgets.NewMessage(theme.ColorNameWarning)
	if len(notes) > 0 {
		warning.SetOrHide("This may not be the newest backup: " + wording.WithPeriod(oneLine(strings.Join(notes, "; "))))
	}
	return warning
}

// databaseWarning names the target of a linked database. It is hidden if there is none.
func databaseWarning(target string) fyne.CanvasObject {
	warning := widgets.NewMessage(theme.ColorNameWarning)
	if target != "" {
		warning.SetOrHide(oneLine(admin.LinkedDatabaseNote(target)))
	}
	return warning
}

// verdict says what the preview has just read and verified, and the result.
func (p preview) verdict() string {
	made := format.DateTime(p.Made)
	verdict := "The backup from " + made + " is intact."
	switch {
	case p.DamagedFile:
		verdict = "Stored files in the backup from " + made + " are damaged. A restore keeps what is left of them, and everything else."
	case len(p.LackingBlobs) > 0:
		verdict = "The backup from " + made + " is incomplete. If you copied it, copy its whole backup folder instead."
	case len(p.Lacking) > 0:
		verdict = "The backup from " + made + " is incomplete: it lacks " + nameList(p.Lacking) + "."
	case p.DamagedPacks > 0:
		verdict = "The backup from " + made + " is damaged, but its history is complete and verified."
	case p.UnreadBlobs:
		verdict = "The history in the backup from " + made + " is verified, and no file is missing. " +
			"The content of the files is not checked yet: the restore verifies it while it copies them."
	}

	if p.Unreadable {
		verdict += " The current data cannot be read for comparison."
	}
	return verdict
}

// newerNote describes the later backups in the same place, if any.
func (p preview) newerNote() string {
	if p.Newer.Count == 0 {
		return ""
	}

	note := "This place has " + format.Plural(p.Newer.Count, "newer backup", "newer backups") + ", up to " + format.DateTime(p.Newer.Newest) + "."
	if p.Newer.Damaged > 0 {
		note += " " + format.Plural(p.Newer.Damaged, "newer backup is", "newer backups are") + " damaged."
	}
	return note
}

// joinNote says how the files get from the restored relay into folders.
func (p preview) joinNote() string {
	var locked []string
	for _, f := range p.folders {
		if !f.Covered {
			locked = append(locked, folderName(f))
		}
	}

	switch {
	case len(p.folders) == 0:
		return ""
	case len(locked) == 0:
		return "You then choose where to put the folders that this computer lacks."
	}
	return "You then join the folders that this computer lacks. These need their passphrase, or a recovery file that covers them: " + nameList(locked) + "."
}

func (p preview) linkNote() string {
	if p.linkedRelay == "" {
		return ""
	}
	return "This computer disconnects from " + p.linkedRelay + ". Do not start that relay again: devices cannot tell two copies apart."
}

// consequences returns the consequences of a restore, one on each line, or "" if it has none.
func consequences(s computer.RestoreSummary) string {
	var lines []string
	for _, c := range s.Consequences(quoteNames) {
		lines = append(lines, strings.TrimSpace(escape.TerminalLine(c.Text)+" "+c.Window))
	}
	return strings.Join(lines, "\n")
}

// nameList quotes the first few names and counts the rest.
func nameList(names []string) string { return quoteNames(names, 4) }

// quoteNames quotes up to limit names, and counts the rest.
func quoteNames(names []string, limit int) string { return wording.ListFunc(names, limit, quote) }
