package automations

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/hooks"
)

// hooksView adapts the Hooks tab to tabView.
type hooksView struct{ *hooks.Tab }

func (v hooksView) content() fyne.CanvasObject { return v.Content }

func (v hooksView) reload() { v.Reload() }

// refreshTimes does nothing, because polling updates the times.
func (hooksView) refreshTimes() {}
