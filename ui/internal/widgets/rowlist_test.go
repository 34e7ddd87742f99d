package widgets

import (
	"fmt"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/internal/testutil/alloctest"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
)

// numberRows is a RowModel whose rows show their index.
type numberRows struct{ n, index int }

func (r *numberRows) Count() int         { return r.n }
func (r *numberRows) Row(i int) RowState { return RowState{Cells: []string{fmt.Sprint(i)}} }
func (r *numberRows) SelectedRow() int   { return r.index }
func (r *numberRows) SelectRow(i int)    { r.index = i }

func openList(t *testing.T, n int) (*RowList, *numberRows, fyne.CanvasObject) {
	t.Helper()
	uitest.UseApp()
	rows := &numberRows{n: n, index: -1}
	l := NewRowList(&Columns{List: []Column{{}}, MinFlexWidth: 10}, style.DenseRowHeight, rows)
	o := l.Content()
	test.NewTempWindow(t, o).Resize(fyne.NewSize(300, 330))
	return l, rows, o
}

func TestListByKeyboard(t *testing.T) {
	l, rows, _ := openList(t, 100)
	l.FocusGained()
	if rows.index != 0 {
		t.Fatalf("selected row on focus = %d, want 0", rows.index)
	}
	for _, step := range []struct {
		key  fyne.KeyName
		want int
	}{
		{fyne.KeyUp, 0},
		{fyne.KeyDown, 1},
		{fyne.KeyPageDown, 10},
		{fyne.KeyEnd, 99},
		{fyne.KeyDown, 99},
		{fyne.KeyPageUp, 90},
		{fyne.KeyHome, 0},
		{fyne.KeyTab, 0},
	} {
		l.TypedKey(&fyne.KeyEvent{Name: step.key})
		if rows.index != step.want {
			t.Errorf("%s selects row %d, want %d", step.key, rows.index, step.want)
		}
	}
	empty, none, _ := openList(t, 0)
	empty.FocusGained()
	empty.TypedKey(&fyne.KeyEvent{Name: fyne.KeyDown})
	if none.index != -1 {
		t.Error("a row of an empty list is selected")
	}
}

func TestListByPointer(t *testing.T) {
	_, rows, o := openList(t, 100)
	test.TapCanvas(fyne.CurrentApp().Driver().CanvasForObject(o), fyne.NewPos(100, 3*(style.DenseRowHeight+1)+10))
	if rows.index != 3 {
		t.Errorf("row %d is selected, want 3", rows.index)
	}
}

// Rows stay evenly spaced at the end of the longest list, where float32 is imprecise.
func TestLongestList(t *testing.T) {
	for _, n := range []int{1_000_000, MaxRows, 2 * MaxRows} {
		l, _, o := openList(t, n)
		l.ScrollToBottom()
		last, seen, end := float32(0), 0, false
		walk(o, 0, func(r *Row, y float32) {
			if seen > 0 && y-last != style.DenseRowHeight+1 {
				t.Errorf("%d rows: row %s is %v below the previous one, want 32", n, r.State.Cells[0], y-last)
			}
			last = y
			seen++
			end = end || r.State.Cells[0] == fmt.Sprint(min(n, MaxRows)-1)
		})
		if seen < 10 || !end {
			t.Errorf("%d rows: the last rows are not shown", n)
		}
	}
}

// walk calls f for each row in o with its vertical position.
func walk(o fyne.CanvasObject, y float32, f func(*Row, float32)) {
	y += o.Position().Y
	switch o := o.(type) {
	case *Row:
		f(o, y)
	case fyne.Widget:
		for _, child := range test.WidgetRenderer(o).Objects() {
			walk(child, y, f)
		}
	case *fyne.Container:
		for _, child := range o.Objects {
			walk(child, y, f)
		}
	}
}

// Inserted rows shift the offset unless the list is at the top.
func TestPreserveScroll(t *testing.T) {
	l, rows, _ := openList(t, 1000)
	rows.n += 3
	l.Refresh()
	l.PreserveScroll(3)
	if got := l.GetScrollOffset(); got != 0 {
		t.Errorf("offset = %v, want 0", got)
	}
	l.ScrollToOffset(640)
	rows.n += 3
	l.Refresh()
	l.PreserveScroll(3)
	if got, want := l.GetScrollOffset(), float32(640+3*32); got != want {
		t.Errorf("offset = %v, want %v", got, want)
	}
}

// Showing a list repeatedly must not reload fonts.
func TestListSharesFonts(t *testing.T) {
	_, _, o := openList(t, 3)
	canvas := fyne.CurrentApp().Driver().CanvasForObject(o)
	show := func() {
		o.Refresh()
		canvas.Capture()
	}
	show() // load the shared fonts

	allocated := alloctest.Bytes(func() {
		for range 10 {
			show()
		}
	})
	if allocated > 16<<20 {
		t.Errorf("a list that was shown 10 times allocated %d MiB", allocated>>20)
	}
}

func TestListActivation(t *testing.T) {
	l, _, _ := openList(t, 3)
	var activated []int
	l.OnActivate = func(i int) { activated = append(activated, i) }

	l.TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn}) // nothing is selected
	l.Select(2)
	l.Select(1)
	l.TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
	l.lastClick = time.Now().Add(time.Hour) // however slow the test is
	l.Select(1)
	if fmt.Sprint(activated) != "[1 1]" {
		t.Errorf("activated rows = %v, want [1 1]", activated)
	}
}
