package ui

import (
	"cmp"
	"context"
	"errors"
	"time"

	"hearth/internal/base/wake"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

// reload requests an immediate reload.
func (v *mainWindow) reload() {
	wake.Signal(v.reloadRequests)
	if !v.hidden() {
		wake.Signal(v.liveRequests)
	}
}

// runRefreshLoop keeps the window up to date until ctx is done.
func (v *mainWindow) runRefreshLoop(ctx context.Context) {
	var changed <-chan struct{}
	if v.env.Owner != nil {
		var stop func()
		changed, stop = v.env.Owner.Changes()
		defer stop()
	}

	load := v.load
	if v.env.Owner != nil && v.env.Link != nil {
		changed = v.startLiveLoop(changed)
		load = v.loadRest
	}
	refreshLoop(ctx, changed, v.reloadRequests, func() time.Duration {
		v.runner.Do(load(ctx))
		return v.reloadInterval()
	}, func() { v.runner.Do(v.refreshTimes) })
}

func (v *mainWindow) reloadInterval() time.Duration {
	if v.env.Link != nil && v.hidden() {
		return trayReloadInterval
	}
	return minReloadInterval
}

// load reads all visible data and returns a function that displays it.
func (v *mainWindow) load(ctx context.Context) func() {
	showLive, _ := v.loadLive(ctx) // showLive shows the error
	showRest := v.loadRest(ctx)
	return func() {
		showLive()
		showRest()
	}
}

// loadRest is like load, but leaves out the part of loadLive.
func (v *mainWindow) loadRest(ctx context.Context) func() {
	screen := v.currentScreen()
	hidden := v.hidden() // a hidden window updates only the tray and notifications
	showRelay := func() {}
	switch {
	case v.env.Owner == nil:
	case v.env.Connected():
		showRelay = v.loadRelay(ctx)
	default: // a request would hold up the window and the tray until it times out
		showRelay = func() { v.reachable = false }
	}
	show, err := func() {}, error(nil)
	if hidden {
		wake.Signal(v.liveRequests) // the refusals keep this loop's pace
	} else {
		show, err = widgets.RecoverValue(func() (func(), error) { return screen.Load(ctx) })
	}
	phones := phoneProblems(v.env.Phones, v.env.Folders)

	return func() {
		v.phones = phones
		v.loadedAt = v.env.Now()
		showRelay()
		v.fillSlot()
		defer v.updateDesktop()
		defer v.updateIssues()
		if v.currentScreen() != screen || hidden || v.hidden() {
			return // the screen is no longer visible
		}
		if err == nil {
			err = widgets.RecoverPanic(show)
		}
		v.loadErrors.rest = err
		v.showLoadError()
	}
}

// showLoadError shows why the current screen is not up to date, or hides the banner.
func (v *mainWindow) showLoadError() {
	err := cmp.Or(v.loadErrors.live, v.loadErrors.rest)
	if mismatch, ok := errors.AsType[*admin.MismatchError](cmp.Or(v.facts.ReadErr, err)); ok {
		err = mismatch // the cause of any other error
		if v.currentScreen().Title() == overviewTitle && v.facts.ReadErr != nil {
			err = nil // it is among the issues
		}
	} else if v.env.Link != nil && v.env.Link.State().Mismatch != "" {
		err = cmp.Or(err, errors.New(v.env.Link.State().Mismatch))
	}

	if err != nil && !v.statusBarExplains() {
		v.showError(format.Error(err))
	} else {
		v.showError("")
	}
}

// statusBarExplains reports whether a service or a linked relay is out of reach, which is then
// the cause of any other error.
func (v *mainWindow) statusBarExplains() bool {
	if v.env.Link != nil {
		return !v.env.Connected()
	}
	return !v.reachable && v.statusBar.serviceHint != ""
}

// loadRelay reads what every screen shows of the relay, and returns a function that displays it.
func (v *mainWindow) loadRelay(ctx context.Context) func() {
	facts, err := widgets.RecoverValue(func() (problem.Facts, error) {
		o, err := v.env.Owner.Overview(ctx)
		if err != nil {
			return problem.Facts{}, err
		}
		return problem.Read(ctx, v.env.Owner, o, admin.ProtectionQuery{}), nil
	})
	if err != nil {
		return func() { v.showUnreachable(err) }
	}

	// Each screen reports the errors of its own part.
	var parts []func()
	add := func(load func(context.Context) (func(), error)) {
		show, err := widgets.RecoverValue(func() (func(), error) { return load(ctx) })
		if err == nil {
			parts = append(parts, show)
		}
	}
	add(func(ctx context.Context) (func(), error) {
		keys, err := v.env.Owner.Keys(ctx) // several screens show their names
		unused := v.env.Link == nil && !facts.HasData && !v.hasSetup(ctx, keys)
		return func() { v.env.Keys, v.unused = keys, unused }, err
	})
	add(func(ctx context.Context) (func(), error) {
		end := problem.TrialEnd(ctx, v.env.Owner, facts, v.env.Now())
		return func() { v.trialEnd = end }, nil
	})
	add(func(ctx context.Context) (func(), error) {
		fetches, err := v.env.Owner.Fetches(ctx, admin.StreamRef{})
		facts.ReadErr = cmp.Or(facts.ReadErr, err) // a refused device may be missing from the issues
		return func() {
			v.fetches = fetches
			v.streams.MarkRefused(fetches)
		}, err
	})
	add(func(ctx context.Context) (func(), error) { return v.pollAutomations(ctx, facts) })
	add(v.loadInbox)
	add(v.network.Load)

	return func() {
		v.facts = facts
		err := widgets.RecoverPanic(func() {
			v.showOverview(facts.Overview)
			v.recheckIfDue()
			for _, show := range parts {
				show()
			}
		})
		if err != nil {
			v.showUnreachable(err)
		}
		if !v.unused || v.statusBar.issues > firstStartIssues(facts) {
			v.endWelcome()
		}
		v.updateWelcome()
	}
}
