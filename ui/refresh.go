package ui

import (
	"context"
	"time"
)

const (
	// minReloadInterval keeps the window live without slowing writers. Four reloads per
	// second cost them 6% on two cores with software rendering.
	minReloadInterval = 400 * time.Millisecond

	// trayReloadInterval replaces minReloadInterval while a linked window is hidden. Every write
	// of another device would otherwise cause requests, perhaps over a phone's hotspot.
	trayReloadInterval = 30 * time.Second

	// reloadPauseFactor is the pause after a reload as a multiple of its duration.
	// Reloading thus takes at most a fifth of the time.
	reloadPauseFactor = 4

	// timeRefreshInterval is how often relative times are updated.
	timeRefreshInterval = 10 * time.Second

	// maxLoadAge is the longest time between two loads of a visible window. The relay signals neither
	// a read, which keeps a device online, nor every problem that comes with time.
	maxLoadAge = time.Minute
)

// refreshLoop calls reload at the start, after changes at a limited rate, and
// immediately for each request. reload returns the minimum pause after it. The loop calls
// refreshTimes every timeRefreshInterval and returns when ctx is done.
func refreshLoop(ctx context.Context, changed, requests <-chan struct{}, reload func() time.Duration, refreshTimes func()) {
	ticker := time.NewTicker(timeRefreshInterval)
	defer ticker.Stop()
	pause := time.NewTimer(0)
	defer pause.Stop()
	<-pause.C
	paused, stale := false, true
	for {
		if stale && !paused {
			start := time.Now()
			interval := reload()
			pause.Reset(max(interval, reloadPauseFactor*time.Since(start)))
			paused, stale = true, false
		}
		select {
		case <-ctx.Done():
			return
		case _, ok := <-changed:
			if !ok {
				changed = nil // the relay stopped; keep the last data
			}
			stale = true
		case <-requests:
			stale, paused = true, false
		case <-pause.C:
			paused = false
		case <-ticker.C:
			refreshTimes()
		}
	}
}
