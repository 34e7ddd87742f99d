package ui

import (
	"hearth/internal/manual"
	"hearth/ui/internal/platform"
	"hearth/ui/internal/widgets"
)

func (v *mainWindow) manualButton() *widgets.Button {
	return widgets.NewButton("Open manual", func() { v.openManual(manual.Find()) })
}

// openManual shows the manual's first page in the browser. index is empty if there is no manual.
func (v *mainWindow) openManual(index string) {
	if index == "" {
		const text = `The packages, "make install" and "make run" include the manual. Its pages are also in the folder docs of Hearth's source.`
		widgets.ShowMessage(v.window, "The manual is not installed", text, widgets.CloseButton())
		return
	}

	err := platform.OpenPage(index)
	if err != nil {
		widgets.ShowError(v.window, "Open manual", err)
	}
}
