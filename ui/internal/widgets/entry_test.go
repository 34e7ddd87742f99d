package widgets

import (
	"testing"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/uitest"
)

func TestEntryIgnoresTheSpaceThatOpenedItsDialog(t *testing.T) {
	e := NewEntry()
	uitest.NewWindow(t).SetContent(e)
	e.TypedRune(' ')

	e.TypedKey(&fyne.KeyEvent{Name: fyne.KeySpace})
	e.TypedRune(' ')
	if e.Text != " " {
		t.Errorf("the text is %q, want only the space that was typed into the field", e.Text)
	}
}
