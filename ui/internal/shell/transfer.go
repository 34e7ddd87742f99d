package shell

import (
	"context"
	"errors"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

const transferWidth = 520

// Transfer describes the reading or writing of a large file.
type Transfer struct {
	Title  string
	Noun   string                          // starts the messages, as in "Export failed."
	Amount func(done, total uint64) string // formats the progress
}

// Run runs work behind a dialog that shows its progress and then its result.
// Closing the dialog cancels it.
func (t Transfer) Run(env *Env, w fyne.Window, work func(ctx context.Context, progress func(done, total uint64)) (result string, err error)) {
	task := NewProgressTask(env, "", func() {})
	d := widgets.NewPagedDialog(w, t.Title, transferWidth, task.Cancel)
	finish := func(text string, color fyne.ThemeColorName) {
		closeButton := widgets.PrimaryButton("Close", d.Close)
		d.Show(widgets.Page(widgets.NewParagraph(text, color), widgets.ButtonRow(closeButton)), closeButton)
		env.Reload()
	}
	status := widgets.NewLabel(t.Noun+" in progress…", theme.ColorNameForeground)
	task.OnResize = func() {}
	task.OnProgress = func(done, total uint64) {
		status.Set(t.Noun + " in progress… " + t.Amount(done, total))
	}
	task.OnFailure = func(err error) {
		if errors.Is(err, context.Canceled) {
			finish(t.Noun+" cancelled. You can safely start it again.", theme.ColorNameForeground)
			return
		}
		finish(t.Noun+" failed. "+format.Error(err), theme.ColorNameError)
	}
	d.Open()
	task.Start(func(ctx context.Context, progress func(done, total uint64)) (func(), error) {
		result, err := work(ctx, progress)
		return func() { finish(result, theme.ColorNameForeground) }, err
	})
	d.Show(widgets.Page(status, task.ProgressRow), nil)
}
