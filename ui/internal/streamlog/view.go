// Package streamlog implements the log of a stream's entries or events, with its search, columns,
// groups, chart and the pane for one entry.
package streamlog

import (
	"context"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/browse"
	"hearth/relay/console"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Kind says in one word what a stream holds.
type Kind string

// Kinds of streams.
const (
	Entries   Kind = "entries"
	Events    Kind = "events"
	Encrypted Kind = "encrypted"
	Folder    Kind = "folder"
)

// View shows the log of one stream at a time, newest entry first.
type View struct {
	Content *fyne.Container

	env       *shell.Env
	onChange  func()
	stream    console.Stream
	kind      Kind       // never Folder
	kindJob   *shell.Job // nil if the kind has yet to be read
	reader    *browse.Reader
	listing   *listing // nil unless a stream is open
	held      bool     // the user chose Pause
	motion    motion
	offScreen bool

	order   shell.GroupOrder
	back    shell.Grouping // zero unless the user came from groups
	parked  parkedGroups   // those that back leads to; may be zero
	hasView bool
	lifted  bool // see liftFilter
	unsaved map[shell.StreamID]unsavedView

	sample     rowSample
	sampleJob  *shell.Job
	labels     labelCache // of the types, or of the groups
	timeLayout string
	crowdedOut int // the number of fields that have no room

	unlocked     map[shell.StreamID]*browse.Reader
	folders      map[shell.StreamID]bool // the known folders that this window does not sync
	unlockDialog *widgets.PagedDialog    // may be nil

	menuJob *shell.Job    // loads the entry for its context menu, or to copy it
	menu    *widget.PopUp // the context menu; may be nil

	goToJob *shell.Job
	target  uint64 // the position to open once the search reaches it; 0 for none
	note    string // about the last "Go to" or choice from the context menu

	filter     *filter
	goToField  *widgets.Entry
	chart      *chart
	groupBy    *fieldSelect
	columnMenu *columnMenu
	backButton *widgets.Button
	toolbar    *fyne.Container
	message    *widgets.Paragraph
	banner     *fyne.Container
	columns    widgets.Columns
	header     *widgets.SortHeader
	list       *widgets.RowList
	empty      *emptyResult
	pane       *pane
	footer     *footer

	heading, body *fyne.Container // hold the header and the list
	divider       *widgets.Divider
}

// New returns an empty view. It calls onChange when the result of Kind, Unlocked or HasView changes.
func New(env *shell.Env, onChange func()) *View {
	v := &View{
		env:       env,
		onChange:  onChange,
		unsaved:   map[shell.StreamID]unsavedView{},
		unlocked:  map[shell.StreamID]*browse.Reader{},
		folders:   map[shell.StreamID]bool{},
		goToField: widgets.NewEntry(),
		message:   widgets.NewParagraph("", theme.ColorNameError),
		empty:     newEmptyResult(),
	}
	v.pane = newPane(env, v.openRelated, v.closeEntry)
	v.footer = newFooter(v)

	v.filter = newFilter(env, v.restart)
	v.groupBy = newFieldSelect("Group by", noGroups, "By ", v.regroup)
	v.chart = newChart(v.onChartField, v.openPoint, v.filter.period.choose, v.groupBy.choose)
	v.filter.text.OnSubmitted = widgets.GuardArg(func(string) { v.focus(v.list) })
	v.goToField.OnSubmitted = widgets.GuardArg(v.goTo)
	v.columnMenu = &columnMenu{checkMenu: newCheckMenu(v.columnItems, func() {})}
	v.columnMenu.Selected = "Columns"
	v.backButton = widgets.NewButton("", v.goBack)
	v.toolbar = newToolbar(v)
	v.banner = widgets.Padded(v.message, style.Gap, 6)

	v.columns.List = make([]widgets.Column, columnCount)
	v.header = widgets.NewSortHeader(&v.columns, v.onSort)
	v.fitColumns(0)
	v.list = widgets.NewRowList(&v.columns, rowHeight, (*logRows)(v))
	v.list.HideSeparators = true
	v.list.OnScrolled = widgets.Guard(v.onScrolled)
	v.list.OnClick = v.openGroup
	v.list.OnActivate = v.openGroup
	v.list.OnMenu = v.openMenu
	v.list.OnCopy = v.copyRow
	v.body = container.NewStack(v.list.Content(), v.empty.content)

	v.divider = widgets.NewDivider(v.moveDivider, env.SaveViews)
	v.heading = widgets.VBox(0, v.header, widget.NewSeparator())
	v.Content = widgets.NewContainer(viewLayout{v}, v.toolbar, v.banner, v.chart.content, v.heading, v.body, v.pane.content, v.footer.content, v.divider)
	return v
}

// Open shows a stream from its head, with the view that it had before.
func (v *View) Open(s console.Stream) {
	v.Close()
	v.stream = s
	v.reader = v.unlocked[shell.IDOf(s)]
	if v.reader == nil {
		v.reader = browse.NewReader(v.env.Console, s)
	}

	v.kind = Entries
	if s.Kind == console.KindEvents {
		v.kind = Events
	}
	v.readKind()

	v.list.Height = rowHeight
	if s.Head > maxCompactRows {
		v.list.Height = style.DenseRowHeight
	}
	v.filter.reset(s)
	v.setView(v.keptView())
	v.sampleTypes()
}

// Close stops all work, and drops all content. The stream keeps its view, and stays unlocked.
func (v *View) Close() {
	if v.listing != nil {
		v.listing.stop()
	}
	v.listing = nil
	v.reader = nil
	v.held = false
	v.order = shell.GroupOrder{}
	v.back = shell.Grouping{}
	v.parked = parkedGroups{}
	v.sample = rowSample{fields: map[string]fieldSample{}}
	v.sampleJob.Cancel()
	v.labels = labelCache{}
	v.kindJob.Cancel()
	v.kindJob = nil

	v.cancelGoTo()
	v.goToField.SetText("")
	v.filter.reset(console.Stream{})
	v.chart.reset()
	v.groupBy.reset()
	v.columnMenu.reset()
	v.closeMenu()
	v.pane.close()
	v.fitColumns(v.Content.Size().Width) // a title can be a decrypted name
}

// Advance passes on the latest state of the open stream. It also retries work that has failed.
func (v *View) Advance(s console.Stream) {
	v.stream = s
	v.readKind()

	v.filter.facets.head = s.Head
	v.listing.advance(s.Head)
	v.chart.advance(s.Head)
	v.render()
}

// RefreshTimes updates relative times, and retries work that has failed.
func (v *View) RefreshTimes() {
	v.Advance(v.stream)
	v.pane.chain.refreshTimes()
}

// SetOffScreen says whether the user cannot see the view. Its scans then start no further step.
// They continue with the first Advance or RefreshTimes on the screen.
func (v *View) SetOffScreen(off bool) { v.offScreen = off }

// Kind returns what the open stream holds. It is Entries until the first entry has been read.
func (v *View) Kind() Kind {
	locked := v.kind == Encrypted && !v.Unlocked()
	if locked && (v.folders[shell.IDOf(v.stream)] || v.isSyncedHere()) {
		return Folder
	}
	return v.kind
}

func (v *View) readKind() {
	if v.kind == Events || v.kindJob != nil {
		return
	}

	reader := v.reader
	id := shell.IDOf(v.stream)
	folders := v.localFolders()
	v.kindJob = v.env.StartJob(func(ctx context.Context) (func(), error) {
		encrypted, err := reader.Encrypted(ctx)
		isFolder := encrypted && isSyncedByCommand(folders, id.Name)
		return func() {
			if isFolder {
				v.folders[id] = true
			}
			if encrypted {
				v.kind = Encrypted
				v.keepView() // so that LockAll drops it
			}
			v.render()
			v.onChange()
		}, err
	}, func(error) { v.kindJob = nil }) // loading the rows reports the error
}

// SearchField returns the field for the terms of a search.
func (v *View) SearchField() fyne.Focusable { return v.filter.text }

// Escape closes the open menu, or else clears the focused search, or else closes the open entry, or
// else leads back to the groups.
func (v *View) Escape() {
	c := widgets.WindowOf(v.Content).Canvas()
	switch {
	case v.listing == nil:
	case c.Overlays().Top() != nil:
		v.filter.closeMenus()
		v.columnMenu.closeMenu()
	case c.Focused() == v.filter.text && v.filter.text.Text != "":
		v.filter.text.SetText("")
	case v.pane.position == 0 && v.canGoBack():
		v.goBack()
	default:
		v.closeEntry()
	}
}

func (v *View) focus(o fyne.Focusable) { widgets.WindowOf(v.Content).Canvas().Focus(o) }

// restart lists and charts the entries that match the filter. Without a filter, the open entry stays in view.
func (v *View) restart() {
	v.rescan()
	v.keepView()
	v.render()

	if i := v.listing.index(v.pane.position); i >= 0 {
		v.list.Center(i)
	}
}

// rescan replaces the listing and the chart's lines, and starts one scan for both.
func (v *View) rescan() {
	if v.listing != nil {
		v.listing.stop()
	}
	v.cancelGoTo()

	query := v.filter.query()
	query.Preview = true
	l := &listing{
		env: v.env, reader: v.reader, query: query, fields: v.fieldColumns(), onRows: v.onRows, onChange: v.render,
		head: v.stream.Head, top: v.stream.Head, rows: map[uint64]row{},
	}
	if field := v.groupBy.field; field != "" {
		l.groups = newGroupTable(field, l.fields, query, v.onRows)
	}
	v.listing = l
	v.applyOrder()

	s := v.newScan()
	if l.groups != nil {
		v.unpark(s)
	}
	if l.needsSearch() {
		s.listing = l
		l.search = s
	}
	v.startScan(s)

	v.banner.Hidden = true
	v.list.ScrollToTop()
}

// onRows sizes the columns for loaded rows, and offers their fields in the menus. Rows that
// scrolling loads widen a column only for a value, and not for a name.
func (v *View) onRows(rows []row) {
	v.sample.addValues(v.listing.fields, rows)
	atStart := v.list.GetScrollOffset() == 0 || v.sample.types.width == 0
	if atStart && v.listing.groups == nil {
		v.sample.addNames(v.env, rows)
	}

	v.chart.menu.offer(rows, func(f fieldNames) []string { return f.numbers })
	v.groupBy.offer(rows, func(f fieldNames) []string { return f.groups })
	changed := v.columnMenu.fields.offer(rows, func(f fieldNames) []string { return f.columns })
	if changed {
		v.columnMenu.update()
	}
}

// onChartField draws the chosen field, and gives it a column. Groups share the chart's scan, and
// start again with it. A log keeps its rows.
func (v *View) onChartField() {
	v.columnMenu.setShown(chartKey, true)
	if v.listing.groups != nil && v.chart.menu.field != "" {
		v.rescan()
	} else {
		v.startScan(v.newScan())
	}
	v.applyColumns()
}

// startScan moves the chart, if it is on, to a new scan. It starts that scan if it feeds anything.
func (v *View) startScan(s *scan) {
	v.chart.stop()
	if v.chart.menu.field != "" {
		v.chart.attach(s, v.groupBy.field)
	}
	if s.listing != nil || s.chart != nil {
		s.step()
	}
}

// paused reports whether the rows stay in place when entries arrive.
func (v *View) paused() bool {
	return v.held || v.pane.position != 0 || v.list.GetScrollOffset() > 0
}

// togglePause holds the rows in place, or returns to the head.
func (v *View) togglePause() {
	v.held = !v.paused()
	if !v.held {
		v.cancelGoTo()
		v.goToField.SetText("")
		v.list.ScrollToTop()
	}
	v.closeEntry()
}

func (v *View) onScrolled() {
	v.motion.scrolledTo(v.list.GetScrollOffset())
	if v.listing == nil || v.paused() == v.footer.paused {
		return
	}

	// Fyne also scrolls while it lays out the list, so this must not redraw the list itself.
	v.footer.render(v)
	if !v.paused() && v.listing.pending() > 0 {
		v.env.Reload()
	}
}

// openEntry selects a position. Once the pane has taken its room, scroll brings the row into view.
func (v *View) openEntry(position uint64, scroll func(row int)) {
	v.pane.open(v.reader, v.stream, position, func() {
		v.chart.line.Mark(v.pane.entry.Position, v.pane.entry.Time)
		v.render()
		if i := (*logRows)(v).SelectedRow(); i >= 0 {
			scroll(i)
		}
	})
}

// openPoint opens the entry of a point in the chart. Groups stay, so that the chart keeps its lines.
func (v *View) openPoint(position uint64) {
	if v.listing.groups == nil {
		v.goToPosition(position)
		return
	}
	v.openEntry(position, v.list.ScrollTo)
}

// openRelated opens a cause or effect, also if the search does not list it.
func (v *View) openRelated(e console.Event) {
	v.listing.include(e.Position)
	v.openEntry(e.Position, v.list.ScrollTo)
}

func (v *View) closeEntry() {
	v.note = ""
	v.pane.close()
	v.chart.line.Mark(v.pane.entry.Position, v.pane.entry.Time)
	v.render()
}

// render brings all widgets up to date.
func (v *View) render() {
	v.renderBackButton()
	v.openTarget()
	if !v.paused() {
		v.listing.follow()
	}

	v.fitColumns(v.Content.Size().Width)
	v.list.Refresh()
	v.empty.render(v)
	v.pane.describe(v.listing)
	v.renderBanner()
	v.footer.render(v)
	widgets.Relayout(v.Content)
}
