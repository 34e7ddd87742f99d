package ui

import (
	"context"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// ShowStartupError shows a startup error and a hint in a small window, for users who
// cannot see standard error. It returns when the window is closed or ctx is done. Call
// it from the main goroutine, instead of [Run].
func ShowStartupError(ctx context.Context, message, hint, version string) {
	a := newApp(version, style.Theme{})
	w := a.NewWindow("Hearth")
	w.SetContent(newStartupError(message, hint, w.Close))
	w.SetMaster()
	w.SetFixedSize(true)
	w.Resize(fyne.NewSize(480, 0))
	w.CenterOnScreen()
	stop := context.AfterFunc(ctx, func() { fyne.Do(a.Driver().Quit) })
	defer stop()
	w.ShowAndRun()
}

func newStartupError(message, hint string, quit func()) fyne.CanvasObject {
	logo := canvas.NewImageFromResource(theme.NewErrorThemedResource(style.AppIcon))
	logo.FillMode = canvas.ImageFillContain
	logo.SetMinSize(fyne.NewSquareSize(32))
	title := widgets.Bold("Hearth cannot start")
	title.SizeName = theme.SizeNameSubHeadingText
	lines := widgets.VBox(style.SmallGap, title, widgets.NewParagraph(format.Sentence(message), theme.ColorNameForeground))
	if hint != "" {
		lines.Add(widgets.NewParagraph(format.Sentence(hint), style.ColorMuted))
	}
	button := widgets.NewButton("Quit", quit)
	button.Importance = widget.HighImportance
	return widgets.Padded(widgets.VBox(style.Gap,
		container.NewBorder(nil, nil, container.NewVBox(widgets.Padded(logo, style.SmallGap, 0)), nil, lines),
		container.NewBorder(nil, nil, nil, button),
	), style.Gap, style.Gap)
}
