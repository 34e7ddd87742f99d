package backups

import (
	"context"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// offersLogin reports whether the relay runs in this window and does not start at login, so that
// its backups stop at the next reboot. Call it off the UI thread.
func offersLogin(env *shell.Env, settings admin.Values) bool {
	if env.Link != nil || settings.Login.Value {
		return false
	}
	if env.Restorer == nil {
		return true
	}

	command, err := env.Restorer.RestoreCommand(computer.RestoreRequest{}) // only a service has one
	return err == nil && command == ""
}

// newLoginCheck returns a takeover's checkbox. It is checked if offered, and otherwise hidden.
func newLoginCheck(offered bool) *widgets.Check {
	check := widgets.NewCheck("Start Hearth when I log in", func(bool) {})
	check.Checked = offered
	check.Hidden = !offered
	return check
}

// takeOver takes over the storage. With login, it first turns on start at login.
func takeOver(ctx context.Context, c admin.Owner, login bool) error {
	if login {
		change := admin.Change{Login: &login}
		if _, err := c.Change(ctx, change); err != nil {
			return err
		}
	}

	_, err := c.TakeOver(ctx, admin.Takeover{})
	return err
}
