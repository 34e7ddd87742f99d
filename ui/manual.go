package ui

import (
	"hearth/internal/manual"
	"hearth/ui/internal/platform"
	"hearth/ui/internal/widgets"
)

func (v *mainWindow) manualButton() *widgets.Button {
	return widgets.NewButton("Open manual", func() { v.openManual(manual.Find()) })
}

// openManual shows a page of the manual in the browser. page is empty if there is no manual.
func (v *mainWindow) openManual(page string) {
	if page == "" {
		const text = `The packages, "make install" and "make run" include the manual. Its pages are also in the folder docs of Hearth's source.`
		widgets.ShowMessage(v.window, "The manual is not installed", text, widgets.CloseButton())
		return
	}

	err := platform.OpenPage(page)
	if err != nil {
		widgets.ShowError(v.window, "Open manual", err)
	}
}
