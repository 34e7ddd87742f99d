// Package streamlog implements the log of a stream's entries or events, with its search, columns,
// groups, chart and the pane for one entry.
//
// The state holds the user's choices. A listing holds the entries or groups that they select, and a
// pass fills a listing and the chart in the background. Once its passes have ended, a visible view
// equals a fresh view with the same choices, or it says "paused".
package streamlog

import (
	"context"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/wake"
	"hearth/relay/admin"
	"hearth/relay/browse"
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

	env      *shell.Env
	onChange func()
	stream   admin.Stream
	kind     Kind       // never Folder
	plain    bool       // the stream is known to be unencrypted
	kindJob  *shell.Job // nil if the kind has yet to be read
	reader   *browse.Reader
	keys     *keyring

	state *state
	views viewStore

	listing    *listing     // nil unless a stream is open
	next       *nextListing // nil unless the period is moving; see movePeriod
	parked     parkedGroups // the groups that state.Back leads to; may be zero
	userPaused bool         // the user chose Pause
	motion     motion
	offScreen  bool
	submitted  string // the search for which Enter waits; see focusMatches

	filter     *filter
	goTo       *goToField
	chart      *chart
	groupBy    *fieldSelect
	columnMenu *columnMenu
	backButton *widgets.Button
	toolbar    *fyne.Container
	banner     *banner
	columns    *columnSizer
	list       *widgets.RowList
	menu       *contextMenu
	empty      *emptyResult
	pane       *pane
	footer     *footer

	heading, body         *fyne.Container // hold the header and the list
	divider, chartDivider *widgets.Divider
}

// New returns an empty view. It calls onChange when the result of Kind, Unlocked or HasView changes.
func New(env *shell.Env, onChange func()) *View {
	v := &View{env: env, onChange: onChange, keys: newKeyring(env), views: newViewStore(env), empty: newEmptyResult()}
	v.state = &state{now: env.Now, changed: v.update}
	v.motion.moved = wake.NoteForeground
	v.banner = newBanner(v.render)
	v.menu = &contextMenu{v: v}
	v.pane = newPane(env, v.openRelated, v.menu.openForField, v.closeEntry)
	v.footer = newFooter(v)

	v.filter = newFilter(env, v.state)
	v.filter.text.OnSubmitted = widgets.GuardArg(v.focusMatches)
	v.goTo = newGoToField(env, v.state, v.banner)
	v.groupBy = newFieldSelect(groupTitle(""), noGroups, "By ", v.state.chooseGroup)
	v.groupBy.modes = v.perChoices
	v.chart = newChart(v.state, v.openPoint, v.keepLines)
	v.chart.menu.modes = v.changeChoices
	v.columnMenu = newColumnMenu(v.state, v.banner.showError)
	v.backButton = widgets.NewButton("", v.goBack)
	v.toolbar = newToolbar(v)

	v.columns = newColumnSizer(env, v.state, &v.columnMenu.fields, v.onSort)
	v.list = widgets.NewRowList(&v.columns.Columns, rowHeight, (*logRows)(v))
	v.list.HideSeparators = true
	v.list.ManualSelect = true // an open entry pauses the log
	v.list.OnScrolled = widgets.Guard(v.onScrolled)
	v.list.OnClick = v.openGroup
	v.list.OnActivate = v.openGroup
	v.list.OnMenu = v.menu.open
	v.list.OnCopy = v.menu.copyRow
	v.body = container.NewStack(v.list.Content(), v.empty.content)

	v.divider = widgets.NewDivider(viewLayout{v}.moveDivider, env.SaveViews)
	v.chartDivider = widgets.NewDivider(viewLayout{v}.moveChartDivider, env.SaveViews)
	v.heading = widgets.VBox(0, widgets.NewContainer(widgets.FixedHeight(headerHeight), v.columns.header), widget.NewSeparator())
	v.Content = widgets.NewContainer(viewLayout{v}, v.toolbar, v.banner.content, v.chart.content, v.heading, v.body, v.pane.content, v.footer.content, v.divider, v.chartDivider)
	return v
}

// Open shows a stream from its head, with the view that it had before.
func (v *View) Open(s admin.Stream) {
	v.Close()
	v.stream = s
	v.reader = v.keys.reader(s)

	v.kind = Entries
	if s.Kind == admin.KindEvents {
		v.kind = Events
	}
	v.plain = v.kind == Events
	v.readKind()

	v.list.Height = rowHeight
	if s.Head > maxCompactRows {
		v.list.Height = style.DenseRowHeight
	}
	v.resetControls(s)

	v.state.set(v.views.get(shell.IDOf(s)))
	v.state.changed()
	v.columns.sampleTypes(v.listing)
}

// Close stops all work, and drops all content. The stream keeps its view, and stays unlocked.
func (v *View) Close() {
	if v.listing != nil {
		v.listing.stop()
	}
	v.listing = nil
	v.dropNext()
	v.reader = nil
	v.userPaused = false
	v.submitted = ""
	v.parked = parkedGroups{}
	v.kindJob.Cancel()
	v.kindJob = nil

	v.state.set(shell.StreamView{})
	v.resetControls(admin.Stream{})
}

// resetControls prepares the controls for a stream. It drops all names, which can be decrypted.
func (v *View) resetControls(s admin.Stream) {
	v.filter.reset(s)
	v.goTo.reset(s)
	v.columnMenu.reset(s)
	v.columns.reset(s)
	v.chart.reset()
	v.groupBy.reset()
	v.menu.close()
	v.pane.close()
}

// Advance passes on the latest state of the open stream. It also retries work that has failed.
func (v *View) Advance(s admin.Stream) {
	v.stream = s
	v.readKind()

	v.filter.facets.Head = s.Head
	v.listing.advance(s.Head)
	v.chart.advance(s.Head)
	if v.next != nil {
		v.next.advance(s.Head)
	}
	v.render()
}

// RefreshTimes updates relative times and a named period, and retries work that has failed.
func (v *View) RefreshTimes() {
	v.Advance(v.stream)
	v.pane.chain.refreshTimes()
}

// SetOffScreen says whether the user cannot see the view. Its passes then start no further step.
// They continue with the first Advance or RefreshTimes on the screen.
func (v *View) SetOffScreen(off bool) { v.offScreen = off }

// Kind returns what the open stream holds. It is Entries until the first entry has been read.
func (v *View) Kind() Kind {
	locked := v.kind == Encrypted && !v.Unlocked()
	if locked && v.keys.isFolder(v.stream) {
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
	folders := localFolders(v.env, v.stream)
	v.kindJob = v.env.StartJob(func(ctx context.Context) (func(), error) {
		first, err := reader.First(ctx)
		plain := first.IsPlaintext()
		encrypted := first.State == browse.StreamKey
		isFolder := encrypted && isSyncedByCommand(folders, id.Name)
		return func() {
			if isFolder {
				v.keys.markFolder(id)
			}
			if encrypted {
				v.kind = Encrypted
			}
			v.plain = plain
			v.keepView()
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
		v.columnMenu.Close()
		v.chart.menu.Close()
		v.chart.legend.menu.Close()
		v.groupBy.Close()
		v.menu.close()
	case c.Focused() == v.filter.text && v.filter.text.Text != "":
		v.filter.text.SetText("")
	case v.pane.position == 0 && v.state.backLabel() != "":
		v.goBack()
	default:
		v.closeEntry()
	}
}

func (v *View) focus(o fyne.Focusable) { widgets.WindowOf(v.Content).Canvas().Focus(o) }

// focusMatches moves the keyboard from a submitted search to its rows. While there are no rows, the
// keyboard stays in the search, and render tries again until the search ends or changes.
func (v *View) focusMatches(search string) {
	v.submitted = ""
	switch {
	case search != v.state.Search:
	case (*logRows)(v).Count() > 0:
		v.focus(v.list)
	case v.listing.search != nil && !v.listing.search.complete():
		v.submitted = search
	}
}

// onRows sizes the columns for loaded rows, and offers their fields in the menus.
func (v *View) onRows(rows []row) {
	v.columns.measure(v.listing, rows, v.list.GetScrollOffset() > 0)

	v.chart.menu.offer(rows, func(f fieldNames) []string { return f.numbers })
	v.groupBy.offer(rows, func(f fieldNames) []string { return f.groups })
	changed := v.columnMenu.fields.offer(rows, func(f fieldNames) []string { return f.columns })
	if changed {
		v.columnMenu.Update()
	}
	v.showFieldMenus(v.needsFieldMenus())
}

// needsFieldMenus reports whether Chart, Group by and Columns have something to offer or to undo.
func (v *View) needsFieldMenus() bool {
	s := v.state
	hasFields := v.kind == Events || len(v.columnMenu.fields) > 0
	hasColumns := len(s.Columns) > 0 || len(s.Hidden) > 0
	return hasFields || hasColumns || s.Chart != "" || s.hasGrouping()
}

// showFieldMenus shows or hides Chart, Group by and Columns. Only loaded rows hide them, so the
// toolbar does not jump between two streams that have fields.
func (v *View) showFieldMenus(shown bool) {
	v.chart.menu.Hidden = !shown
	v.groupBy.Hidden = !shown
	v.columnMenu.Hidden = !shown
}

// renderControls shows the state in the toolbar.
func (v *View) renderControls() {
	v.filter.render()
	v.chart.menu.set(v.state.Chart)
	v.groupBy.title = groupTitle(v.state.Per)
	v.groupBy.set(v.state.Group)
	v.columnMenu.Update()
	if v.needsFieldMenus() {
		v.showFieldMenus(true)
	}

	label := v.state.backLabel()
	v.backButton.Hidden = label == ""
	v.backButton.SetText(label)
}

// render shows the listing.
func (v *View) render() {
	v.openTarget()
	v.movePeriod()
	if !v.paused() {
		v.listing.follow()
	}
	if v.submitted != "" && widgets.WindowOf(v.Content).Canvas().Focused() == v.filter.text {
		v.focusMatches(v.submitted)
	}

	v.columns.fit(v.listing, v.Content.Size().Width)
	v.chart.setSpan(v.state.bounds, v.stream.WrittenAt, v.env.Now())
	v.chart.line.SetLoading(v.chart.pass != nil && !v.chart.pass.complete() && v.chart.pass.err == nil)
	v.chart.mark(v.pane.entry.Record)
	v.list.Refresh()
	v.empty.render(v)
	v.pane.describe(v.listing)
	if v.pane.search != "" && v.pane.search != v.listing.query.Search {
		v.pane.dropMatches()
	}
	v.filter.period.render(v.paused() || v.periodLags())
	v.banner.render(v)
	v.footer.render(v)
	widgets.Relayout(v.Content)
}
