package ui

import (
	"context"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/devices"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/welcome"
	"hearth/ui/internal/widgets"
)

// showWelcome replaces the screens with the choices of a first start. The relay runs meanwhile,
// with its saved settings. restore may be nil.
func (v *mainWindow) showWelcome(restore *backups.RestoreDialog, connect func(chosen *devices.AnnouncedRelay, login *bool)) {
	actions := welcome.Actions{Run: v.runRelay, Connect: connect}
	if restore != nil {
		actions.Recover = restore.OpenRecoveryFile
		actions.Restore = func() { restore.Open("") }
	}

	v.welcome = welcome.New(newLogo(56), v.desktop.values, actions, v.env.Now())
	widgets.Swap(v.content, v.welcome.Content)
}

// updateWelcome lists the announced relays, if the welcome is shown.
func (v *mainWindow) updateWelcome() {
	if v.welcome != nil {
		v.welcome.ShowSearch(v.network.Status, v.env.Now())
	}
}

// runRelay shows Overview, and applies the welcome's ticks. A nil argument changes nothing. The
// changes are separate, so that one that fails does not undo the other.
func (v *mainWindow) runRelay(share, login *bool) {
	v.showScreen(v.overview)

	applyLogin := func() {
		if login != nil {
			change := admin.Change{Login: login}
			v.applyTick(change, "Cannot set up start at login", settingsTitle, func() {})
		}
	}
	if share == nil {
		applyLogin()
		return
	}
	v.applyTick(admin.Change{Share: share}, "Cannot set up sharing", devicesTitle, applyLogin)
}

// applyTick makes a change in the background, and then calls next, also after a failure. screen
// has the setting's switch.
func (v *mainWindow) applyTick(change admin.Change, failure, screen string, next func()) {
	v.env.ChangeSettings(change, func(admin.Values, string) { next() }, func(err error) {
		text := format.Error(err) + " The relay runs, and you can try again under " + screen + "."
		widgets.ShowMessage(v.window, failure, text, widgets.CloseButton())
		next()
	})
}

// endWelcome shows the screens, now and at later starts.
func (v *mainWindow) endWelcome() {
	if v.welcome == nil {
		return
	}
	v.welcome = nil
	v.env.State.Welcomed = true
	v.env.SaveState(shell.LogSaveError)
	widgets.Swap(v.content, v.frame)
}

// firstStartIssues counts the issues that a new relay can have: a full disk, and on some systems the notice
// about other accounts. They must not hide the welcome's choices, which never return.
func firstStartIssues(facts problem.Facts) (n int) {
	problems := facts.Problems()
	if problems.Has(problem.DiskLow, problem.DiskFull) {
		n++
	}
	if problems.Has(problem.EveryAccount) {
		n++
	}
	return n
}

// hasSetup reports whether the relay has devices, rules, schedules or hooks. If in doubt, it
// reports true.
func (v *mainWindow) hasSetup(ctx context.Context, keys []admin.Key) bool {
	if len(keys) > 0 {
		return true
	}
	c := v.env.Owner
	rules, err := c.Rules(ctx)
	if err != nil || len(rules) > 0 {
		return true
	}
	schedules, err := c.Schedules(ctx)
	if err != nil || len(schedules) > 0 {
		return true
	}
	hooks, err := c.ListHooks(ctx)
	return err != nil || len(hooks) > 0
}
