package ui

import (
	"cmp"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"

	"hearth/relay/console"
)

// maxActiveStreams is the number of rows that fit next to the storage card.
const maxActiveStreams = 5

// activeStream is a stream and its writes in the last hour.
type activeStream struct {
	stream console.Stream
	sum    int // batches
}

// mostActive returns the streams with the most writes in the last hour, excluding the system
// stream.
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
	rows      []*activeRow
	lines     *fyne.Container
	emptyView *fyne.Container
	content   fyne.CanvasObject
}

type activeRow struct {
	*clickable
	ref   console.StreamRef
	name  *label
	hour  *barChart
	count *label
}

func newActiveList(open func(console.StreamRef)) *activeList {
	l := &activeList{open: open, lines: vBox(0), emptyView: padded(newParagraph("No recent writes.", colorMuted), smallGap, 4)}
	l.content = vBox(0, l.emptyView, l.lines)
	return l
}

func (l *activeList) newRow() *activeRow {
	r := &activeRow{name: bold(""), hour: newBarChart(fyne.NewSize(96, 16)), count: newLabel("", colorMuted)}
	r.name.truncate, r.name.truncateMiddle = true, true
	count := fixedWidth(48, container.NewBorder(nil, nil, nil, r.count))
	line := newContainer(activeRowLayout{hBoxLayout{space: 12, stretch: r.name}}, r.name, r.hour, count)
	r.clickable = newClickable(newContainer(fixedHeight(32), padded(line, smallGap, 0)), func() { l.open(r.ref) })
	return r
}

// activeRowLayout arranges a name, a chart and a count. It hides the chart in a narrow row.
type activeRowLayout struct{ hBoxLayout }

// minWidthForChart leaves enough space for most names.
const minWidthForChart = 320

func (l activeRowLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	objects[1].(*barChart).Hidden = size.Width < minWidthForChart
	l.hBoxLayout.Layout(objects, size)
}

func (l *activeList) show(all []console.Stream) {
	list := mostActive(all)
	for len(l.rows) < len(list) {
		l.rows = append(l.rows, l.newRow())
		l.lines.Add(l.rows[len(l.rows)-1].clickable)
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
	r.name.set(fullName(r.ref))
	values := make([]float64, len(b.stream.Hour))
	for i, n := range b.stream.Hour {
		values[i] = float64(n)
	}
	r.hour.set(values)
	r.count.set(number(b.sum))
}
