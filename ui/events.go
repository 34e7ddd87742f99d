package ui

import (
	"context"
	"errors"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/relay/console/render"
)

const (
	// twoLineRowHeight is 48 with the separator, a multiple of 16; see widgets.MaxRows.
	twoLineRowHeight = 47

	// facetScanLimit is the number of recent events scanned for type and actor suggestions.
	facetScanLimit = 20_000

	// prefetchRows is the distance from the end of a list at which more rows are loaded, so that
	// scrolling rarely waits.
	prefetchRows = 30
)

// eventColumns shows the type, actor and time above a summary.
var eventColumns = columns{minFlexWidth: 90, list: []column{
	{style: fyne.TextStyle{Bold: true}, color: theme.ColorNameForeground},
	{width: 120, align: fyne.TextAlignTrailing, color: colorMuted, hidePriority: 1},
	{width: 74, align: fyne.TextAlignTrailing, color: colorMuted},
}, secondLine: &columns{minFlexWidth: 90, list: []column{{color: theme.ColorNameForeground}}}}

// eventsView lists the events of a stream, newest first, with an optional filter.
type eventsView struct {
	env     *env
	ref     console.StreamRef
	head    uint64                // newest position shown
	pager   *pager[console.Event] // nil while a filter is active
	search  *search               // nil unless a filter is active
	pending func()                // an Advance deferred while the search loads new events; may be nil
	filter  *eventFilter
	pane    *eventPane

	heading     fyne.CanvasObject
	errorText   *paragraph
	errorBanner *fyne.Container
	list        *rowList
	emptyView   *label
	summary     *label
	moreButton  *widget.Button
	footer      *fyne.Container // visible while a filter is active
	body        *fyne.Container
}

func newEvents(s *env, onToggle func()) *eventsView {
	e := &eventsView{env: s, errorText: newParagraph("", theme.ColorNameError), emptyView: newLabel("", colorMuted), summary: caption("")}
	e.filter = newEventFilter(e.applyFilter)
	e.heading = padded(e.filter.content, gap, smallGap)
	e.list = newRowList(&eventColumns, twoLineRowHeight, (*eventRows)(e))
	e.pane = newEventPane(s, e.goTo, func() { onToggle(); e.list.Refresh() })
	e.summary.truncate = true
	e.moreButton = newButton("Search older events", func() { e.search.extend() })
	e.moreButton.Importance = widget.LowImportance
	reset := newButton("Clear", e.filter.reset)
	reset.Importance = widget.LowImportance
	e.footer = vBox(0, widget.NewSeparator(), padded(hBoxGrow(smallGap, 0, e.summary, e.moreButton, reset), gap, 0))
	e.footer.Hide()
	e.emptyView.Hide()
	e.errorBanner = vBox(0, padded(e.errorText, gap, smallGap), widget.NewSeparator())
	e.errorBanner.Hide()
	e.body = container.NewBorder(e.errorBanner, e.footer, nil, nil, e.list.content(), container.NewVBox(padded(e.emptyView, gap, gap)))
	return e
}

// open shows the events of s, starting at its head.
func (e *eventsView) open(s console.Stream) {
	e.ref, e.head = s.StreamRef, s.Head
	e.pager, e.search = nil, nil // keeps the filter reset from starting a load
	e.filter.resetFacets()
	e.showError(nil)
	e.pane.close()
	e.restart()
	e.loadFacets()
}

// close cancels the search and releases the loaded events.
func (e *eventsView) close() {
	if e.search != nil {
		e.search.cancelled = true
	}
	e.pager, e.search = nil, nil
	e.pane.close()
}

// paneContent returns the pane for the open event. It is hidden while none is open.
func (e *eventsView) paneContent() fyne.CanvasObject { return e.pane.content }

// closePane closes the open event.
func (e *eventsView) closePane() { e.pane.close() }

// closeMenu closes the type filter's menu and reports whether it was open.
func (e *eventsView) closeMenu() bool { return e.filter.types.closeMenu() }

// restart reloads the list with the current filter.
func (e *eventsView) restart() {
	if e.search != nil {
		e.search.cancelled = true
	}
	e.pager, e.search, e.pending = nil, nil, nil
	if e.filter.active() {
		s := &search{ref: e.ref, query: e.filter.query(), list: e.fetcher(), runAsync: e.env.runAsync}
		s.onChange = func() {
			if s == e.search {
				e.showError(s.err)
			}
			e.onLoaded(s == e.search)
		}
		e.search = s
		s.start(e.head)
	} else {
		read := e.fetcher()
		page := func(ctx context.Context, before uint64, limit int) ([]console.Event, error) {
			list, err := read(ctx, console.EventQuery{Before: before, Limit: limit, Scan: limit})
			return list.Events, err
		}
		e.pager = newPager(e.ref, e.head, page, e.env.runAsync, func(p *pager[console.Event], err error) {
			if p == e.pager {
				e.showError(err)
			}
			e.onLoaded(p == e.pager)
		})
	}
	e.list.ScrollToTop()
	e.onLoaded(true)
}

func (e *eventsView) applyFilter() {
	if e.pager == nil && e.search == nil {
		return // no stream is open
	}
	e.restart()
	e.env.reload() // also refresh the head
}

// fetcher returns a function that queries the current stream and records the facets it sees.
func (e *eventsView) fetcher() func(context.Context, console.EventQuery) (console.EventList, error) {
	ref, facets := e.ref, e.filter.facets
	return func(ctx context.Context, q console.EventQuery) (console.EventList, error) {
		list, err := e.env.console.Events(ctx, ref, q)
		facets.add(list.Types, list.Actors)
		return list, err
	}
}

// loadFacets scans recent events for the filter's options.
func (e *eventsView) loadFacets() {
	read, facets := e.fetcher(), e.filter.facets
	e.env.runAsync(func(ctx context.Context) (func(), error) {
		_, err := read(ctx, console.EventQuery{Scan: facetScanLimit})
		return func() {
			if facets == e.filter.facets {
				e.filter.refresh()
			}
		}, err
	}, func(error) {}) // loading the list reports the same error
}

// advance loads new events up to head, then calls done. It preserves the scroll position.
func (e *eventsView) advance(head uint64, done func()) {
	switch {
	case e.search == nil:
		p := e.pager
		p.advance(head, func() {
			if p == e.pager && head >= e.head {
				e.applyNew(head, int(head-e.head), done)
			}
		})
	case e.search.loadingNew:
		e.pending = func() { e.advance(head, done) }
	default:
		s := e.search
		s.advance(head, func(found int) {
			if s == e.search {
				e.applyNew(head, found, done)
			}
		}, func(err error) {
			if s == e.search {
				e.showError(err)
			}
		})
	}
}

// applyNew displays found new events. A count of -1 means that the search restarted.
func (e *eventsView) applyNew(head uint64, found int, done func()) {
	e.head = head
	e.showError(nil)
	done()
	e.onLoaded(true)
	if found < 0 {
		e.list.ScrollToTop()
	} else {
		e.list.preserveScroll(found)
	}
	if pending := e.pending; pending != nil {
		e.pending = nil
		pending()
	}
}

// showError shows a load error, or clears it if err is nil.
func (e *eventsView) showError(err error) {
	if errors.Is(err, context.Canceled) {
		return
	}
	text := ""
	if err != nil {
		text = sentence("cannot load events: " + err.Error())
	}
	e.errorText.set(text)
	if e.errorBanner.Hidden != (text == "") {
		e.errorBanner.Hidden = text == ""
		e.body.Refresh()
	}
}

// onLoaded redraws the list and footer if the loaded data is still current.
func (e *eventsView) onLoaded(current bool) {
	if !current {
		return
	}
	e.filter.refresh()
	s := e.search
	if s != nil {
		e.summary.set(s.summary())
		e.moreButton.Hidden = s.busy || s.complete() || s.full() || s.remaining <= 0
		e.emptyView.set("No events match the filter.")
		if !s.complete() {
			e.emptyView.set("No matching events found so far.")
		}
	}
	e.emptyView.Hidden = s == nil || len(s.events) > 0 || s.busy
	if e.footer.Hidden == (s == nil) {
		e.footer.Refresh()
	} else {
		e.footer.Hidden = s == nil
		e.body.Refresh()
	}
	e.list.Refresh()
}

func (e *eventsView) refreshTimes() {
	e.list.Refresh()
	e.pane.refreshTimes()
}

// goTo opens an event and scrolls to it if it is listed.
func (e *eventsView) goTo(event console.Event) {
	e.pane.open(e.ref, event)
	if i := (*eventRows)(e).selectedRow(); i >= 0 && i < e.list.Length() {
		e.list.ScrollTo(i)
	}
	e.list.Refresh()
}

// eventRows implements widgets.RowModel.
type eventRows eventsView

func (e *eventRows) count() int {
	switch {
	case e.search != nil:
		return len(e.search.events)
	case e.pager != nil:
		return int(min(e.head, maxRows))
	default:
		return 0
	}
}

func (e *eventRows) at(i int) (console.Event, bool) {
	if e.search == nil {
		return e.pager.at(e.head - uint64(i))
	}
	if i+prefetchRows > len(e.search.events) {
		e.search.more()
	}
	if i >= len(e.search.events) { // stale index from before a filter change
		return console.Event{}, false
	}
	return e.search.events[i], true
}

func (e *eventRows) row(i int) rowState {
	event, ok := e.at(i)
	switch {
	case !ok:
		return rowState{cells: []string{"…"}}
	case event.Broken != "":
		return rowState{isError: true, cells: []string{"Event " + number(event.Position) + " cannot be read", "", "", render.Line(event.Broken, maxLineLen)}}
	}
	return rowState{cells: []string{
		render.Line(event.Type, maxLineLen), actorName(event.Actor), ago(event.At, e.env.now()), event.Summary,
	}}
}

func (e *eventRows) selectedRow() int {
	position := e.pane.event.Position
	switch {
	case position == 0 || position > e.head:
		return -1
	case e.search != nil:
		return e.search.index(position)
	default:
		return int(e.head - position)
	}
}

func (e *eventRows) selectRow(i int) {
	event, ok := e.at(i)
	if !ok && e.search == nil { // not loaded yet, but the position is known
		event, ok = console.Event{Position: e.head - uint64(i)}, true
	}
	if ok {
		e.pane.open(e.ref, event)
	}
}
