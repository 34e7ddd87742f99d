package streams

import (
	"context"
	"errors"
	"fmt"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/escape"
	"hearth/relay/console"
	"hearth/ui/internal/events"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// detail shows a stream's properties, its entries or events, and the open one.
type detail struct {
	env    *shell.Env
	stream console.Stream
	shown  bool

	name, kind, head, created, written *widgets.Label
	blobs                              *widgets.Label
	blobsRow                           *fyne.Container
	rawName                            *widgets.Label  // as commands need it
	rawNameRow                         *fyne.Container // hidden unless the title differs
	identity, link, hour               *widgets.Label
	hourBars                           *widgets.BarChart
	corruption                         *widgets.Paragraph
	errorText                          *widgets.Paragraph
	epochs                             *epochs
	verify                             *shell.VerifyTask
	info                               *fyne.Container
	columns                            widgets.Columns
	header                             *widgets.Row
	entries                            *widgets.RowList
	pager                              *shell.Pager[console.Entry] // nil for an event stream
	pane                               *entryPane
	events                             *events.View
	hide                               *widgets.Button
	content, detailView                *fyne.Container
	layout                             widgets.DetailLayout
	scroll                             *detailScroll       // holds detailView
	entryParts, eventParts             []fyne.CanvasObject // header, list and pane for each kind of stream
	placeholder                        fyne.CanvasObject
}

func newDetail(v *Screen) *detail {
	env := v.env
	plain := func() *widgets.Label { return widgets.NewLabel("", theme.ColorNameForeground) }
	d := &detail{
		env:        env,
		name:       widgets.Bold(""),
		kind:       widgets.Caption(""),
		head:       plain(),
		created:    plain(),
		written:    plain(),
		hour:       plain(),
		blobs:      plain(),
		rawName:    widgets.Mono(""),
		identity:   widgets.Mono(""),
		link:       widgets.Mono(""),
		hourBars:   widgets.NewBarChart(fyne.NewSize(60, widgets.ChartHeight)),
		corruption: widgets.NewMessage(theme.ColorNameError),
		errorText:  widgets.NewMessage(theme.ColorNameError),
		epochs:     newEpochs(env),
	}
	for _, w := range []*widgets.Label{d.name, d.identity, d.link, d.created, d.written, d.hour, d.blobs} {
		w.Truncate = true
	}
	d.name.TruncateMiddle = true
	d.name.SizeName = theme.SizeNameSubHeadingText

	title := widgets.NewContainer(
		widgets.FixedHeight(32),
		widgets.HBoxGrow(style.SmallGap, 0, d.name, widgets.Chip(d.kind, theme.ColorNameBackground)),
	)
	copyIdentity := widgets.NewCopyButton("", func() string { return d.stream.Identity })
	copyLink := widgets.NewCopyButton("", func() string { return d.stream.Link })
	d.verify = shell.NewVerifyTask(env, "Verify", func() { d.scroll.content.Refresh() })
	d.blobsRow = widgets.InfoRow("Blobs", 0, d.blobs)
	d.rawNameRow = widgets.InfoRow("Name", 0, widgets.Copyable(d.rawName))
	d.info = widgets.VBox(0, widget.NewSeparator(), widgets.Padded(widgets.VBox(0,
		d.rawNameRow,
		widgets.InfoRow("Identity", 0, d.identity, copyIdentity.Button),
		widgets.InfoRow("Head", 1, d.head, d.link, copyLink.Button),
		d.epochs.content, d.blobsRow,
		widgets.InfoRow("Created", 0, d.created),
		widgets.InfoRow("Last write", 0, d.written),
		widgets.InfoRow("From apps", 0, d.hour, d.hourBars),
		widgets.Padded(d.newButtons(v), 0, 4), d.verify.ProgressRow, d.verify.Message,
		d.corruption, d.errorText,
	), style.Gap, 6))
	d.columns = entryColumns
	d.header = widgets.NewHeader(&d.columns)
	d.entries = widgets.NewRowList(&d.columns, style.DenseRowHeight, (*entryRows)(d))
	d.pane = newEntryPane(env, func() { d.scroll.content.Refresh(); d.entries.Refresh() })
	d.events = events.New(env, func() { d.scroll.content.Refresh() })
	separated := func(o fyne.CanvasObject) fyne.CanvasObject {
		return widgets.VBox(0, widget.NewSeparator(), o, widget.NewSeparator())
	}
	d.entryParts = []fyne.CanvasObject{separated(d.header), d.entries.Content(), d.pane.Content}
	d.eventParts = []fyne.CanvasObject{separated(d.events.Heading), d.events.Body, d.events.PaneContent()}
	d.detailView = widgets.NewContainer(&d.layout, append(
		[]fyne.CanvasObject{widgets.VBox(0, widgets.Padded(title, style.Gap, 8)), d.info},
		d.entryParts...,
	)...)
	d.scroll = newDetailScroll(d.detailView, d.list)
	d.placeholder = widgets.EmptyState("No stream selected",
		widgets.NewParagraph("Select a stream to see its entries.", style.ColorMuted),
	)
	d.content = container.NewStack(d.placeholder)
	return d
}

// list returns the list of entries or events.
func (d *detail) list() *widgets.RowList {
	if d.pager == nil {
		return d.events.List()
	}
	return d.entries
}

// newButtons returns the actions on the displayed stream.
func (d *detail) newButtons(v *Screen) fyne.CanvasObject {
	export := widgets.NewButton("Export…", func() { v.exportStream(d.stream) })
	export.Hidden = v.env.Missing.Archives
	d.hide = widgets.NewButton("", func() { v.toggleHidden(d.stream) })
	var more *widgets.Button
	more = widgets.NewIconButton("More", theme.MenuDropDownIcon(), func() {
		items := []*fyne.MenuItem{
			widgets.NewMenuItem("Copy cursor", func() { fyne.CurrentApp().Clipboard().SetContent(cursor(d.stream)) }),
			widgets.NewMenuItem("Check a cursor…", func() { newCursorChecker(d.env, d.stream, v.nameByIdentity).open(d.content) }),
		}
		if ref := d.stream.StreamRef; v.env.Erase != nil && ref.Name != console.RelayStream {
			items = append(items, widgets.NewMenuItem("Erase…", func() { v.env.Erase(v.env.Console, ref) }))
		}
		widgets.ShowMenu(more, items...)
	})
	more.IconPlacement = widget.ButtonIconTrailingText
	return widgets.HBoxLeft(export, d.hide, d.verify.Button, more)
}

// minEventListHeight replaces widgets.MinListHeight for the taller event rows.
const minEventListHeight = 240

// cursor returns the text form of the cursor at the head of s.
func cursor(s console.Stream) string {
	return fmt.Sprintf("%d.%s.%s", s.Head, s.Identity, s.Link)
}

// show displays a stream. If it is the current one, the scroll position is preserved.
func (d *detail) show(s console.Stream) {
	same := d.shown && s.StreamRef == d.stream.StreamRef && s.Identity == d.stream.Identity && s.Head >= d.stream.Head
	switch {
	case !same:
		d.verify.SetStream(s.StreamRef)
		d.setMessage(d.errorText, "")
		d.openList(s)
		d.set(s)
		widgets.Swap(d.content, d.scroll.content)
	case s.Head == d.stream.Head:
		d.set(s)
	case s.Kind == console.KindEvents:
		d.events.Advance(s.Head, func() { d.set(s) })
	default:
		pager := d.pager
		pager.Advance(s.Head, func() {
			if grown := int(s.Head) - int(d.stream.Head); d.pager == pager && grown >= 0 {
				d.setMessage(d.errorText, "")
				d.set(s)
				d.entries.PreserveScroll(grown)
			}
		})
	}
}

// openList lists the entries or events of s, starting at its head.
func (d *detail) openList(s console.Stream) {
	d.pane.close()
	d.events.Close()
	d.pager = nil
	lower := d.entryParts
	d.layout.MinListHeight = widgets.MinListHeight
	if s.Kind == console.KindEvents {
		lower = d.eventParts
		d.layout.MinListHeight = minEventListHeight
		d.events.Open(s)
	} else {
		d.pager = shell.NewPager(s.StreamRef, s.Head, func(ctx context.Context, before uint64, limit int) ([]console.Entry, error) {
			return d.env.Console.Entries(ctx, s.StreamRef, before, limit)
		}, d.env.RunAsync, d.onEntriesLoaded)
		d.entries.ScrollToTop()
	}
	copy(d.detailView.Objects[len(d.detailView.Objects)-len(lower):], lower)
	d.scroll.content.Refresh()
}

func (d *detail) set(s console.Stream) {
	d.stream, d.shown = s, true
	if len(d.env.Keys) > 0 && d.columns.MinFlexWidth != writerWidth {
		d.columns.MinFlexWidth = writerWidth
		d.header.Refresh()
	}
	d.name.Set(format.StreamName(s.StreamRef))
	d.rawName.Set(s.Name)
	if plain := s.Name == d.name.Text || s.Name == console.RelayStream; d.rawNameRow.Hidden != plain {
		d.rawNameRow.Hidden = plain
		d.scroll.content.Refresh()
	}
	d.kind.Set(spaceAndKind(s))
	d.identity.Set(s.Identity)
	d.head.Set(format.Number(s.Head))
	d.link.Set("chain link " + format.Shorten(s.Link, 12))
	d.blobs.Set(format.Plural(s.Blobs, "blob", "blobs") + " of file content, " + format.ByteSize(s.BlobBytes))
	if d.blobsRow.Hidden != (s.Blobs == 0) {
		d.blobsRow.Hidden = s.Blobs == 0
		d.scroll.content.Refresh()
	}
	hide := "Hide…"
	if d.env.State.HiddenStreams[s.Identity] {
		hide = "Unhide"
	}
	if d.hide.Text != hide {
		d.hide.SetText(hide)
	}
	d.hourBars.Set(chartValues(&s.Hour))
	d.setMessage(d.corruption, escape.Sentence(s.Damage))
	if d.epochs.content.Hidden = s.Kind == console.KindEvents; s.Kind != console.KindEvents { // event streams have no epochs
		d.epochs.show(s)
	}
	d.refreshTimes()
}

func (d *detail) clear() {
	d.shown, d.pager = false, nil
	d.stream = console.Stream{}
	d.events.Close()
	widgets.Swap(d.content, d.placeholder)
}

// escape closes the detail's menu, or else the open entry.
func (d *detail) escape() {
	if d.events.CloseMenu() {
		return
	}
	if widgets.WindowOf(d.content).Canvas().Overlays().Top() == nil {
		d.pane.close()
		d.events.ClosePane()
	}
}

func (d *detail) setMessage(p *widgets.Paragraph, text string) {
	if p.SetOrHide(text) {
		d.scroll.content.Refresh()
	}
}

func (d *detail) refreshTimes() {
	if !d.shown {
		return
	}
	d.hour.Set(format.Plural(batchCount(&d.stream.Hour), "batch", "batches") + " " + d.env.ActivityPeriod())
	d.created.Set(format.Timestamp(d.stream.CreatedAt, d.env.Now()))
	d.written.Set(format.Timestamp(d.stream.WrittenAt, d.env.Now()))
	if d.pager == nil {
		d.events.RefreshTimes()
		return
	}
	d.entries.Refresh()
	d.pane.refreshTimes()
}

func (d *detail) onEntriesLoaded(p *shell.Pager[console.Entry], err error) {
	if p != d.pager {
		return // another stream is selected now
	}
	if err != nil && !errors.Is(err, context.Canceled) {
		d.setMessage(d.errorText, escape.Sentence("cannot load entries: "+err.Error()))
		return
	}
	d.setMessage(d.errorText, "")
	d.entries.Refresh()
}
