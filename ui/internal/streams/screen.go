// Package streams implements the Streams screen: the stream list and the selected stream.
package streams

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"github.com/dustin/go-humanize"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// detailShare is the width of the selected stream beside the list.
	detailShare = 0.74

	// maxStreams keeps reloads fast. The screen indicates when the list is truncated.
	maxStreams = 100_000
)

// Screen lists all streams and shows the selected one in detail.
type Screen struct {
	env           *shell.Env
	All           []admin.Stream  // sorted by space and name
	shown         []*admin.Stream // filtered and sorted
	more          bool            // the list is truncated
	loaded        bool
	selected      admin.StreamRef // zero for none
	index         int             // of the selection in shown, or -1
	scrollPending bool            // scroll to the selection once it is listed
	suspended     bool            // the log stays closed until the next LoadHeads
	position      uint64          // where the selection then opens; 0 for its head

	refused []admin.Fetch // their streams get a mark

	lastTestEvent testEvent

	erased []admin.ErasedStream

	activity              *activityPage
	onActivity            atomic.Bool // the Activity tab is selected
	listTab, activityTab  *widgets.Tab
	content, activityView *fyne.Container

	listPane   *fyne.Container
	columns    widgets.Columns
	showHidden *widgets.Check
	filter     *widgets.Entry
	summary    *widgets.Label
	header     *widgets.SortHeader
	list       *widgets.RowList
	detail     *detail
	body       *fyne.Container
	listCard   *widgets.Panel
	listView   *fyne.Container
	emptyView  fyne.CanvasObject
	urlLabel   *widgets.Label
}

// streamColumns gives the name its room first. A narrow list adds only the head, or the column
// that it is sorted by.
var streamColumns = widgets.Columns{MinFlexWidth: 152, List: []widgets.Column{
	{Title: "Name", TruncateMiddle: true, Spill: true, Marked: true, Color: theme.ColorNameForeground},
	{Title: "Head", Width: 64, Align: fyne.TextAlignTrailing, Color: style.ColorMuted, HidePriority: 1},
	{Title: "Epoch", Width: 48, Align: fyne.TextAlignTrailing, Color: style.ColorMuted, HidePriority: 5},
	{Title: "Size", Width: 56, Align: fyne.TextAlignTrailing, Color: style.ColorMuted, HidePriority: 3},
	{Title: "Last write", Width: 78, Color: style.ColorMuted, HidePriority: 2},
	{Title: "Activity", Width: 72, Chart: true, Color: style.ColorMuted, HidePriority: 4},
}}

// New returns the Streams screen.
func New(env *shell.Env) *Screen {
	v := &Screen{env: env, index: -1, filter: widgets.NewEntry(), summary: widgets.NewLabel("", style.ColorMuted)}
	v.lastTestEvent.eventType = "test"
	v.detail = newDetail(v)
	v.filter.SetPlaceHolder("Filter streams")
	v.filter.Ring.Border = style.ColorOutline // as in the log's toolbar beside it
	v.filter.OnChanged = widgets.GuardArg(func(string) { v.applyFilter() })
	v.columns = columnsSortedBy(byName)
	v.list = widgets.NewRowList(&v.columns, style.DenseRowHeight, (*streamRows)(v))
	v.list.HideSeparators = true
	v.list.OnMenu = v.openMenu
	v.header = widgets.NewSortHeader(&v.columns, v.onSort)
	v.showHidden = widgets.NewCheck("", func(bool) { v.applyFilter() })
	v.summary.Truncate = true

	// All views share the tabs, which thus keep their place and the focus. Only one view is visible.
	v.listTab = widgets.NewTab("List", func() { v.showActivity(false) })
	v.activityTab = widgets.NewTab("Activity", func() { v.showActivity(true) })
	tabs := func(border float32) fyne.CanvasObject {
		return widgets.Padded(widgets.HBox(4, v.listTab.Clickable, v.activityTab.Clickable), style.SmallGap+border, 10+border)
	}

	more := widgets.NewMenuButton(v.listActions)
	filterRow := widgets.HBoxGrow(style.SmallGap, 0, v.filter, more)
	controls := widgets.Padded(widgets.VBox(4, filterRow, v.showHidden, v.summary), style.SmallGap, 0)
	v.listPane = widgets.HeaderBody(widgets.VBox(0, tabs(0), controls), v.list.WithHeader(v.header))
	v.listCard = widgets.Card(v.listPane)
	share := cmp.Or(env.State.Views.LogShare, detailShare)
	v.listView = widgets.KeptMasterDetail(share, v.keepShare, v.listCard, widgets.Card(v.detail.content))

	v.urlLabel = widgets.Mono("")
	v.emptyView = widgets.HeaderBody(widgets.HBoxGrow(0, 0, tabs(1), widgets.NewMoreButton(v.emptyActions)), v.newEmptyPage())
	v.body = container.NewStack(widgets.VBox(0, tabs(1), widgets.NewLabel("Loading streams…", style.ColorMuted)))
	v.activity = newActivityPage(env)
	v.activityView = widgets.HeaderBody(tabs(1), v.activity.content)
	v.content = container.NewStack(v.body, v.activityView)
	v.renderTabs()
	return v
}

// showActivity selects the Activity tab or the list.
func (v *Screen) showActivity(on bool) {
	if v.onActivity.Load() == on {
		return
	}

	v.onActivity.Store(on)
	v.renderTabs()
	v.env.Reload()
}

func (v *Screen) renderTabs() {
	on := v.onActivity.Load()
	v.listTab.SetSelected(!on)
	v.activityTab.SetSelected(on)
	v.body.Hidden, v.activityView.Hidden = on, !on
	v.content.Refresh()
}

// listActions returns the menu of the list.
func (v *Screen) listActions() []*fyne.MenuItem {
	items := []*fyne.MenuItem{
		widgets.NewMenuItem("Send test event…", v.sendTestEvent),
		widgets.NewMenuItem("Import…", v.importStreams),
	}
	return append(items, v.releaseActions()...)
}

// openMenu selects the stream in row i, and shows its actions.
func (v *Screen) openMenu(i int, at fyne.Position) {
	(*streamRows)(v).SelectRow(i)
	v.list.Refresh()
	widgets.ShowMenuAt(v.list, at, v.detail.actions(v)...)
}

func (v *Screen) onSort(order widgets.SortOrder) {
	v.columns = columnsSortedBy(order.Column)
	v.header.Refresh()
	v.applyFilter()
}

// Title implements shell.Screen.
func (v *Screen) Title() string { return "Streams" }

// Content implements shell.Screen.
func (v *Screen) Content() fyne.CanvasObject { return v.content }

// FilterField shows and returns the field that the filter shortcut focuses: the search of the
// open stream, and from there the filter of the list.
func (v *Screen) FilterField() fyne.Focusable {
	v.showActivity(false)
	search := v.detail.log.SearchField()
	if !v.detail.shown || widgets.WindowOf(v.content).Canvas().Focused() == search {
		v.foldList(false)
		return v.filter
	}

	v.detail.showLog()
	return search
}

// FocusGoTo gives the keyboard to the "Go to" field of the open stream.
func (v *Screen) FocusGoTo() {
	v.showActivity(false)
	if v.detail.shown {
		v.detail.showLog()
		v.detail.log.FocusGoTo()
	}
}

// NeedsPolling implements shell.Screen. Reads send no change signal.
func (v *Screen) NeedsPolling() bool { return v.onActivity.Load() }

// Load implements shell.Screen.
func (v *Screen) Load(ctx context.Context) (func(), error) {
	if v.onActivity.Load() {
		return v.activity.load(ctx)
	}

	erased, _ := v.env.Owner.ErasedStreams(ctx) // the list of streams does not need it
	return func() {
		v.erased = erased
		v.detail.refreshTimes() // also names the writers, whose keys may have arrived after the log
	}, nil
}

// LoadHeads implements shell.HeadLoader.
func (v *Screen) LoadHeads(ctx context.Context) (func(), error) {
	if v.onActivity.Load() {
		return func() {}, nil
	}

	show, err := v.LoadList(ctx)
	return func() {
		show()
		v.resume()
		v.selectFirst()
	}, err
}

// LoadList is like LoadHeads, but reads the list whichever tab is selected, and selects no stream.
func (v *Screen) LoadList(ctx context.Context) (func(), error) {
	var all []admin.Stream
	for s, err := range admin.AllStreams(ctx, v.env.Owner) {
		if err != nil {
			return nil, fmt.Errorf("cannot list streams: %w", err)
		}
		if len(all) == maxStreams {
			return func() { v.show(all, true) }, nil
		}
		all = append(all, s)
	}
	return func() { v.show(all, false) }, nil
}

func (v *Screen) show(all []admin.Stream, more bool) {
	if v.loaded && v.more == more && slices.Equal(v.All, all) {
		if v.detail.shown {
			v.detail.show(v.detail.stream) // retries a failed load
		}
		return
	}
	v.All, v.more, v.loaded = all, more, true
	if !more {
		v.detail.log.DropViews(all)
	}
	v.applyFilter()
}

func (v *Screen) hasUserStreams() bool {
	return slices.ContainsFunc(v.All, func(s admin.Stream) bool { return s.Name != admin.RelayStream })
}

// updateLayout shows the list, or instructions if no client has written yet.
func (v *Screen) updateLayout() {
	content := v.emptyView
	if v.hasUserStreams() || v.selected != (admin.StreamRef{}) {
		content = v.listView
	}
	v.renderFold()
	widgets.Swap(v.body, content)
}

// Escape closes the open menu or entry, or leads back from a group.
func (v *Screen) Escape() {
	if !v.onActivity.Load() {
		v.detail.log.Escape()
	}
}

// StepMatch scrolls the open entry to its next match for 1, or to its previous match for -1.
func (v *Screen) StepMatch(step int) { v.detail.log.StepMatch(step) }

// SetURL sets the relay address shown in the instructions.
func (v *Screen) SetURL(url string) { v.urlLabel.Set(url) }

// MarkRefused marks the streams in which a device is refused or stuck.
func (v *Screen) MarkRefused(fetches []admin.Fetch) {
	before := v.refused
	v.refused = admin.RefusedDevices(fetches)
	if len(before)+len(v.refused) > 0 {
		v.list.Refresh()
	}
}

// Open clears the filter, selects a stream and scrolls to it. It opens the entry at position
// unless that is 0.
func (v *Screen) Open(ref admin.StreamRef, position uint64) {
	// After a restart, the log and the listed head may be older than a restore. The log would then
	// open a second time, and lose the position. So the jump waits for the current heads.
	if position > 0 && !v.detail.restarts.isCurrent(v.env) {
		v.suspended = true
		v.detail.closeLog()
		v.detail.restarts.reset(v.env)
	}

	v.showActivity(false)
	v.selected, v.scrollPending = ref, true
	v.position = position
	v.filter.SetText("")
	if v.loaded {
		v.applyFilter()
	}
}

// applyFilter rebuilds the list from the current filter and sort order.
func (v *Screen) applyFilter() {
	v.shown = filterAndSort(v.applyHiding(), v.filter.Text, v.header.Order)
	v.index = slices.IndexFunc(v.shown, v.isSelected)
	selected := slices.IndexFunc(v.All, func(s admin.Stream) bool { return v.isSelected(&s) })
	switch {
	case v.suspended:
	case selected >= 0:
		v.detail.show(v.All[selected])
	default:
		if !v.scrollPending { // a new stream may not be listed yet
			v.selected = admin.StreamRef{}
		}
		v.detail.clear()
	}
	v.updateSummary()
	v.updateLayout()
	v.list.Refresh()
	if v.scrollPending && v.index >= 0 {
		v.list.ScrollTo(v.index)
		v.scrollPending = false
	}
	if v.position > 0 && v.detail.shown {
		v.detail.showLog()
		v.detail.log.Reveal(v.position)
		v.position = 0
	}
}

// nameByIdentity returns the name of the stream with an identity, or "".
func (v *Screen) nameByIdentity(identity string) string {
	for i := range v.All {
		if v.All[i].Identity == identity {
			return format.FullName(v.All[i].StreamRef)
		}
	}
	return ""
}

func (v *Screen) isSelected(s *admin.Stream) bool { return s.StreamRef == v.selected }

func (v *Screen) updateSummary() {
	switch {
	case strings.TrimSpace(v.filter.Text) != "":
		v.summary.Set(fmt.Sprintf("%s of %s", format.Number(len(v.shown)), format.Number(len(v.All))))
	case v.more:
		v.summary.Set(fmt.Sprintf("first %s", format.Number(len(v.All))))
	default:
		v.summary.Set("")
	}
	if empty := v.summary.Text == ""; empty != v.summary.Hidden {
		v.summary.Hidden = empty
		v.listPane.Refresh()
	}
}

// RefreshTimes implements shell.Screen. The window also calls it when it opens the screen.
func (v *Screen) RefreshTimes() {
	v.selectFirst()
	v.list.Refresh()
	v.detail.refreshTimes()
}

// streamRows implements widgets.RowModel.
type streamRows Screen

func (r *streamRows) Count() int { return len(r.shown) }

func (r *streamRows) Row(i int) widgets.RowState {
	s := r.shown[i]
	name := format.FullName(s.StreamRef)
	if s.Damage != "" {
		name = "corrupt: " + name
	}
	color := theme.ColorNameForeground
	if s.Name == admin.RelayStream {
		color = style.ColorMuted
	}
	if (*Screen)(r).isHidden(s) {
		name, color = name+" (hidden)", style.ColorMuted
	}
	var mark widgets.RowMark
	if slices.ContainsFunc(r.refused, func(f admin.Fetch) bool { return f.StreamRef == s.StreamRef }) {
		mark = widgets.WarningMark
	}
	return widgets.RowState{IsError: s.Damage != "", Mark: mark, Colors: []fyne.ThemeColorName{color}, Values: chartValues(&s.Hour), Cells: []string{
		name, format.Number(s.Head), format.Number(s.Epoch), humanize.Bytes(s.Bytes + s.BlobBytes), format.Ago(s.WrittenAt, r.env.Now()), "",
	}}
}

func (r *streamRows) SelectedRow() int { return r.index }

func (r *streamRows) SelectRow(i int) {
	r.index, r.selected, r.scrollPending = i, r.shown[i].StreamRef, false
	r.position = 0
	r.detail.show(*r.shown[i])
	(*Screen)(r).updateLayout()
}

func chartValues(h *admin.Hour) []float64 {
	values := make([]float64, len(h))
	for i, m := range h {
		values[i] = float64(m)
	}
	return values
}
