package shell

import "context"

// Job is a single run of background work whose outcome is dropped if it is cancelled.
// Use it on the UI thread.
type Job struct {
	stop context.CancelFunc // nil unless running
}

// Start runs work like Env.RunAsync. It calls cleanup once, when the job is cancelled
// or just before its outcome is delivered.
func (j *Job) Start(e *Env, work func(context.Context) (func(), error), onError func(error), cleanup func()) {
	cancel := e.RunCancellable(func(ctx context.Context) (func(), error) {
		show, err := work(ctx)
		return func() {
			if j.Cancel() {
				show()
			}
		}, err
	}, func(err error) {
		if j.Cancel() {
			onError(err)
		}
	})
	j.stop = func() {
		cancel()
		cleanup()
	}
}

// StartJob starts a job that needs no cleanup.
func (e *Env) StartJob(work func(context.Context) (func(), error), onError func(error)) *Job {
	j := new(Job)
	j.Start(e, work, onError, func() {})
	return j
}

// Running reports whether the job is in progress. It is false for a nil job.
func (j *Job) Running() bool { return j != nil && j.stop != nil }

// Cancel ends the job and reports whether it was running.
func (j *Job) Cancel() bool {
	if !j.Running() {
		return false
	}
	stop := j.stop
	j.stop = nil
	stop()
	return true
}
