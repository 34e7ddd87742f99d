package ui

import (
	"context"
	"sync"
	"time"

	"fyne.io/fyne/v2"

	"hearth/relay/console"
)

// asyncFunc runs work in the background and the returned function on the UI thread. If work fails
// or panics, it calls onError on the UI thread instead.
type asyncFunc func(work func(ctx context.Context) (show func(), err error), onError func(error))

// env holds the dependencies of all views.
type env struct {
	console           console.Console
	runAsync          asyncFunc
	now               func() time.Time
	reload            func()                  // requests an immediate reload
	keepRendering     func() (release func()) // suspends the render throttle for an animation
	onSettingsChanged func(console.Values)    // called after settings are saved

	// openStream shows a stream on the Streams screen.
	openStream func(console.StreamRef)
}

// taskRunner runs background work until its context is done.
type taskRunner struct {
	ctx      context.Context
	group    sync.WaitGroup
	throttle renderThrottle
}

// newTaskRunner returns a runner whose work is cancelled with ctx.
func newTaskRunner(ctx context.Context) *taskRunner { return &taskRunner{ctx: ctx} }

// runAsync implements AsyncFunc.
func (a *taskRunner) runAsync(work func(context.Context) (func(), error), onError func(error)) {
	a.group.Go(func() {
		show, err := recoverValue(func() (func(), error) { return work(a.ctx) })
		a.do(func() {
			if err == nil {
				err = recoverPanic(show)
			}
			if err != nil {
				onError(err)
			}
		})
	})
}

// do runs f on the UI thread and waits until f returns or the context is done.
func (a *taskRunner) do(f func()) {
	if a.ctx.Err() != nil {
		return
	}
	done := make(chan struct{})
	a.throttle.updateQueued()
	fyne.Do(func() {
		defer close(done)
		defer a.throttle.updateDone()
		if a.ctx.Err() == nil {
			guard(f)()
		}
	})
	select {
	case <-done:
	case <-a.ctx.Done():
	}
}
