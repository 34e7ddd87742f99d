package ui

import (
	"context"
)

// runCancellable is like RunAsync but returns a function that cancels the context of
// work. The callbacks run even after cancellation.
func (e *env) runCancellable(work func(context.Context) (func(), error), onError func(error)) context.CancelFunc {
	signal, cancel := context.WithCancel(context.Background())
	e.runAsync(func(ctx context.Context) (func(), error) {
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		defer context.AfterFunc(signal, stop)()
		return work(ctx)
	}, onError)
	return cancel
}

// job is a single run of background work whose outcome is dropped if it is cancelled.
// Use it on the UI thread.
type job struct {
	stop context.CancelFunc // nil unless running
}

// start runs work like Env.RunAsync. It calls cleanup once, when the job is cancelled
// or just before its outcome is delivered.
func (j *job) start(e *env, work func(context.Context) (func(), error), onError func(error), cleanup func()) {
	cancel := e.runCancellable(func(ctx context.Context) (func(), error) {
		show, err := work(ctx)
		return func() {
			if j.cancel() {
				show()
			}
		}, err
	}, func(err error) {
		if j.cancel() {
			onError(err)
		}
	})
	j.stop = func() {
		cancel()
		cleanup()
	}
}

// running reports whether the job is in progress. It is false for a nil job.
func (j *job) running() bool { return j != nil && j.stop != nil }

// cancel ends the job and reports whether it was running.
func (j *job) cancel() bool {
	if !j.running() {
		return false
	}
	stop := j.stop
	j.stop = nil
	stop()
	return true
}
