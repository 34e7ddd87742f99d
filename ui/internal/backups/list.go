package backups

import (
	"reflect"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
	"github.com/dustin/go-humanize"

	"hearth/internal/base/wording"
	"hearth/internal/retention"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

var backupColumns = &widgets.Columns{List: []widgets.Column{
	{Title: "Time", Width: 120, Color: theme.ColorNameForeground},
	{Title: "Where", Width: 60, Color: theme.ColorNameForeground},
	{Title: "Size", Width: 60, Align: fyne.TextAlignTrailing, Color: style.ColorMuted},
	{Title: "Note", Color: style.ColorMuted},
}}

// listedBackup is a backup and its location.
type listedBackup struct {
	admin.Backup
	source   computer.RestoreRequest // without a recovery file
	warnings []string
	replaced bool // it is the data that a restore or repair has replaced, and has no size
}

func (b listedBackup) destination() string {
	switch {
	case b.replaced:
		return "Relay"
	case b.source.Bucket.URL != "":
		return offsiteName
	}
	return homeName
}

// listBackups returns the backups of both destinations and the replaced data, newest first.
func listBackups(home admin.Backups, offsite admin.Offsite, recipient string) (list []listedBackup) {
	add := func(state admin.Backups, source func(name string) computer.RestoreRequest) {
		for i, b := range slices.Concat(state.Kept, state.Uncounted, state.Others) {
			other := i >= len(state.Kept)+len(state.Uncounted)
			list = append(list, listedBackup{Backup: b, source: source(b.Name), warnings: backupWarnings(b, other, recipient)})
		}
	}
	add(home, func(name string) computer.RestoreRequest {
		return computer.RestoreRequest{File: relayPath(home.Folder, name)}
	})
	add(offsite.Backups, func(name string) computer.RestoreRequest {
		b := offsite.Bucket
		b.URL += "/" + name
		return computer.RestoreRequest{Bucket: b}
	})

	for _, data := range home.Replaced {
		list = append(list, listedBackup{
			Name: data.Folder, Made: data.Time, source: computer.RestoreRequest{File: data.Folder}, replaced: true,
			warnings: []string{"replaced by a restore or repair", "may have the only copy"},
		})
	}

	slices.SortStableFunc(list, func(a, b listedBackup) int { return b.Made.Compare(a.Made) })
	return list
}

// backupWarnings lists what sets a backup apart. other means that the relay's data does not continue it.
func backupWarnings(b admin.Backup, other bool, recipient string) (list []string) {
	if b.Unrecorded {
		return []string{"unrecorded: may be another relay's, and is never deleted"}
	}
	if b.Damaged {
		list = append(list, "damaged")
	}
	if other {
		list = append(list, "has data that this relay lacks")
	}
	if b.LostBlobs > 0 {
		list = append(list, "lacks some files")
	}
	if len(b.Lacking) > 0 {
		list = append(list, "omits corrupt data")
	}
	if note := keyNote(b, recipient); note != "" {
		list = append(list, note)
	}
	return list
}

// backupList lists backups, with buttons for the selected one. It implements widgets.RowModel.
type backupList struct {
	backups  []listedBackup
	selected int // -1 if there are no backups

	rows         *widgets.RowList
	name         *widgets.Label
	warnings     *widgets.Paragraph
	table, empty fyne.CanvasObject
	footer       *fyne.Container
	content      *widgets.Panel
}

func newBackupList(env *shell.Env, w fyne.Window) *backupList {
	l := &backupList{selected: -1, name: widgets.Caption(""), warnings: widgets.SmallPrint("")}
	l.name.Truncate, l.name.TruncateMiddle = true, true
	l.rows = widgets.NewRowList(backupColumns, style.DenseRowHeight, l)

	check := widgets.NewButton("Check", func() { openCheckDialog(env, w, env.Restorer, l.backups[l.selected]) })
	get := widgets.NewButton("Get files…", func() { openGetFilesDialog(env, w, env.Restorer, l.backups[l.selected]) })
	check.Hidden = env.Restorer == nil
	get.Hidden = env.Restorer == nil

	restore := widgets.NewButton("Restore…", func() {
		if source := l.backups[l.selected].source; source.File != "" {
			env.Restore(source.File)
		} else {
			env.RestoreBucket(source.Bucket)
		}
	})
	restore.Hidden = env.Restore == nil

	actions := widgets.HBoxGrow(style.SmallGap, 0, widgets.VBox(2, l.name, l.warnings), check, get, restore)
	l.footer = widgets.VBox(0, widget.NewSeparator(), widgets.Padded(actions, style.Gap, style.SmallGap))

	// The spacer keeps three rows visible below any number of notices.
	spacer := widgets.NewContainer(widgets.FixedHeight(4*style.DenseRowHeight), widgets.VBox(0))
	l.table = container.NewBorder(nil, l.footer, nil, nil, spacer, l.rows.WithHeader(widgets.NewHeader(backupColumns)))
	l.table.Hide()
	setUp := widgets.NewButton(setUpLabel, func() { env.Navigate(shell.Link{To: shell.SetUpBackups}) })
	l.empty = widgets.EmptyState(theme.HistoryIcon(), "No backups yet", "Backups at home and off-site appear here.", setUp)
	l.empty.Hide() // until the backups have loaded
	l.content = widgets.Card(container.NewStack(l.empty, l.table))
	return l
}

// show replaces the rows. The selection stays at the top, or else with its backup.
func (l *backupList) show(backups []listedBackup) {
	if len(backups) > 0 && reflect.DeepEqual(backups, l.backups) {
		return
	}

	selected := 0
	if l.selected > 0 {
		source := l.backups[l.selected].source
		selected = max(0, slices.IndexFunc(backups, func(b listedBackup) bool { return b.source == source }))
	}
	l.backups = backups

	if len(backups) == 0 {
		l.selected = -1
		l.table.Hide()
		l.empty.Show()
		return
	}
	l.empty.Hide()
	l.table.Show()
	l.SelectRow(selected)
	l.rows.Refresh()
}

func (l *backupList) Count() int       { return len(l.backups) }
func (l *backupList) SelectedRow() int { return l.selected }

// SelectRow shows the warnings in full, because a row may cut them off.
func (l *backupList) SelectRow(i int) {
	l.selected = i
	l.name.Set(l.backups[i].Name)
	l.warnings.SetOrHide(wording.Sentence(strings.Join(l.backups[i].warnings, "; ")))
	l.table.Refresh()
}

func (l *backupList) Row(i int) widgets.RowState {
	b := l.backups[i]
	size := b.Bytes
	if b.Incremental {
		size += b.BlobBytes + b.PackBytes
	}

	note := encryptionLabel(b.Backup)
	if reason := retention.Reason(b.Reason); reason == retention.Weekly || reason == retention.Monthly {
		note += " · kept longer (" + b.Reason + ")"
	}

	row := widgets.RowState{Cells: []string{format.DateTime(b.Made), b.destination(), humanize.Bytes(size), note}}
	if b.replaced {
		row.Cells[2] = ""
	}
	if len(b.warnings) > 0 {
		row.Cells[3] = strings.Join(b.warnings, " · ")
		row.Colors = []fyne.ThemeColorName{3: theme.ColorNameWarning}
	}
	return row
}
