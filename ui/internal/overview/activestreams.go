package overview

import (
	"cmp"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxActiveStreams is the number of rows that fit next to the storage card.
const maxActiveStreams = 5

// activeStream is a stream and its writes in the last hour.
type activeStream struct {
	stream console.Stream
	sum    int // batches
}

// mostActive returns the streams with the most writes in the last hour, excluding the
// system stream.
func mostActive(all []console.Stream) []activeStream {
	var list []activeStream
	for _, s := range all {
		sum := 0
		for _, n := range s.Hour {
			sum += int(n)
		}
		if sum > 0 && s.Name != console.RelayStream {
			list = append(list, activeStream{s, sum})
		}
	}
	// The input is sorted by name, which breaks ties.
	slices.SortStableFunc(list, func(a, b activeStream) int { return cmp.Compare(b.sum, a.sum) })
	return list[:min(len(list), maxActiveStreams)]
}

// activeList shows the most active streams as links.
type activeList struct {
	open      func(console.StreamRef)
	period    *widgets.Label
	rows      []*activeRow
	lines     *fyne.Container
	emptyView *fyne.Container
	content   fyne.CanvasObject
}

type activeRow struct {
	*widgets.Clickable
	ref   console.StreamRef
	name  *widgets.Label
	hour  *widgets.BarChart
	count *widgets.Label
}

func newActiveList(open func(console.StreamRef)) *activeList {
	l := &activeList{
		open:      open,
		period:    widgets.Caption(""),
		lines:     widgets.VBox(0),
		emptyView: widgets.Padded(widgets.NewParagraph("No writes in this period.", style.ColorMuted), style.SmallGap, 4),
	}
	l.content = widgets.VBox(0, l.emptyView, l.lines)
	return l
}

func (l *activeList) newRow() *activeRow {
	r := &activeRow{
		name:  widgets.Bold(""),
		hour:  widgets.NewBarChart(fyne.NewSize(96, 16)),
		count: widgets.NewLabel("", style.ColorMuted),
	}
	r.name.Truncate, r.name.TruncateMiddle = true, true
	count := widgets.FixedWidth(48, container.NewBorder(nil, nil, nil, r.count))
	line := widgets.NewContainer(activeRowLayout{widgets.HBoxLayout{Space: 12, Stretch: r.name}}, r.name, r.hour, count)
	r.Clickable = widgets.NewClickable(
		widgets.NewContainer(widgets.FixedHeight(32), widgets.Padded(line, style.SmallGap, 0)),
		func() { l.open(r.ref) },
	)
	return r
}

// activeRowLayout arranges a name, a chart and a count. It hides the chart in a narrow row.
type activeRowLayout struct{ widgets.HBoxLayout }

// minWidthForChart leaves enough space for most names.
const minWidthForChart = 320

func (l activeRowLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	objects[1].(*widgets.BarChart).Hidden = size.Width < minWidthForChart
	l.HBoxLayout.Layout(objects, size)
}

func (l *activeList) show(all []console.Stream) {
	list := mostActive(all)
	for len(l.rows) < len(list) {
		l.rows = append(l.rows, l.newRow())
		l.lines.Add(l.rows[len(l.rows)-1].Clickable)
	}
	for i, r := range l.rows {
		r.Hidden = i >= len(list)
		if !r.Hidden {
			r.show(list[i])
		}
	}
	l.emptyView.Hidden = len(list) > 0
}

func (r *activeRow) show(b activeStream) {
	r.ref = b.stream.StreamRef
	r.name.Set(format.FullName(r.ref))
	values := make([]float64, len(b.stream.Hour))
	for i, n := range b.stream.Hour {
		values[i] = float64(n)
	}
	r.hour.Set(values)
	r.count.Set(format.Number(b.sum))
}
