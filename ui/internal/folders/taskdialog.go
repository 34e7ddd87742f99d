package folders

import (
	"context"
	"errors"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// taskDialog is a form whose button starts slow work. It shows the progress, and then the
// result, or the form again with the error. Closing it cancels the work.
type taskDialog struct {
	dialog    *widgets.PagedDialog
	preparing *shell.Job // loads what the form shows
	task      *shell.ProgressTask
	message   *widgets.Paragraph
	form      *fyne.Container
}

func newTaskDialog(v *Screen, title, action string, submit func()) *taskDialog {
	d := &taskDialog{preparing: new(shell.Job), message: widgets.NewMessage(theme.ColorNameError)}
	d.dialog = widgets.NewPagedDialog(v.window, title, 600, func() {
		d.preparing.Cancel()
		d.task.Cancel()
	})

	d.task = shell.NewProgressTask(v.env, action, submit)
	d.task.OnResize = func() {}
	d.task.OnFailure = d.showError
	d.task.OnProgress = func(done, total uint64) { d.message.Set("Working… " + format.Number(100*done/max(total, 1)) + " %") }
	return d
}

// showCancelOnly shows a text in place of the form.
func (d *taskDialog) showCancelOnly(text string) {
	d.message.SetColored(text, style.ColorMuted)
	d.message.Show()
	d.form = widgets.Page(d.message, widgets.ButtonRow(widgets.NewButton("Cancel", d.dialog.Close)))
	d.dialog.Show(d.form, nil)
}

func (d *taskDialog) setForm(focus fyne.Focusable, parts ...fyne.CanvasObject) {
	d.form = widgets.Page(append(parts, d.message, widgets.ButtonRow(widgets.NewButton("Cancel", d.dialog.Close), d.task.Button))...)
	d.dialog.Show(d.form, focus)
}

// start runs work, which returns the text of its result, or "" to close the dialog.
func (d *taskDialog) start(work func(ctx context.Context, progress func(done, total uint64)) (string, error)) {
	d.startTask(func(ctx context.Context, progress func(done, total uint64)) (func(), error) {
		text, err := work(ctx, progress)
		return func() { d.showResult(text) }, err
	})
}

// startTask is like start, but work returns a function that shows its result.
func (d *taskDialog) startTask(work func(ctx context.Context, progress func(done, total uint64)) (func(), error)) {
	d.task.Start(work)
	d.message.SetColored("Working…", style.ColorMuted)
	d.message.Show()
	d.dialog.Show(widgets.Page(d.message, d.task.ProgressRow), nil)
}

// showError shows the form with err, which may be nil.
func (d *taskDialog) showError(err error) {
	text := printable(format.Error(err))
	if errors.Is(err, context.Canceled) {
		text = "Stopped. Start again to finish."
	}
	d.message.SetColored(text, theme.ColorNameError)
	d.message.SetOrHide(text)
	d.dialog.Show(d.form, nil)
}

func (d *taskDialog) showResult(text string) {
	if text == "" {
		d.dialog.Close()
		return
	}
	done := widgets.PrimaryButton("Done", d.dialog.Close)
	d.dialog.Show(widgets.Page(widgets.NewParagraph(printable(text), theme.ColorNameForeground), widgets.ButtonRow(done)), done)
}
