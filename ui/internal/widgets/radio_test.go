package widgets

import (
	"slices"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/ui/internal/uitest"
)

func TestRadioButtonsKeepOneChecked(t *testing.T) {
	w := uitest.NewWindow(t)
	var selected []int
	group := NewRadioButtons([]string{"Day", "Week"}, func(i int) { selected = append(selected, i) })
	saved := false
	ShowDialog(w, "Period", fyne.Size{}, VBox(0, group[0], group[1]), PrimaryButton("Save", func() { saved = true }))

	for _, i := range []int{0, 1, 1} {
		test.Tap(group[i])
		if !group[i].Checked || group[1-i].Checked {
			t.Errorf("after a tap on button %d, the buttons are %v and %v", i, group[0].Checked, group[1].Checked)
		}
	}
	if want := []int{0, 1, 1}; !slices.Equal(selected, want) {
		t.Errorf("selected %v, want %v", selected, want)
	}

	w.Canvas().Focus(group[0])
	if !group[0].ring.focused {
		t.Error("the focused button has no ring")
	}
	HandleDialogKey(w.Canvas(), fyne.KeyReturn)
	if !saved {
		t.Error("Enter did not press the dialog's primary button")
	}
}
