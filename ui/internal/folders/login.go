package folders

import (
	"context"

	"hearth/relay/console"
	"hearth/ui/internal/widgets"
)

// offersLogin reports whether the next folder is the first, and nothing starts Hearth at login. An
// entry for another data folder counts, because a new one would replace it. Call it off the UI thread.
func (v *Screen) offersLogin(ctx context.Context) bool {
	var values console.Values
	var err error
	switch env := v.env; {
	case len(env.Folders.List()) > 0:
	case env.Link != nil:
		values.Desktop, err = env.Link.Desktop()
	case env.Console != nil && !env.Missing.Settings:
		values, err = env.Console.Settings(ctx)
	}
	return err == nil && values.Login == console.Value[bool]{Origin: console.OriginDefault}
}

// startAtLogin turns on start at login in the background, and shows a failure in a dialog.
func (v *Screen) startAtLogin() {
	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		change := console.DesktopChange{Login: new(true)}
		if v.env.Link != nil {
			return v.env.Reload, v.env.Link.ChangeDesktop(change)
		}

		_, err := v.env.Console.Change(ctx, console.Change{DesktopChange: change})
		return v.env.Reload, err
	}, func(err error) {
		widgets.ShowError(v.window, "The folder syncs, but Hearth will not start at login", err)
	})
}
