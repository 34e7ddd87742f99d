package refusals

import (
	"context"
	"slices"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/relay/protocol"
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
		list, err := readFetches(ctx, env, l.Stream)
		list = slices.DeleteFunc(list, func(f admin.Fetch) bool { return !l.Selects(f) })
		if len(list) == 0 { // they have just ended
			return env.Reload, err
		}
		for i, f := range list {
			if env.Link != nil && f.KeyID != "" && f.KeyID == env.Link.DeviceStatus().KeyID {
				list[i].Device = "this computer"
			}
		}
		return func() { showDialog(env, w, list) }, err
	}, func(err error) { widgets.ShowError(w, "Cannot read the refusal", err) })
}

// readFetches returns the states of the devices. A computer that is not an administrator knows only its own refusals.
func readFetches(ctx context.Context, env *shell.Env, stream admin.StreamRef) ([]admin.Fetch, error) {
	if env.Owner == nil {
		return env.Link.DeviceStatus().OwnRefusals(), nil
	}
	return env.Owner.Fetches(ctx, stream)
}

func showDialog(env *shell.Env, w fyne.Window, list []admin.Fetch) {
	var dialog *widgets.Dialog
	var ids []admin.FetchID
	rows := widgets.VBox(2 * style.Gap)
	for _, f := range list[:min(len(list), pageSize)] {
		row := newRefusalRow(env, func(l shell.Link) {
			dialog.Hide()
			env.Navigate(l)
		})
		row.set(*f.Refusal, false, env)
		row.title.Set(action(f))
		row.title.Hidden = len(list) == 1 // the dialog's title says it
		row.advice.Hidden = isOutdated(f) // it would repeat the action
		rows.Add(row.body)
		ids = append(ids, f.ID())
	}

	dismiss := widgets.NewButton("Dismiss", func() {
		env.RunAsync(func(ctx context.Context) (func(), error) { return env.Reload, env.Owner.DismissRefusals(ctx, ids) },
			func(err error) { widgets.ShowError(w, "Cannot dismiss the refusal", err) })
	})
	dismiss.Hidden = env.Owner == nil

	title := "What these devices need"
	if len(list) == 1 {
		title = action(list[0])
	}
	size := fyne.NewSize(min(dialogWidth, w.Canvas().Size().Width), 0)
	dialog = widgets.ShowDialog(w, title, size, rows, dismiss, widgets.CloseButton())
}

func isOutdated(f admin.Fetch) bool { return f.Refusal.Code == protocol.EpochBehind }

// action names the device of a lasting refusal, and what it needs.
func action(f admin.Fetch) string {
	device := format.ShortenMiddle(f.Reader(), format.MaxTitleLen)
	if isOutdated(f) {
		return "Update the app on " + device
	}
	return "Let " + device + " send its changes again"
}
