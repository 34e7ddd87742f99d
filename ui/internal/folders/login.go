package folders

import (
	"context"

	"hearth/relay/admin"
	"hearth/ui/internal/widgets"
)

// offersLogin reports whether the next folder is the first, and nothing starts Hearth at login. An
// entry for another data folder counts, because a new one would replace it. Call it off the UI thread.
func (v *Screen) offersLogin(ctx context.Context) bool {
	var values admin.Values
	var err error
	switch env := v.env; {
	case len(env.Folders.List()) > 0:
	case env.Link != nil:
		values.Desktop, err = env.Link.Desktop()
	case env.Owner != nil:
		values, err = env.Owner.Settings(ctx)
	}
	return err == nil && values.Login == admin.Value[bool]{Origin: admin.OriginDefault}
}

func newLoginCheck() *widgets.Check {
	check := widgets.NewCheck("Start Hearth when I log in", func(bool) {})
	check.Checked = true
	return check
}

// applyLogin turns on start at login if check is visible and checked, and then hides check. It
// works in the background, and shows a failure in a dialog.
func (v *Screen) applyLogin(check *widgets.Check) {
	if check.Hidden || !check.Checked {
		return
	}
	check.Hide()

	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		change := admin.DesktopChange{Login: new(true)}
		if v.env.Link != nil {
			return v.env.Reload, v.env.Link.ChangeDesktop(change)
		}

		_, err := v.env.Owner.Change(ctx, admin.Change{DesktopChange: change})
		return v.env.Reload, err
	}, func(err error) {
		widgets.ShowError(v.window, "The folder syncs, but Hearth will not start at login", err)
	})
}
