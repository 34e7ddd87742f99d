package folders

import (
	"context"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

var historyColumns = &widgets.Columns{
	List:       []widgets.Column{{Color: theme.ColorNameForeground, TruncateMiddle: true}},
	SecondLine: &widgets.Columns{List: []widgets.Column{{Color: style.ColorMuted}}},
}

// historyPage lists a folder's changes, or the files that match a search, beside the files or
// versions of the selected row. It implements [widgets.RowModel].
type historyPage struct {
	screen                *Screen
	folder                computer.Folder
	loader, versionLoader shell.Reloader

	shownRevision int
	history       *history // replaced when it is outdated
	shownQuery    historyQuery
	changes       []computer.FolderChange // the rows without a search
	files         []computer.FileVersion  // the rows of a search
	selected      int
	file          string // the path of the selected row of a search

	search   *widgets.Entry
	deleted  *widgets.Check
	rows     *widgets.RowList
	versions *versionList
	content  fyne.CanvasObject
}

// history caches what takes seconds to read in a large folder, newest first. Only the loader uses it.
type history struct {
	changes []computer.FolderChange
	files   []computer.FileVersion
}

type historyQuery struct {
	byFile, deletedOnly bool
	text                string // in lowercase
}

func (v *Screen) openHistory(f computer.Folder) {
	p := &historyPage{screen: v, folder: f, shownRevision: v.current(f).Revision, selected: -1}
	p.loader = shell.Reloader{RunAsync: v.env.RunAsync, Prepare: p.prepare, OnDone: p.showError}
	p.versionLoader = shell.Reloader{RunAsync: v.env.RunAsync, Prepare: p.prepareVersions, OnDone: p.showError}
	p.rows = widgets.NewRowList(historyColumns, style.TwoLineRowHeight, p)
	p.versions = newVersionList(p)

	p.search = newEntry(false, func() { v.window.Canvas().Focus(p.rows) })
	p.search.SetPlaceHolder("Find a file")
	p.search.OnChanged = widgets.GuardArg(func(string) { p.loader.Reload() })
	p.deleted = widgets.NewCheck("Deleted only", func(bool) { p.loader.Reload() })

	title := widgets.Bold("History of " + quotedName(f))
	title.Truncate = true
	back := widgets.NewIconButton("Folders", theme.NavigateBackIcon(), v.CloseHistory)
	header := widgets.HBoxGrow(12, 1, back, title, p.deleted, widgets.FixedWidth(180, p.search))
	panes := widgets.MasterDetail(0.65, widgets.Card(p.rows.Content()), p.versions.content)
	p.content = widgets.HeaderBody(header, widgets.NewContainer(widgets.TopMargin(style.Gap), panes))

	p.reload()
	v.history = p
	v.content.Hide() // rather than removed, so that it follows the theme
	v.slot.Add(p.content)
	v.window.Canvas().Focus(p.search)
}

// update reloads the page after a sync has changed the folder.
func (p *historyPage) update() {
	if revision := p.screen.current(p.folder).Revision; revision != p.shownRevision {
		p.shownRevision = revision
		p.reload()
	}
}

func (p *historyPage) reload() {
	p.history = new(history)
	p.loader.Reload()
}

func (p *historyPage) prepare() func(context.Context) (func(), error) {
	h := p.history
	q := historyQuery{deletedOnly: p.deleted.Checked, text: strings.ToLower(strings.TrimSpace(p.search.Text))}
	q.byFile = q.deletedOnly || q.text != ""
	if q.byFile != p.shownQuery.byFile {
		p.show(q, nil, nil)
		p.versions.showText("Loading…", "")
	}

	return func(context.Context) (_ func(), err error) {
		if !q.byFile {
			if h.changes == nil {
				h.changes, err = p.screen.env.Folders.Changes(p.folder.Dir)
				slices.Reverse(h.changes)
			}
			return func() { p.show(q, h.changes, nil) }, err
		}

		if h.files == nil {
			h.files, err = p.screen.env.Folders.Files(p.folder.Dir)
			slices.SortStableFunc(h.files, func(a, b computer.FileVersion) int { return b.Time.Compare(a.Time) })
		}
		found := slices.DeleteFunc(slices.Clone(h.files), func(v computer.FileVersion) bool {
			return q.deletedOnly && !v.Deleted || !strings.Contains(strings.ToLower(v.Path), q.text)
		})
		return func() { p.show(q, nil, found) }, err
	}
}

// show replaces the rows. It keeps the selection unless the query has changed.
func (p *historyPage) show(q historyQuery, changes []computer.FolderChange, files []computer.FileVersion) {
	selected := 0
	switch {
	case q != p.shownQuery || p.selected < 0:
		p.rows.ScrollToOffset(0)
	case q.byFile:
		selected = slices.IndexFunc(files, func(v computer.FileVersion) bool { return v.Path == p.file })
	default:
		selected = slices.IndexFunc(changes, func(c computer.FolderChange) bool { return c.Number == p.changes[p.selected].Number })
	}

	p.shownQuery = q
	p.changes = changes
	p.files = files
	p.SelectRow(min(max(selected, 0), p.Count()-1))
	p.rows.Refresh()
}

func (p *historyPage) showError(err error) {
	if err != nil {
		p.versions.showText("Cannot read the history", printable(format.Error(err)))
	}
}

func (p *historyPage) Count() int       { return len(p.changes) + len(p.files) }
func (p *historyPage) SelectedRow() int { return p.selected }

func (p *historyPage) Row(i int) widgets.RowState {
	if p.shownQuery.byFile {
		v := p.files[i]
		detail := p.screen.origin(v.Time, v.Computer)
		if v.Deleted {
			detail = "Deleted · " + detail
		}
		return widgets.RowState{Cells: []string{printable(v.Path), detail}}
	}

	c := p.changes[i]
	detail := describeEdits(c.Edits)
	if c.Restore {
		detail = "Restore: " + detail
	}
	return widgets.RowState{Cells: []string{p.screen.origin(c.Time, c.Computer), detail}}
}

func (p *historyPage) SelectRow(i int) {
	p.selected = i
	p.file = ""
	switch {
	case i < 0:
		p.versions.showText("Nothing found", "History lists what has been synced.")
	case p.shownQuery.byFile:
		p.file = p.files[i].Path
		p.versions.showText(printable(p.file), "Loading…")
		p.versionLoader.Reload()
	default:
		p.versions.showChange(p.changes[i], i)
	}
}

func (p *historyPage) prepareVersions() func(context.Context) (func(), error) {
	path := p.file
	return func(context.Context) (func(), error) {
		versions, err := p.screen.env.Folders.History(p.folder.Dir, path)
		slices.Reverse(versions)
		return func() {
			if path == p.file && path != "" {
				p.versions.showVersions(path, versions)
			}
		}, err
	}
}

// describeEdits returns a text such as "5 added, 1 deleted in Garden".
func describeEdits(e computer.Edits) string {
	text := e.Summary(format.Number)
	if e.Dir != "." && e.Dir != "" {
		text += " in " + printable(e.Dir)
	}
	return text
}
