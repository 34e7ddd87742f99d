package widgets

import (
	"slices"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/uitest"
)

func TestDropDown(t *testing.T) {
	w := uitest.NewWindow(t)
	var got []string
	d := NewDropDown([]string{"a", "b", "c"}, func(s string) { got = append(got, s) })
	d.Selected = "b"
	w.SetContent(VBox(0, d))
	w.Canvas().Focus(d)
	shapes := uitest.FindAll[*canvas.Rectangle](d)
	if shapes[0].FillColor != theme.Color(theme.ColorNameInputBackground) || shapes[len(shapes)-1].StrokeColor != theme.Color(theme.ColorNamePrimary) {
		t.Error("focus must change the border and keep the fill")
	}
	press(w, fyne.KeySpace, fyne.KeyUp, fyne.KeyEscape)
	press(w, fyne.KeySpace, fyne.KeyDown, fyne.KeyDown, fyne.KeyReturn)
	d.Tapped(nil)
	uitest.FindAll[*Clickable](w.Canvas().Overlays().Top())[0].Tapped(nil)
	if !slices.Equal(got, []string{"c", "a"}) || w.Canvas().Overlays().Top() != nil {
		t.Errorf("selected %q, want c, a and a closed menu", got)
	}
}
