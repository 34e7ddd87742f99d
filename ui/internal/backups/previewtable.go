package backups

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"github.com/dustin/go-humanize"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

var changeColumns = []widgets.Column{
	{Title: "Folder or app", Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Title: "In backup", Width: 75, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "Entries now", Width: 85, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "After", Width: 70, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "Result", Width: 110, Color: theme.ColorNameForeground},
}

var restoredFolderColumns = &widgets.Columns{List: []widgets.Column{
	{Title: "Folder", Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Title: "Files", Width: 65, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "Size", Width: 70, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "Created by", Width: 130, Color: theme.ColorNameForeground},
	{Title: "Created", Width: 90, Color: theme.ColorNameForeground},
}}

// newChangeTable compares each stream with the current data.
func newChangeTable(p preview) fyne.CanvasObject {
	var rows []widgets.RowState
	for _, s := range p.Streams {
		size := ""
		if i := slices.IndexFunc(p.folders, func(f computer.BackupFolder) bool { return f.Stream == s.StreamRef }); i >= 0 {
			size = folderSize(p.folders[i])
		}

		row := widgets.RowState{Cells: []string{format.FullName(s.StreamRef), size, format.Number(s.Before), format.Number(s.After), s.Result}}
		switch {
		case p.Unreadable:
			row.Cells[2] = "unknown"
			row.Cells[4] = "restored"
		case s.Affected:
			row.Colors = []fyne.ThemeColorName{4: theme.ColorNameError}
		}
		rows = append(rows, row)
	}

	columns := slices.Clone(changeColumns)
	if len(p.folders) == 0 { // only folders have a size
		columns = slices.Delete(columns, 1, 2)
		for i, row := range rows {
			rows[i].Cells = slices.Delete(row.Cells, 1, 2)
			rows[i].Colors = row.Colors[min(1, len(row.Colors)):]
		}
	}
	return newPreviewTable(&widgets.Columns{List: columns}, rows)
}

// newFolderTable lists the folders of a backup.
func newFolderTable(folders []computer.BackupFolder) fyne.CanvasObject {
	var rows []widgets.RowState
	for _, f := range folders {
		cells := []string{oneLine(folderName(f)), "locked", folderSize(f), "unknown", format.Date(f.Created)}
		if f.Open {
			cells[1] = format.Number(f.Files)
			cells[3] = oneLine(f.Creator)
		}
		rows = append(rows, widgets.RowState{Cells: cells})
	}
	return newPreviewTable(restoredFolderColumns, rows)
}

// folderSize returns the size of the current files. For a locked folder, only that of all versions is known.
func folderSize(f computer.BackupFolder) string {
	if f.Open {
		return humanize.Bytes(uint64(f.Bytes))
	}
	return humanize.Bytes(uint64(f.Stored))
}

func newPreviewTable(columns *widgets.Columns, rows []widgets.RowState) fyne.CanvasObject {
	const maxRows = 4.5 // half a row shows that the list scrolls
	_, table := newRowTable(columns, &tableRows{rows: rows, selected: -1}, maxRows)
	return table
}

// newRowTable returns a list, and a card that shows up to maxRows of it below a header.
func newRowTable(columns *widgets.Columns, rows *tableRows, maxRows float32) (*widgets.RowList, fyne.CanvasObject) {
	const rowHeight = 31
	list := widgets.NewRowList(columns, rowHeight, rows)
	height := (rowHeight + 1) * (1 + min(float32(rows.Count()), maxRows))
	return list, widgets.NewContainer(widgets.FixedHeight(height), widgets.Card(list.WithHeader(widgets.NewHeader(columns))))
}
