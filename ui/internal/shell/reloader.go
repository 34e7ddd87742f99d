package shell

import "context"

// Reloader runs one load at a time and merges the requests that arrive meanwhile. Use it
// on the UI thread.
type Reloader struct {
	RunAsync AsyncFunc

	// Prepare captures the current query and returns the background work.
	Prepare func() (work func(ctx context.Context) (show func(), err error))

	// OnDone receives the outcome of each load, nil on success.
	OnDone func(error)

	busy, pending bool
}

// Reload starts a load, or queues one if a load is in progress.
func (r *Reloader) Reload() {
	if r.busy {
		r.pending = true
		return
	}
	r.busy = true
	work := r.Prepare()
	r.RunAsync(func(ctx context.Context) (func(), error) {
		show, err := work(ctx)
		return func() {
			show()
			r.done(nil)
		}, err
	}, r.done)
}

func (r *Reloader) done(err error) {
	r.OnDone(err)
	r.busy = false
	if r.pending {
		r.pending = false
		r.Reload()
	}
}
