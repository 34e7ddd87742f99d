package ui

import (
	"fmt"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"github.com/google/go-cmp/cmp"

	"hearth/relay/console"
)

func streamNames(list []*console.Stream) (names []string) {
	for _, s := range list {
		names = append(names, s.Name)
	}
	return names
}

// Ties stay in name order in both directions.
func TestFilterAndSort(t *testing.T) {
	now := time.Now()
	stream := func(name string, head uint64, epoch uint32, bytes uint64, age time.Duration, hour uint16) console.Stream {
		return console.Stream{
			StreamRef: console.StreamRef{Space: defaultSpace, Name: name}, Head: head, Epoch: epoch, Bytes: bytes,
			WrittenAt: now.Add(-age), Hour: console.Hour{59: hour},
		}
	}
	all := []console.Stream{
		stream("a", 5, 1, 300, time.Hour, 0), stream("b", 9, 2, 100, time.Minute, 7), stream("c", 5, 1, 200, time.Second, 3),
	}
	for _, test := range []struct {
		order sortOrder
		query string
		want  []string
	}{
		{sortOrder{byName, false}, "", []string{"a", "b", "c"}},
		{sortOrder{byName, true}, "", []string{"c", "b", "a"}},
		{sortOrder{byEntries, false}, "", []string{"a", "c", "b"}},
		{sortOrder{byEntries, true}, "", []string{"b", "a", "c"}},
		{sortOrder{byEpoch, true}, "", []string{"b", "a", "c"}},
		{sortOrder{bySize, true}, "", []string{"a", "c", "b"}},
		{sortOrder{byWrite, true}, "", []string{"c", "b", "a"}},
		{sortOrder{byHour, true}, "", []string{"b", "c", "a"}},
		{sortOrder{byHour, true}, " C ", []string{"c"}},
		{sortOrder{byHour, true}, "none like it", nil},
	} {
		if diff := cmp.Diff(test.want, streamNames(filterAndSort(all, test.query, test.order))); diff != "" {
			t.Errorf("%+v of %q (-want +got):\n%s", test.order, test.query, diff)
		}
	}
	if len(streamColumns.list) != byHour+1 {
		t.Error("a column has no sort key")
	}
}

func TestSortByTitle(t *testing.T) {
	s := newFixture(t)
	s.write("calendar", "1")
	s.write("notes", "1", "2")
	s.reload()
	v := s.window.streams
	wantText(t, v.body, "Name ↑")
	v.list.selectRow(0)
	s.drain()
	span := streamColumns.spans(v.header.Size().Width)[byEntries]
	v.header.Tapped(&fyne.PointEvent{Position: fyne.NewPos(span.x+5, 10)})
	wantText(t, v.body, "Entries ↓")
	if diff := cmp.Diff([]string{"notes", "calendar"}, streamNames(v.shown)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if v.index != 1 || v.detail.stream.Name != "calendar" {
		t.Errorf("selected row = %d, want 1", v.index)
	}

	s.canvas.Focus(v.header)
	for _, key := range []fyne.KeyName{fyne.KeyLeft, fyne.KeyLeft, fyne.KeyReturn} { // the second Left stops at the first column
		v.header.TypedKey(&fyne.KeyEvent{Name: key})
	}
	if v.header.order != (sortOrder{byName, false}) {
		t.Errorf("order = %+v, want ascending by name", v.header.order)
	}
	v.header.TypedKey(&fyne.KeyEvent{Name: fyne.KeySpace})
	wantText(t, v.body, "Name ↓")
	test.Tap(v.header) // outside any title
	wantText(t, v.body, "Name ↓")
}

func BenchmarkFilterAndSort(b *testing.B) {
	all := make([]console.Stream, 10_000)
	for i := range all {
		all[i] = console.Stream{StreamRef: console.StreamRef{Name: fmt.Sprintf("stream-%05d", i)}, Head: uint64(i * 7919 % 10_007)}
		all[i].Hour[i%60] = uint16(i % 13)
	}
	for _, column := range []int{byName, byEntries, byHour} {
		b.Run(streamColumns.list[column].title, func(b *testing.B) {
			for b.Loop() {
				filterAndSort(all, "stream", sortOrder{column, true})
			}
		})
	}
}
