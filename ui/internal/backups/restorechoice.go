package backups

import (
	"cmp"
	"errors"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// offerBackups explains a failure, with a button for each backup that avoids it.
func (d *RestoreDialog) offerBackups(offer *computer.ChoiceError) {
	page := widgets.Page()
	action := widgets.PrimaryButton("Try again", d.check)
	if errors.Is(offer, computer.ErrWrongRecoveryFile) {
		page.Add(errorText(offer))
		page.Add(text("If you have lost that file, this is the newest backup that yours opens. It lacks the later changes."))
		action = widgets.PrimaryButton("Choose recovery file…", d.chooseRecoveryFile)
	} else {
		page.Add(text("The backups are of several databases, as after a loss or a restore. These are the newest of each. " +
			"Choose one to see what it holds. One with few entries may be of a relay that started empty."))
	}

	for _, c := range offer.Choices {
		page.Add(d.choiceRow(c))
	}
	d.showPage(d.request, page, action)
}

// alternative offers the best backup beside a damaged or incomplete backup.
func (d *RestoreDialog) alternative(c computer.BackupChoice) fyne.CanvasObject {
	return widgets.VBox(style.SmallGap, text("This is the best other backup. Its file is verified."), d.choiceRow(c))
}

func (d *RestoreDialog) choiceRow(c computer.BackupChoice) fyne.CanvasObject {
	name := widgets.Mono(format.ShortenMiddle(oneLine(cmp.Or(c.Request.Bucket.URL, c.Request.File)), format.MaxLineLen))
	name.Truncate, name.TruncateMiddle = true, true

	title := format.DateTime(c.Made) + ", " + format.Plural(c.Entries, "entry", "entries")
	if c.Flaw != "" {
		title += ", " + c.Flaw
	}

	use := widgets.NewButton("Use this backup", func() { d.useChoice(c) })
	return widgets.HBoxGrow(style.SmallGap, 0, widgets.VBox(2, widgets.Bold(title), name), use)
}

var dateColumns = &widgets.Columns{List: []widgets.Column{
	{Title: "Created", Width: 150, Color: theme.ColorNameForeground},
	{Title: "Note", Color: theme.ColorNameWarning},
	{Title: "Entries", Width: 110, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
}}

// askDate offers the backups in the place of the last preview.
func (d *RestoreDialog) askDate() {
	const maxRows = 9.5 // fit a window of 800×600
	choices := d.choices
	rows := new(tableRows)
	for _, c := range choices {
		entries := format.Number(c.Entries)
		if c.Flaw != "" && c.Entries == 0 {
			entries = ""
		}
		rows.rows = append(rows.rows, widgets.RowState{Cells: []string{format.DateTime(c.Made), c.Flaw, entries}})
	}

	list, table := newRowTable(dateColumns, rows, maxRows)
	list.OnActivate = func(i int) { d.useChoice(choices[i]) }
	use := widgets.PrimaryButton("Use this backup", func() { list.OnActivate(rows.selected) })
	d.dialog.Show(widgets.Page(
		text("Choose a backup to see what it holds. An earlier one lacks the later changes."),
		table, widgets.ButtonRow(widgets.NewButton("Cancel", d.dialog.Close), use),
	), list)
}

func (d *RestoreDialog) useChoice(c computer.BackupChoice) {
	d.request = d.pin(computer.RestorePreview{Request: c.Request})
	d.check()
}
