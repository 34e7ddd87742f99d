package ui

import "context"

// reloader runs one load at a time and merges the requests that arrive meanwhile. Use it on the
// UI thread.
type reloader struct {
	runAsync asyncFunc

	// prepare captures the current query and returns the background work.
	prepare func() (work func(ctx context.Context) (show func(), err error))

	// onDone receives the outcome of each load, nil on success.
	onDone func(error)

	busy, pending bool
}

// reload starts a load, or queues one if a load is in progress.
func (l *reloader) reload() {
	if l.busy {
		l.pending = true
		return
	}
	l.busy = true
	work := l.prepare()
	l.runAsync(func(ctx context.Context) (func(), error) {
		show, err := work(ctx)
		return func() {
			show()
			l.done(nil)
		}, err
	}, l.done)
}

func (l *reloader) done(err error) {
	l.onDone(err)
	l.busy = false
	if l.pending {
		l.pending = false
		l.reload()
	}
}
