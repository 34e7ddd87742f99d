package ui

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

const (
	// streamPageSize is the number of streams per request.
	streamPageSize = 1000

	// maxStreams keeps reloads fast. The screen indicates when the list is truncated.
	maxStreams = 100_000

	// defaultSpace is omitted from displayed names.
	defaultSpace = "default"

	// systemStreamTitle is the displayed name of the system event stream.
	systemStreamTitle = "System events"
)

// streamsScreen lists all streams and shows the selected one in detail.
type streamsScreen struct {
	env           *env
	all           []console.Stream  // sorted by space and name
	shown         []*console.Stream // filtered and sorted
	more          bool              // the list is truncated
	loaded        bool
	url           string
	selected      console.StreamRef // zero for none
	index         int               // of the selection in shown, or -1
	scrollPending bool              // scroll to the selection once it is listed

	filter       *entry
	summary      *label
	header       *sortHeader
	list         *rowList
	detail       *detail
	body         *fyne.Container
	listView     fyne.CanvasObject
	emptyView    fyne.CanvasObject
	urlLabel     *label
	systemButton *widget.Button // opens the system stream while it is the only one
}

// streamColumns hides other columns before it narrows the name.
var streamColumns = columns{minFlexWidth: 160, list: []column{
	{title: "Name", truncateMiddle: true, style: fyne.TextStyle{Bold: true}, color: theme.ColorNameForeground},
	{title: "Entries", width: 64, align: fyne.TextAlignTrailing, color: theme.ColorNameForeground, hidePriority: 2},
	{title: "Epoch", width: 48, align: fyne.TextAlignTrailing, color: theme.ColorNameForeground, hidePriority: 5},
	{title: "Size", width: 56, align: fyne.TextAlignTrailing, color: theme.ColorNameForeground, hidePriority: 3},
	{title: "Last write", width: 78, color: colorMuted, hidePriority: 1},
	{title: "Last hour", width: 72, chart: true, color: colorMuted, hidePriority: 4},
}}

func newStreams(s *env) *streamsScreen {
	v := &streamsScreen{env: s, index: -1, filter: newEntry(), summary: newLabel("", colorMuted)}
	v.detail = newDetail(s, v.nameByIdentity)
	v.filter.SetPlaceHolder("Filter streams")
	v.filter.OnChanged = guardArg(func(string) { v.applyFilter() })
	v.list = newRowList(&streamColumns, rowHeight, (*streamRows)(v))
	v.header = newSortHeader(&streamColumns, func(sortOrder) { v.applyFilter() })
	v.listView = container.NewBorder(
		hBox(12, fixedWidth(240, v.filter), v.summary), nil, nil, nil,
		newContainer(topMargin(12), newContainer(masterDetail{}, card(v.list.withHeader(v.header)), card(v.detail.content))),
	)
	v.urlLabel = mono("")
	v.systemButton = newButton(systemStreamTitle, func() { v.open(v.all[0].StreamRef) })
	v.systemButton.Importance = widget.LowImportance
	v.emptyView = container.NewVBox(card(emptyState("No streams yet",
		newParagraph("An app creates a stream by writing to it. Enter this address in the app that you want to sync:", colorMuted),
		hBox(smallGap, v.urlLabel, newCopyButton("Copy address", func() string { return v.url }).Button),
		newParagraph("The stream appears here after the first write.", colorMuted),
		v.systemButton,
	)))
	v.body = container.NewStack(container.NewVBox(newLabel("Loading streams…", colorMuted)))
	return v
}

func (v *streamsScreen) title() string               { return "Streams" }
func (v *streamsScreen) content() fyne.CanvasObject  { return v.body }
func (v *streamsScreen) filterField() fyne.Focusable { return v.filter }
func (v *streamsScreen) needsPolling() bool          { return false }

func (v *streamsScreen) load(ctx context.Context) (func(), error) {
	all, more, err := listStreams(ctx, v.env.console)
	if err != nil {
		return nil, fmt.Errorf("cannot list streams: %w", err)
	}
	return func() { v.show(all, more) }, nil
}

// listStreams reads the list in pages to keep each read short.
func listStreams(ctx context.Context, relay console.Relay) (all []console.Stream, more bool, err error) {
	var after console.StreamRef
	for {
		page, err := relay.Streams(ctx, after, streamPageSize)
		if err != nil {
			return nil, false, err
		}
		all = append(all, page...)
		switch {
		case len(page) < streamPageSize:
			return all, false, nil
		case len(all) >= maxStreams:
			return all, true, nil
		}
		after = page[len(page)-1].StreamRef
	}
}

func (v *streamsScreen) show(all []console.Stream, more bool) {
	if v.loaded && v.more == more && slices.Equal(v.all, all) {
		if v.index >= 0 && v.shown[v.index].Head != v.detail.stream.Head { // retry a failed load of new entries
			v.detail.show(*v.shown[v.index])
		}
		return
	}
	v.all, v.more, v.loaded = all, more, true
	v.applyFilter()
}

// updateLayout shows the list, or instructions if no client has written yet.
func (v *streamsScreen) updateLayout() {
	written := slices.ContainsFunc(v.all, func(s console.Stream) bool { return s.Name != console.RelayStream })
	content := v.emptyView
	if written || v.selected != (console.StreamRef{}) {
		content = v.listView
	}
	if hasSystem := len(v.all) > 0; v.systemButton.Visible() != hasSystem {
		v.systemButton.Hidden = !hasSystem
		v.emptyView.Refresh()
	}
	swap(v.body, content)
}

// escape closes the open menu, dialog or entry.
func (v *streamsScreen) escape() { v.detail.escape() }

// setURL sets the relay address shown in the instructions.
func (v *streamsScreen) setURL(url string) {
	v.url = url
	v.urlLabel.set(url)
}

// open clears the filter, selects a stream and scrolls to it.
func (v *streamsScreen) open(ref console.StreamRef) {
	v.selected, v.scrollPending = ref, true
	v.filter.SetText("")
	if v.loaded {
		v.applyFilter()
	}
}

// applyFilter rebuilds the list from the current filter and sort order.
func (v *streamsScreen) applyFilter() {
	v.shown = filterAndSort(v.all, v.filter.Text, v.header.order)
	v.index = slices.IndexFunc(v.shown, v.isSelected)
	if selected := slices.IndexFunc(v.all, func(s console.Stream) bool { return v.isSelected(&s) }); selected >= 0 {
		v.detail.show(v.all[selected])
	} else {
		if !v.scrollPending { // a new stream may not be listed yet
			v.selected = console.StreamRef{}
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
}

// nameByIdentity returns the name of the stream with an identity, or "".
func (v *streamsScreen) nameByIdentity(identity string) string {
	for i := range v.all {
		if v.all[i].Identity == identity {
			return fullName(v.all[i].StreamRef)
		}
	}
	return ""
}

func (v *streamsScreen) isSelected(s *console.Stream) bool { return s.StreamRef == v.selected }

func (v *streamsScreen) updateSummary() {
	switch {
	case strings.TrimSpace(v.filter.Text) != "":
		v.summary.set(fmt.Sprintf("%s of %s", number(len(v.shown)), number(len(v.all))))
	case v.more:
		v.summary.set(fmt.Sprintf("first %s", number(len(v.all))))
	default:
		v.summary.set("")
	}
}

func (v *streamsScreen) refreshTimes() {
	v.list.Refresh()
	v.detail.refreshTimes()
}

// streamRows implements widgets.RowModel.
type streamRows streamsScreen

func (r *streamRows) count() int { return len(r.shown) }

func (r *streamRows) row(i int) rowState {
	s := r.shown[i]
	name := fullName(s.StreamRef)
	if s.Damage != "" {
		name = "corrupt: " + name
	}
	color := theme.ColorNameForeground
	if s.Name == console.RelayStream {
		color = colorMuted
	}
	return rowState{isError: s.Damage != "", colors: []fyne.ThemeColorName{color}, values: chartValues(&s.Hour), cells: []string{
		name, number(s.Head), number(s.Epoch), byteSize(s.Bytes), ago(s.WrittenAt, r.env.now()), "",
	}}
}

func (r *streamRows) selectedRow() int { return r.index }

func (r *streamRows) selectRow(i int) {
	r.index, r.selected, r.scrollPending = i, r.shown[i].StreamRef, false
	r.detail.show(*r.shown[i])
}

func chartValues(h *console.Hour) []float64 {
	values := make([]float64, len(h))
	for i, m := range h {
		values[i] = float64(m)
	}
	return values
}

func fullName(ref console.StreamRef) string {
	if ref.Space == defaultSpace {
		return streamName(ref)
	}
	return ref.Space + " / " + streamName(ref)
}

// streamName returns the displayed name of a stream without its space.
func streamName(ref console.StreamRef) string {
	if ref.Name == console.RelayStream {
		return systemStreamTitle
	}
	return ref.Name
}

func spaceAndKind(s console.Stream) string {
	if s.Space == defaultSpace {
		return string(s.Kind)
	}
	return "space " + s.Space + " · " + string(s.Kind)
}
