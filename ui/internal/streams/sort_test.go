package streams

import (
	"fmt"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/test"
	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

func streamNames(list []*admin.Stream) (names []string) {
	for _, s := range list {
		names = append(names, s.Name)
	}
	return names
}

// Ties stay in name order in both directions.
func TestFilterAndSort(t *testing.T) {
	now := time.Now()
	stream := func(name string, head uint64, epoch uint32, bytes uint64, age time.Duration, hour uint16) admin.Stream {
		return admin.Stream{
			Space: format.DefaultSpace, Name: name, Head: head, Epoch: epoch, Bytes: bytes,
			WrittenAt: now.Add(-age), Hour: admin.Hour{59: hour},
		}
	}
	all := []admin.Stream{
		stream("a", 5, 1, 300, time.Hour, 0), stream("b", 9, 2, 100, time.Minute, 7), stream("c", 5, 1, 200, time.Second, 3),
	}
	for _, test := range []struct {
		order widgets.SortOrder
		query string
		want  []string
	}{
		{widgets.SortOrder{Column: byName, Descending: false}, "", []string{"a", "b", "c"}},
		{widgets.SortOrder{Column: byName, Descending: true}, "", []string{"c", "b", "a"}},
		{widgets.SortOrder{Column: byHead, Descending: false}, "", []string{"a", "c", "b"}},
		{widgets.SortOrder{Column: byHead, Descending: true}, "", []string{"b", "a", "c"}},
		{widgets.SortOrder{Column: byEpoch, Descending: true}, "", []string{"b", "a", "c"}},
		{widgets.SortOrder{Column: bySize, Descending: true}, "", []string{"a", "c", "b"}},
		{widgets.SortOrder{Column: byWrite, Descending: true}, "", []string{"c", "b", "a"}},
		{widgets.SortOrder{Column: byHour, Descending: true}, "", []string{"b", "c", "a"}},
		{widgets.SortOrder{Column: byHour, Descending: true}, " C ", []string{"c"}},
		{widgets.SortOrder{Column: byHour, Descending: true}, "none like it", nil},
	} {
		if diff := cmp.Diff(test.want, streamNames(filterAndSort(all, test.query, test.order))); diff != "" {
			t.Errorf("%+v of %q (-want +got):\n%s", test.order, test.query, diff)
		}
	}
	if len(streamColumns.List) != byHour+1 {
		t.Error("a column has no sort key")
	}
}

func TestSortByTitle(t *testing.T) {
	s := newFixture(t)
	s.Write("calendar", "1")
	s.Write("notes", "1", "2")
	s.Reload()
	v := s.View
	uitest.WantText(t, v.body, "Name ↑")
	v.list.Select(0)
	s.Drain()
	for _, title := range uitest.FindAll[*canvas.Text](v.header) {
		if title.Text == "Head" {
			v.header.Tapped(&fyne.PointEvent{Position: title.Position().AddXY(5, 0)})
		}
	}
	uitest.WantText(t, v.body, "Head ↓")
	if diff := cmp.Diff([]string{"notes", "calendar"}, streamNames(v.shown)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if v.index != 1 || v.detail.stream.Name != "calendar" {
		t.Errorf("selected row = %d, want 1", v.index)
	}

	s.Canvas.Focus(v.header)
	for _, key := range []fyne.KeyName{fyne.KeyLeft, fyne.KeyLeft, fyne.KeyReturn} { // the second Left stops at the first column
		v.header.TypedKey(&fyne.KeyEvent{Name: key})
	}
	if v.header.Order != (widgets.SortOrder{Column: byName, Descending: false}) {
		t.Errorf("order = %+v, want ascending by name", v.header.Order)
	}
	v.header.TypedKey(&fyne.KeyEvent{Name: fyne.KeySpace})
	uitest.WantText(t, v.body, "Name ↓")
	test.Tap(v.header) // outside any title
	uitest.WantText(t, v.body, "Name ↓")
}

func BenchmarkFilterAndSort(b *testing.B) {
	all := make([]admin.Stream, 10_000)
	for i := range all {
		all[i] = admin.Stream{Name: fmt.Sprintf("stream-%05d", i), Head: uint64(i * 7919 % 10_007)}
		all[i].Hour[i%60] = uint16(i % 13)
	}
	for _, column := range []int{byName, byHead, byHour} {
		b.Run(streamColumns.List[column].Title, func(b *testing.B) {
			for b.Loop() {
				filterAndSort(all, "stream", widgets.SortOrder{Column: column, Descending: true})
			}
		})
	}
}

// The system stream sorts last and does not replace the instructions for an empty relay.
func TestSystemStream(t *testing.T) {
	s := newFixture(t)
	own := admin.StreamRef{Space: format.DefaultSpace, Name: admin.RelayStream}
	v := s.View
	v.show([]admin.Stream{{StreamRef: own, Kind: admin.KindEvents, Head: 1}}, false)
	uitest.WantText(t, v.body, "No streams yet")
	choose(s, v.body, format.SystemStreamTitle)
	uitest.WantNoText(t, v.body, "No streams yet")
	if v.selected != own || !v.detail.shown {
		t.Errorf("selected %v, want the system stream", v.selected)
	}
	z := admin.StreamRef{Space: format.DefaultSpace, Name: "zebra"}
	for _, descending := range []bool{false, true} {
		shown := filterAndSort([]admin.Stream{{StreamRef: own}, {StreamRef: z}}, "", widgets.SortOrder{Column: byName, Descending: descending})
		if shown[1].StreamRef != own {
			t.Errorf("the system stream is not last (descending: %v)", descending)
		}
	}
}
