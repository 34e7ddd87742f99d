package refusals

import (
	"context"
	"slices"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const dialogWidth = 760

// ShowLasting opens a dialog with the lasting refusals that l selects. The list of recent refusals
// may have dropped them.
func ShowLasting(env *shell.Env, w fyne.Window, l shell.Link) {
	env.RunAsync(func(ctx context.Context) (func(), error) {
		list, err := env.Owner.Fetches(ctx, l.Stream)
		list = slices.DeleteFunc(list, func(f admin.Fetch) bool { return f.Refusal == nil || l.Key != "" && f.KeyID != l.Key })
		if len(list) == 0 { // they have just ended
			return env.Reload, err
		}
		return func() { showDialog(env, w, list) }, err
	}, func(err error) { widgets.ShowError(w, "Cannot read the refusal", err) })
}

func showDialog(env *shell.Env, w fyne.Window, list []admin.Fetch) {
	var dialog *widgets.Dialog
	var ids []admin.FetchID
	rows := widgets.VBox(0)
	for _, f := range list[:min(len(list), pageSize)] {
		row := newRefusalRow(env, func(l shell.Link) {
			dialog.Hide()
			env.Navigate(l)
		})
		row.set(*f.Refusal, false, env)
		if len(list) > 1 { // otherwise the title says it
			heading := widgets.Bold(format.Refused([]admin.Fetch{f}))
			heading.Truncate = true
			rows.Add(widgets.Padded(heading, style.Gap, 0))
		}
		rows.Add(row.content)
		ids = append(ids, f.ID())
	}

	dismiss := widgets.NewButton("Dismiss", func() {
		env.RunAsync(func(ctx context.Context) (func(), error) { return env.Reload, env.Owner.DismissRefusals(ctx, ids) },
			func(err error) { widgets.ShowError(w, "Cannot dismiss the refusal", err) })
	})
	size := fyne.NewSize(min(dialogWidth, w.Canvas().Size().Width), 0)
	dialog = widgets.ShowDialog(w, format.Refused(list), size, rows, dismiss, widgets.CloseButton())
}
