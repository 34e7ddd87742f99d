package foldersync

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"
)

const (
	minBackoff = 250 * time.Millisecond
	maxBackoff = 10 * time.Second
)

// Sync scans the folder and exchanges all changes with the relay. Files that cannot be
// synced are listed in [Status.Problems] and cause no error.
func (f *Folder) Sync(ctx context.Context) (Status, error) {
	clear(f.queue.postponed)
	err := f.sync(ctx, everything(), func(string) {})
	return f.status, err
}

// sync runs a pass that looks for local changes within the dirty paths.
func (f *Folder) sync(ctx context.Context, dirty map[string]bool, watch func(dir string)) error {
	f.status.Sent = 0
	f.status.Received = 0
	f.status.Err = nil
	if err := f.checkMarker(); err != nil {
		return err
	}

	if err := f.connect(ctx); err != nil {
		return err
	}

	f.sealIfDue(ctx) // before a first upload, which can take days

	f.queue.dirty = dirty
	p := newPass(f, watch)
	if err := p.run(ctx); err != nil {
		return err
	}

	f.sealIfDue(ctx) // after a reset
	return p.finish()
}

// Run syncs the folder whenever it or the stream changes. It retries failures and reports
// them in [Status.Err]. It returns when ctx is canceled or an error needs the user, such as
// [ErrMissing] or a wrong passphrase.
func (f *Folder) Run(ctx context.Context) error {
	w := newWatcher(f.options.Dir)
	defer w.close()
	f.queue.running = true
	defer func() { f.queue.running = false }()

	var nextScan <-chan time.Time
	dirty := everything()
	backoff := minBackoff
	for {
		start := time.Now()
		full := dirty["."]
		err := f.sync(ctx, dirty, w.add)
		elapsed := time.Since(start)
		if err == nil {
			if full {
				nextScan = time.After(w.scanDelay(elapsed))
			}
			dirty, err = f.wait(ctx, w, nextScan)
		}
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err == nil:
			backoff = minBackoff
			continue
		case isPermanent(err):
			return err
		}
		f.status.Err = err
		f.progress.report(Retrying)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(backoff):
		}
		dirty = everything()
		backoff = min(2*backoff, maxBackoff)
	}
}

// wait blocks until a pass is due, and returns the paths to scan.
func (f *Folder) wait(ctx context.Context, w *watcher, nextScan <-chan time.Time) (map[string]bool, error) {
	if _, err := acknowledge(f.db, f.client); err != nil {
		return nil, err
	}
	var group sync.WaitGroup
	defer group.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	remote := make(chan error, 1)
	group.Go(func() { remote <- f.client.Wait(ctx) })

	var settled <-chan time.Time
	if len(f.queue.growing) > 0 {
		settled = time.After(timestampTick / 6)
	}

	// Closing a file raises no event, and virus scanners open new files for a moment.
	var retry <-chan time.Time
	busy := make(map[string]bool)
	for name, err := range f.queue.problems {
		if errors.Is(err, errOpen) {
			busy[name] = true
			retry = time.After(minRetry)
		}
	}

	select {
	case <-retry:
		return busy, nil
	case <-settled:
		return f.queue.takeGrowing(), nil
	case dirty := <-w.changes:
		maps.Copy(dirty, f.queue.takeGrowing())
		return dirty, nil
	case <-nextScan:
		return everything(), nil
	case err := <-remote:
		return f.queue.takeGrowing(), err
	}
}
