package widgets

import (
	"slices"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/uitest"
)

func TestEveryControlHasTheRing(t *testing.T) {
	w := uitest.NewWindow(t)
	isRing := func(r *canvas.Rectangle) bool {
		return r.StrokeWidth == ringWidth && r.StrokeColor == theme.Color(theme.ColorNamePrimary) && r.Size().Width > 0
	}

	for _, control := range []fyne.CanvasObject{
		NewButton("Quit", func() {}),
		NewCheck("Quit", func(bool) {}),
		NewClickable(Bold("Quit"), func() {}),
		NewDropDown(nil, func(string) {}),
		NewEntry(),
		NewSuggestEntry(""),
		NewSortHeader(&Columns{List: []Column{{Title: "Name"}}}, func(SortOrder) {}),
	} {
		w.SetContent(VBox(0, control))
		w.Canvas().FocusNext()
		if !slices.ContainsFunc(uitest.FindAll[*canvas.Rectangle](control), isRing) {
			t.Errorf("a focused %T has no ring", control)
		}

		w.Canvas().Unfocus()
		if slices.ContainsFunc(uitest.FindAll[*canvas.Rectangle](control), isRing) {
			t.Errorf("a %T keeps the ring without the focus", control)
		}
	}
}

func TestFocusedPrimaryButtonStandsApartFromItsRing(t *testing.T) {
	w := uitest.NewWindow(t)
	b := PrimaryButton("Quit", func() {})
	w.SetContent(HBox(0, b))
	background := uitest.FindAll[*canvas.Rectangle](b)[0]
	b.Refresh()
	fill := background.FillColor

	w.Canvas().FocusNext()
	if background.StrokeWidth <= ringWidth || background.FillColor != fill {
		t.Errorf("margin %v and fill %v, want a gap and the fill %v", background.StrokeWidth, background.FillColor, fill)
	}
	w.Canvas().Unfocus()
	if background.StrokeWidth != 0 {
		t.Error("the gap stays without the focus")
	}
}
