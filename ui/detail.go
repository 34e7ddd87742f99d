package ui

import (
	"context"
	"errors"
	"fmt"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/dialog"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// detail shows a stream's properties, its entries or events, and the open one.
type detail struct {
	env    *env
	stream console.Stream
	shown  bool

	name, kind, head, created, written *label
	identity, link, hour               *label
	hourBars                           *barChart
	corruption                         *paragraph
	errorText                          *paragraph
	epochs                             *epochs
	verify                             *verifyTask
	info                               *fyne.Container
	entries                            *rowList
	pager                              *pager[console.Entry] // nil for an event stream
	pane                               *entryPane
	events                             *eventsView
	cursorDialog                       *dialog.CustomDialog // nil until first opened
	content, detailView                *fyne.Container
	layout                             detailLayout
	entryParts, eventParts             []fyne.CanvasObject // header, list and pane for each kind of stream
	placeholder                        fyne.CanvasObject
}

func newDetail(s *env, nameByIdentity func(identity string) string) *detail {
	plain := func() *label { return newLabel("", theme.ColorNameForeground) }
	d := &detail{
		env: s, name: bold(""), kind: caption(""), head: plain(), created: plain(), written: plain(), hour: plain(),
		identity: mono(""), link: mono(""), hourBars: newBarChart(fyne.NewSize(120, chartHeight)),
		corruption: newParagraph("", theme.ColorNameError), errorText: newParagraph("", theme.ColorNameError), epochs: newEpochs(s),
	}
	for _, w := range []*label{d.name, d.identity, d.link, d.created, d.written, d.hour} {
		w.truncate = true
	}
	d.name.truncateMiddle = true
	d.name.sizeName = theme.SizeNameSubHeadingText
	d.corruption.Hide()
	d.errorText.Hide()

	title := newContainer(fixedHeight(32), hBoxGrow(smallGap, 0, d.name, chip(d.kind, theme.ColorNameBackground)))
	copyIdentity := newCopyButton("", func() string { return d.stream.Identity })
	copyLink := newCopyButton("", func() string { return d.stream.Link })
	copyCursor := newCopyButton("Copy cursor", func() string { return cursor(d.stream) })
	d.verify = newVerifyTask(s, "Verify", func() { d.detailView.Refresh() })
	d.verify.button.SetIcon(theme.ConfirmIcon())
	checkCursor := newIconButton("Check cursor…", theme.QuestionIcon(), func() {
		d.cursorDialog = newCursorChecker(s, d.stream, nameByIdentity).open(d.content)
	})
	d.info = vBox(0, widget.NewSeparator(), padded(vBox(0,
		infoRow("Identity", 0, d.identity, copyIdentity.Button),
		infoRow("Head", 1, d.head, d.link, copyLink.Button),
		d.epochs.content,
		infoRow("Created", 0, d.created),
		infoRow("Last write", 0, d.written),
		infoRow("Last hour", 0, d.hour, d.hourBars),
		padded(hBoxLeft(copyCursor.Button, checkCursor, d.verify.button), 0, 4), d.verify.progressRow, d.verify.message,
		d.corruption, d.errorText,
	), gap, 6))
	d.entries = newRowList(&entryColumns, denseRowHeight, (*entryRows)(d))
	d.pane = newEntryPane(s, func() { d.detailView.Refresh(); d.entries.Refresh() })
	d.events = newEvents(s, func() { d.detailView.Refresh() })
	separated := func(o fyne.CanvasObject) fyne.CanvasObject {
		return vBox(0, widget.NewSeparator(), o, widget.NewSeparator())
	}
	d.entryParts = []fyne.CanvasObject{separated(newHeader(&entryColumns)), d.entries.content(), d.pane.content}
	d.eventParts = []fyne.CanvasObject{separated(d.events.heading), d.events.body, d.events.paneContent()}
	d.detailView = newContainer(&d.layout, append([]fyne.CanvasObject{vBox(0, padded(title, gap, 8)), d.info}, d.entryParts...)...)
	d.placeholder = emptyState("No stream selected", newParagraph("Select a stream to see its entries.", colorMuted))
	d.content = container.NewStack(d.placeholder)
	return d
}

// minListHeight fits a few rows of a list in a DetailLayout.
const minListHeight = 150

// minEventListHeight replaces widgets.MinListHeight for the taller event rows.
const minEventListHeight = 240

// infoLabelWidth is the width of an InfoRow's label.
const infoLabelWidth = 68

// buttonRowHeight is the height of an info row with a button.
const buttonRowHeight = 40

// infoRow returns a labelled row in which values[grow] takes the remaining width.
func infoRow(name string, grow int, values ...fyne.CanvasObject) *fyne.Container {
	line := append([]fyne.CanvasObject{fixedWidth(infoLabelWidth, newLabel(name, colorMuted))}, values...)
	return newContainer(fixedHeight(26), hBoxGrow(smallGap, 1+grow, line...))
}

// cursor returns the text form of the cursor at the head of s.
func cursor(s console.Stream) string {
	return fmt.Sprintf("%d.%s.%s", s.Head, s.Identity, s.Link)
}

// show displays a stream. If it is the current one, the scroll position is preserved.
func (d *detail) show(s console.Stream) {
	same := d.shown && s.StreamRef == d.stream.StreamRef && s.Identity == d.stream.Identity && s.Head >= d.stream.Head
	switch {
	case !same:
		d.verify.setStream(s.StreamRef)
		d.setMessage(d.errorText, "")
		d.openList(s)
		d.set(s)
		swap(d.content, d.detailView)
	case s.Head == d.stream.Head:
		d.set(s)
	case s.Kind == console.KindEvents:
		d.events.advance(s.Head, func() { d.set(s) })
	default:
		pager := d.pager
		pager.advance(s.Head, func() {
			if grown := int(s.Head) - int(d.stream.Head); d.pager == pager && grown >= 0 {
				d.setMessage(d.errorText, "")
				d.set(s)
				d.entries.preserveScroll(grown)
			}
		})
	}
}

// openList lists the entries or events of s, starting at its head.
func (d *detail) openList(s console.Stream) {
	d.pane.close()
	d.events.close()
	d.pager = nil
	lower := d.entryParts
	d.layout.minListHeight = minListHeight
	if s.Kind == console.KindEvents {
		lower = d.eventParts
		d.layout.minListHeight = minEventListHeight
		d.events.open(s)
	} else {
		d.pager = newPager(s.StreamRef, s.Head, func(ctx context.Context, before uint64, limit int) ([]console.Entry, error) {
			return d.env.console.Entries(ctx, s.StreamRef, before, limit)
		}, d.env.runAsync, d.onEntriesLoaded)
		d.entries.ScrollToTop()
	}
	copy(d.detailView.Objects[len(d.detailView.Objects)-len(lower):], lower)
	d.detailView.Refresh()
}

func (d *detail) set(s console.Stream) {
	d.stream, d.shown = s, true
	d.name.set(streamName(s.StreamRef))
	d.kind.set(spaceAndKind(s))
	d.identity.set(s.Identity)
	d.head.set(number(s.Head))
	d.link.set("link " + shorten(s.Link, 12))
	d.hour.set(plural(batchCount(&s.Hour), "batch", "batches"))
	d.hourBars.set(chartValues(&s.Hour))
	d.setMessage(d.corruption, sentence(s.Damage))
	if d.epochs.content.Hidden = s.Kind == console.KindEvents; s.Kind != console.KindEvents { // event streams have no epochs
		d.epochs.show(s)
	}
	d.refreshTimes()
}

func (d *detail) clear() {
	d.shown, d.pager = false, nil
	d.stream = console.Stream{}
	d.events.close()
	swap(d.content, d.placeholder)
}

// escape closes the detail's menu or dialog, or else the open entry.
func (d *detail) escape() {
	if d.events.closeMenu() {
		return
	}
	if windowOf(d.content).Canvas().Overlays().Top() == nil {
		d.pane.close()
		d.events.closePane()
		return
	}
	for _, open := range []*dialog.CustomDialog{d.cursorDialog, d.epochs.dialog} {
		if open != nil {
			open.Hide()
		}
	}
}

func (d *detail) setMessage(p *paragraph, text string) {
	if p.setOrHide(text) {
		d.detailView.Refresh()
	}
}

func (d *detail) refreshTimes() {
	if !d.shown {
		return
	}
	d.created.set(timestamp(d.stream.CreatedAt, d.env.now()))
	d.written.set(timestamp(d.stream.WrittenAt, d.env.now()))
	if d.pager == nil {
		d.events.refreshTimes()
		return
	}
	d.entries.Refresh()
	d.pane.refreshTimes()
}

func (d *detail) onEntriesLoaded(p *pager[console.Entry], err error) {
	if p != d.pager {
		return // another stream is selected now
	}
	if err != nil && !errors.Is(err, context.Canceled) {
		d.setMessage(d.errorText, sentence("cannot load entries: "+err.Error()))
		return
	}
	d.setMessage(d.errorText, "")
	d.entries.Refresh()
}
