package widgets

import (
	"testing"

	"hearth/ui/internal/uitest"
)

func TestEscapeCancelsWork(t *testing.T) {
	uitest.UseApp()
	w := uitest.NewWindow(t)
	d := NewPagedDialog(w, "Restore", messageWidth, func() {})
	d.Open()

	cancelled := 0
	d.ShowCancellable(Bold("Verifying…"), func() { cancelled++ })
	CloseTopDialog(w.Canvas())
	if cancelled != 1 || !d.IsOpen() {
		t.Fatalf("during the work: cancelled %d times, open = %t", cancelled, d.IsOpen())
	}

	d.Show(Bold("Cancelled."), nil)
	CloseTopDialog(w.Canvas())
	if cancelled != 1 || d.IsOpen() {
		t.Errorf("after the work: cancelled %d times, open = %t", cancelled, d.IsOpen())
	}
}
