package widgets

import (
	"image"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
)

func TestCallbackPanics(t *testing.T) {
	w := uitest.NewWindow(t)
	SetErrorWindow(w)
	fault := func() { panic("out of order") }
	fails := func(string) { fault() }
	choice := NewDropDown([]string{"a", "b"}, fails)
	typed := widget.NewEntry()
	typed.OnChanged = GuardArg(fails)
	for name, do := range map[string]func(){
		"button": func() { test.Tap(NewButton("Go", fault)) },
		"icon":   func() { test.Tap(NewIconButton("Go", style.AppIcon, fault)) },
		"check":  func() { test.Tap(NewCheck("On", func(bool) { fault() })) },
		"select": func() { choice.SetSelected("b") },
		"entry":  func() { typed.SetText("b") },
		"line":   func() { test.Tap(NewClickable(NewLabel("Go", style.ColorMuted), fault)) },
		"menu":   NewMenuItem("Go", fault).Action,
	} {
		do()
		top := w.Canvas().Overlays().Top()
		if top == nil {
			t.Errorf("%s: no dialog", name)
			continue
		}
		uitest.WantText(t, top, "Something went wrong", "Internal error: out of order.", "The relay is still running.")
		test.Tap(uitest.FindButton(t, top, "Close"))
	}
}

// A row that panics shows the error in its place.
func TestFaultyRow(t *testing.T) {
	uitest.UseApp()
	list := NewRowList(&Columns{List: []Column{{}}}, style.RowHeight, faultyRows{})
	w := test.NewTempWindow(t, list)
	w.Resize(list.MinSize().AddWidthHeight(800, 200))
	uitest.WantText(t, list, "Internal error: out of order.")
}

// A raster that panics stays blank.
func TestFaultyDrawing(t *testing.T) {
	d := newRasterRenderer(fyne.NewSize(4, 2), func(int, int) image.Image { panic("out of order") })
	if got := d.Objects()[0].(*canvas.Raster).Generator(4, 2).Bounds(); got != image.Rect(0, 0, 4, 2) {
		t.Errorf("bounds = %v, want 4x2", got)
	}
}

type faultyRows struct{}

func (faultyRows) Count() int       { return 3 }
func (faultyRows) Row(int) RowState { panic("out of order") }
func (faultyRows) SelectedRow() int { return -1 }
func (faultyRows) SelectRow(int)    {}
