package streams

import (
	"strings"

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

// properties is the part of a stream's view that the Details button unfolds.
type properties struct {
	env    *shell.Env
	stream admin.Stream

	rawName              *widgets.Label // as commands need it
	identity, head, link *widgets.Label
	cursor, size, blobs  *widgets.Label
	created, written     *widgets.Label
	hour                 *widgets.Label
	hourBars             *widgets.BarChart
	readers, refused     *widgets.Paragraph
	refusedLink          *widgets.Clickable // holds refused
	epochs               *epochs

	rawNameRow, blobsRow *fyne.Container
	content              *container.Scroll
}

func newProperties(env *shell.Env) *properties {
	plain := func() *widgets.Label { return widgets.NewLabel("", theme.ColorNameForeground) }
	p := &properties{
		env:      env,
		rawName:  widgets.Mono(""),
		identity: widgets.Mono(""),
		head:     plain(),
		link:     widgets.Mono(""),
		cursor:   widgets.Mono(""),
		size:     plain(),
		blobs:    plain(),
		created:  plain(),
		written:  plain(),
		hour:     plain(),
		hourBars: widgets.NewBarChart(fyne.NewSize(60, widgets.ChartHeight)),
		readers:  widgets.NewParagraph("", theme.ColorNameForeground),
		refused:  widgets.NewParagraph("", theme.ColorNameWarning),
		epochs:   newEpochs(env),
	}
	for _, label := range []*widgets.Label{p.link, p.created, p.written, p.hour, p.blobs} {
		label.Truncate = true
	}

	p.refusedLink = widgets.NewClickable(p.refused, func() {
		env.Navigate(shell.Link{To: shell.ToLastingRefusals, Stream: p.stream.StreamRef})
	})
	copyLink := widgets.NewCopyButton("", func() string { return p.stream.Link })
	p.rawNameRow = widgets.InfoRow("Name", 0, widgets.Copyable(p.rawName))
	p.blobsRow = widgets.InfoRow("Blobs", 0, p.blobs)
	p.content = container.NewVScroll(widgets.Padded(widgets.VBox(0,
		widgets.Padded(widgets.Field("Readers", widgets.VBox(0, p.refusedLink, p.readers)), 0, 4),
		p.rawNameRow,
		widgets.InfoRow("Identity", 0, widgets.Copyable(p.identity)),
		widgets.InfoRow("Head", 1, p.head, p.link, copyLink.Button),
		widgets.InfoRow("Cursor", 0, widgets.Copyable(p.cursor)),
		p.epochs.content,
		widgets.InfoRow("Size", 0, p.size),
		p.blobsRow,
		widgets.InfoRow("Created", 0, p.created),
		widgets.InfoRow("Last write", 0, p.written),
		widgets.InfoRow("From apps", 0, p.hour, p.hourBars),
	), style.Gap, 6))
	p.content.Hide()
	return p
}

func (p *properties) show(s admin.Stream) {
	p.stream = s
	p.rawName.Set(s.Name)
	p.rawNameRow.Hidden = s.Name == format.StreamName(s.StreamRef) || s.Name == admin.RelayStream
	p.identity.Set(s.Identity)
	p.head.Set(format.Number(s.Head))
	p.link.Set("chain link " + format.Shorten(s.Link, 12))
	p.cursor.Set(admin.HeadCursor(s))

	p.epochs.content.Hidden = s.Kind == admin.KindEvents
	if s.Kind != admin.KindEvents {
		p.epochs.show(s)
	}

	p.size.Set(humanize.Bytes(s.Bytes))
	p.blobs.Set(format.Plural(s.Blobs, "blob", "blobs") + ", " + humanize.Bytes(s.BlobBytes))
	p.blobsRow.Hidden = s.Blobs == 0

	p.created.Set(format.Timestamp(s.CreatedAt, p.env.Now()))
	p.written.Set(format.Timestamp(s.WrittenAt, p.env.Now()))
	p.hour.Set(format.Plural(batchCount(&s.Hour), "batch", "batches") + " " + p.env.ActivityPeriod())
	p.hourBars.Set(chartValues(&s.Hour))
	p.content.Content.Refresh()
}

// showRefused lists the refused readers, which lead to their refusals.
func (p *properties) showRefused(fetches []admin.Fetch) {
	var lines []string
	for _, f := range fetches {
		if f.Refusal != nil {
			lines = append(lines, format.Fetch(f, p.env.Now()))
		}
	}
	p.refused.Set(strings.Join(lines, "\n"))
	p.refusedLink.Hidden = len(lines) == 0
	p.readers.Hidden = len(lines) > 0 && len(lines) == len(fetches)
}

// showReaders lists how far each of the other devices has fetched the stream.
func (p *properties) showReaders(fetches []admin.Fetch) {
	var lines []string
	for _, f := range fetches {
		if f.Refusal == nil {
			lines = append(lines, format.Fetch(f, p.env.Now()))
		}
	}
	if len(fetches) == 0 {
		lines = append(lines, "The relay has recorded no fetch of this stream.")
	}
	p.readers.Set(strings.Join(lines, "\n"))
}
