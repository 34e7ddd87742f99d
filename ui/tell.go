package ui

import (
	"context"
	"os"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/app"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// ShowStartupError shows a startup error and a hint in a small window, for users who cannot see standard
// error. It returns when the window is closed or ctx is done. Call it from the main
// goroutine, instead of [Run].
func ShowStartupError(ctx context.Context, message, hint, version string) {
	a := newApp(version, hearthTheme{})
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
	logo := canvas.NewImageFromResource(theme.NewErrorThemedResource(appIcon))
	logo.FillMode = canvas.ImageFillContain
	logo.SetMinSize(fyne.NewSquareSize(32))
	title := bold("Hearth cannot start")
	title.sizeName = theme.SizeNameSubHeadingText
	lines := vBox(smallGap, title, newParagraph(sentence(message), theme.ColorNameForeground))
	if hint != "" {
		lines.Add(newParagraph(sentence(hint), colorMuted))
	}
	button := newButton("Quit", quit)
	button.Importance = widget.HighImportance
	return padded(vBox(gap,
		container.NewBorder(nil, nil, container.NewVBox(padded(logo, smallGap, 0)), nil, lines),
		container.NewBorder(nil, nil, nil, button),
	), gap, gap)
}

// newApp creates the Fyne app. A process can have only one.
func newApp(version string, th fyne.Theme) fyne.App {
	disableBusAutostart()
	// Fyne creates its own cache folder but not the parent.
	if cache, err := os.UserCacheDir(); err == nil {
		_ = os.MkdirAll(cache, 0o700) // Fyne logs an unusable cache folder
	}
	app.SetMetadata(fyne.AppMetadata{ID: appID, Name: "Hearth", Version: version, Icon: appIcon})
	a := app.NewWithID(appID)
	a.Settings().SetTheme(th)
	a.SetIcon(appIcon)
	return a
}
