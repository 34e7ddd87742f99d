package backups

import (
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

const foldersNote = "Files in synced folders do not change. To get earlier files back, use History under Folders."

var changeColumns = &widgets.Columns{List: []widgets.Column{
	{Title: "Folder or app", Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Title: "Entries now", Width: 85, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "After", Width: 85, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "Result", Width: 110, Color: theme.ColorNameForeground},
}}

// newPreview shows what a restore would do.
func newPreview(p console.RestorePreview) fyne.CanvasObject {
	const rowHeight, maxRows = 31, 4.5 // half a row shows that the list scrolls
	list := widgets.NewRowList(changeColumns, rowHeight, &changeRows{preview: p, selected: -1})
	height := (rowHeight + 1) * (1 + min(float32(len(p.Streams)), maxRows))
	warning := widgets.NewMessage(theme.ColorNameError)
	warning.SetOrHide(consequences(p.RestoreSummary))
	intro := "The backup from " + format.DateTime(p.Made) + " is intact."
	if len(p.LackingBlobs) > 0 {
		intro = "The backup from " + format.DateTime(p.Made) + " is incomplete. If you copied it, also copy the folder backup-blobs beside it."
	}
	if p.DamagedFile {
		intro = "Stored files in the backup from " + format.DateTime(p.Made) + " are damaged. A restore keeps what is left of them, " +
			"and everything else. Check the settings, devices and rules afterwards."
	}
	if p.Unreadable {
		intro += " The current data cannot be read for comparison."
	}
	return widgets.Page(
		text(intro),
		widgets.NewContainer(widgets.FixedHeight(height), widgets.Card(list.WithHeader(widgets.NewHeader(changeColumns)))),
		warning,
		text("The relay's data, rules and devices return to that time. Settings and secrets are restored only if this computer has no saved settings. Any current data is kept in a before-restore folder inside the data folder."),
		text(foldersNote),
	)
}

// changeRows implements widgets.RowModel.
type changeRows struct {
	preview  console.RestorePreview
	selected int
}

func (r *changeRows) Count() int       { return len(r.preview.Streams) }
func (r *changeRows) SelectedRow() int { return r.selected }
func (r *changeRows) SelectRow(i int)  { r.selected = i }

func (r *changeRows) Row(i int) widgets.RowState {
	s := r.preview.Streams[i]
	row := widgets.RowState{Cells: []string{format.FullName(s.StreamRef), format.Number(s.Before), format.Number(s.After), s.Result}}
	switch {
	case r.preview.Unreadable:
		row.Cells[1], row.Cells[3] = "unknown", "restored"
	case s.Affected:
		row.Colors = []fyne.ThemeColorName{3: theme.ColorNameError}
	}
	return row
}

// consequences describes what a restore means for devices, in words that hold before and
// after it. It returns "" if they are unaffected.
func consequences(s console.RestoreSummary) string {
	var parts []string
	if s.Affected > 0 {
		parts = append(parts, "The backup lacks later changes of "+format.Plural(s.Affected, "folder or app", "folders or apps")+". Folders recover by themselves; apps may have to sync again.")
	}
	switch {
	case s.PairAgain:
		parts = append(parts, "All devices must pair again, because only encrypted backups keep the relay's identity.")
	case len(s.LostKeys) > 0:
		parts = append(parts, "These devices must pair again: "+nameList(s.LostKeys)+".")
	}
	if len(s.ActivatedKeys) > 0 {
		parts = append(parts, "The backup gives access to "+nameList(s.ActivatedKeys)+". If you revoked a device since, revoke it again.")
	}
	if len(s.LostHooks) > 0 {
		parts = append(parts, "These hooks are not in the backup and must be added again: "+nameList(s.LostHooks)+".")
	}
	if len(s.ActivatedHooks) > 0 {
		parts = append(parts, "The backup activates these hooks: "+nameList(s.ActivatedHooks)+". If you deleted one since, delete it again.")
	}
	if len(s.Lacking) > 0 {
		parts = append(parts, "The backup omits data that was corrupt: "+nameList(s.Lacking)+".")
	}
	if len(s.LackingBlobs) > 0 {
		parts = append(parts, "The backup lacks files of these folders: "+nameList(s.LackingBlobs)+". Computers that have the files upload them again.")
	}
	return strings.Join(parts, " ")
}

// nameList quotes the first few names and counts the rest.
func nameList(names []string) string {
	var quoted []string
	for _, name := range names[:min(len(names), 4)] {
		quoted = append(quoted, "“"+format.ShortenMiddle(name, format.MaxTitleLen)+"”")
	}
	list := strings.Join(quoted, ", ")
	if more := len(names) - len(quoted); more > 0 {
		list += " and " + format.Number(more) + " more"
	}
	return list
}
