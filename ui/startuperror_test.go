package ui

import (
	"testing"

	"fyne.io/fyne/v2/test"

	"hearth/ui/internal/uitest"
)

func TestStartupError(t *testing.T) {
	uitest.UseApp()
	quit := false
	content := newStartupError("port 80 is in use", "stop that program", func() { quit = true })
	uitest.WantText(t, content, "Hearth cannot start", "Port 80 is in use.", "Stop that program.")
	test.Tap(uitest.FindButton(t, content, "Quit"))
	if !quit {
		t.Error("Quit does nothing")
	}
}
