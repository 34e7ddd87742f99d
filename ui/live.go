package ui

import (
	"cmp"
	"context"
	"sync"
	"time"

	"hearth/internal/base/wake"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// liveInterval is the least time between two loads of a linked window's heads and refusals.
const liveInterval = time.Second

// startLiveLoop loads the heads and refusals by themselves, because the rest of a linked window takes
// about fifteen round trips. It returns a channel that repeats the signals of changed.
func (v *mainWindow) startLiveLoop(changed <-chan struct{}) <-chan struct{} {
	live := make(chan struct{}, 1)
	rest := make(chan struct{}, 1)
	v.runner.Go(func(ctx context.Context) {
		for {
			select {
			case <-ctx.Done():
				return
			case _, ok := <-changed:
				wake.Signal(rest)
				if !v.hidden() {
					wake.Signal(live)
				}
				if !ok {
					return // the relay stopped
				}
			}
		}
	})

	v.runner.Go(func(ctx context.Context) {
		liveLoop(ctx, live, v.liveRequests, func() (failed bool) {
			show, err := v.loadLive(ctx)
			v.runner.Do(func() {
				show()
				v.fillSlot()
				v.updateIssues()
			})
			return err != nil && !v.hidden()
		})
	})
	return rest
}

// liveLoop calls reload at the start, after changes and requests, and with a backoff after a failure.
// Unlike in refreshLoop, a request shortens a pause only to liveInterval, and a single slow reload,
// as in a dropout, causes no long pause.
func liveLoop(ctx context.Context, changed, requests <-chan struct{}, reload func() (failed bool)) {
	var previous time.Duration
	backoff := wake.Backoff{Min: liveInterval, Max: timeRefreshInterval} // then as often as the rest of the window
	for ctx.Err() == nil {
		start := time.Now()
		failed := reload()
		took := time.Since(start)
		pauseEnd := time.Now().Add(reloadPauseFactor * min(took, previous))
		previous = took

		var retry <-chan time.Time
		if failed {
			previous = 0
			retry = time.After(backoff.Next() - took)
		} else {
			backoff.Reset()
		}

		wake.Sleep(ctx, liveInterval-took)
		if wake.Wait(ctx, requests, time.Until(pauseEnd)) {
			continue
		}
		select {
		case <-ctx.Done():
		case <-requests:
		case <-changed:
		case <-retry:
		}
	}
}

// loadLive reads the refusals and the current screen's heads at the same time, and returns a function
// that displays them or the error. In a linked window, only the live loop changes these lists, so
// that a slow reload cannot move a head backward.
func (v *mainWindow) loadLive(ctx context.Context) (func(), error) {
	if v.env.Owner == nil || !v.env.Connected() {
		return func() {}, nil
	}

	screen := v.currentScreen()
	showHeads := func() {}
	var headsErr error
	var group sync.WaitGroup
	if s, ok := screen.(shell.HeadLoader); ok && !v.hidden() {
		group.Go(func() {
			showHeads, headsErr = widgets.RecoverValue(func() (func(), error) { return s.LoadHeads(ctx) })
		})
	}
	showRefusals, refusalsErr := widgets.RecoverValue(func() (func(), error) { return v.refusals.LoadRefusals(ctx) })
	group.Wait()

	return func() {
		if refusalsErr == nil {
			refusalsErr = widgets.RecoverPanic(showRefusals)
		}
		if !v.shows(screen) {
			return
		}

		if headsErr == nil {
			headsErr = widgets.RecoverPanic(showHeads)
		}
		v.loadErrors.live = headsErr
		if screen == v.refusals || screen == v.overview {
			v.loadErrors.live = cmp.Or(headsErr, refusalsErr)
		}
		v.showLoadError()
	}, cmp.Or(headsErr, refusalsErr)
}
