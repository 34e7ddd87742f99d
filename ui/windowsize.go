package ui

import (
	"log/slog"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/shell"
)

// A saved width or height outside these limits is ignored.
const (
	minWindowSide = 300
	maxWindowSide = 8192
)

// restoreSize gives w its saved size, and returns a function that saves a changed one.
func restoreSize(w fyne.Window, state *shell.State) (save func(*shell.State)) {
	initial := fyne.NewSize(state.Width, state.Height)
	if min(state.Width, state.Height) < minWindowSide || max(state.Width, state.Height) > maxWindowSide {
		initial = fyne.NewSize(1180, 760) // fits a typical laptop screen
	}
	w.Resize(initial)
	return func(state *shell.State) {
		size := w.Canvas().Size()
		if size == initial {
			return
		}
		state.Width, state.Height = size.Components()
		if err := state.Save(); err != nil {
			slog.Warn("cannot save the window size", "error", err)
		}
	}
}
