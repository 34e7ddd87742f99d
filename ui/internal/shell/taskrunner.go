package shell

import (
	"context"
	"sync"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/platform"
	"hearth/ui/internal/widgets"
)

// TaskRunner runs background work until its context is done.
type TaskRunner struct {
	ctx      context.Context
	Group    *sync.WaitGroup
	Throttle *platform.RenderThrottle
}

// NewTaskRunner returns a runner whose work is cancelled with ctx.
func NewTaskRunner(ctx context.Context) *TaskRunner {
	return &TaskRunner{ctx: ctx, Group: new(sync.WaitGroup), Throttle: new(platform.RenderThrottle)}
}

// Child returns a runner that shares r's group and throttle but can be cancelled earlier.
func (r *TaskRunner) Child() (*TaskRunner, context.CancelFunc) {
	ctx, cancel := context.WithCancel(r.ctx)
	return &TaskRunner{ctx: ctx, Group: r.Group, Throttle: r.Throttle}, cancel
}

// Go runs f in the background with the runner's context.
func (r *TaskRunner) Go(f func(context.Context)) { r.Group.Go(func() { f(r.ctx) }) }

// RunAsync implements AsyncFunc.
func (r *TaskRunner) RunAsync(work func(context.Context) (func(), error), onError func(error)) {
	r.Group.Go(func() {
		show, err := widgets.RecoverValue(func() (func(), error) { return work(r.ctx) })
		r.Do(func() {
			if err == nil {
				err = widgets.RecoverPanic(show)
			}
			if err != nil {
				onError(err)
			}
		})
	})
}

// Do runs f on the UI thread and waits until f returns or the context is done.
func (r *TaskRunner) Do(f func()) {
	if r.ctx.Err() != nil {
		return
	}
	done := make(chan struct{})
	r.Throttle.UpdateQueued()
	fyne.Do(func() {
		defer close(done)
		defer r.Throttle.UpdateDone()
		if r.ctx.Err() == nil {
			widgets.Guard(f)()
		}
	})
	select {
	case <-done:
	case <-r.ctx.Done():
	}
}
