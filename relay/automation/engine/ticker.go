package engine

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"hearth/internal/base/cause"
	"hearth/internal/base/wake"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// ticker publishes the schedule ticks of all spaces.
type ticker struct {
	engine *Engine
	wakeup chan struct{} // signals a schedule change

	mu      sync.Mutex // guards the fields below
	loaded  bool       // streams is up to date
	streams map[store.Ref]*streamTicker
}

func newTicker(e *Engine) *ticker { return &ticker{engine: e, wakeup: make(chan struct{}, 1)} }

// wake makes the ticker reload the schedules.
func (t *ticker) wake() { wake.Signal(t.wakeup) }

// run ticks until the context ends or the store is closed.
func (t *ticker) run(ctx context.Context) {
	backoff := wake.Backoff{Min: minBackoff, Max: maxBackoff}
	reload := false
	for {
		wait, err := t.pass(ctx, reload)
		switch {
		case ctx.Err() != nil || errors.Is(err, store.ErrClosed):
			return
		case err != nil:
			wait = backoff.Next()
			t.engine.logger.Error("loading schedules failed", slog.Any("error", err), slog.Duration("again_in", wait))
		default:
			backoff.Reset()
		}
		reload = wake.Wait(ctx, t.wakeup, wait)
	}
}

// flush publishes the ticks that are due. Call it before a schedule changes: the change restarts the
// schedule, and would drop a tick that the ticker has not reached yet, as after a sleep.
func (t *ticker) flush(ctx context.Context) error {
	defer t.wake() // the next tick may have moved
	_, err := t.pass(ctx, true)
	return err
}

// pass calls work and reports its errors. If reload is set, it reads the schedules again.
func (t *ticker) pass(ctx context.Context, reload bool) (wait time.Duration, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if reload {
		t.loaded = false
	}
	wait, err = t.work(ctx)
	t.report(err)
	return wait, err
}

// work publishes all due ticks and returns how long to sleep. It fails if the schedules
// cannot be loaded or the store is closed.
func (t *ticker) work(ctx context.Context) (wait time.Duration, err error) {
	t.engine.Resume(ctx)
	if !t.loaded {
		if err := t.load(ctx); err != nil {
			return 0, err
		}
	}
	now := t.engine.now().UTC().Truncate(time.Microsecond) // the stored precision
	var g errgroup.Group
	g.SetLimit(maxConcurrentStreams)
	for _, m := range t.streams {
		if m.ready(now) {
			g.Go(func() error { return t.tryTick(ctx, m, now) })
		}
	}
	if err := g.Wait(); err != nil {
		return 0, err
	}
	wait = maxSleep
	for _, m := range t.streams {
		switch {
		case m.disabled:
		case m.err != nil:
			wait = min(wait, max(0, time.Until(m.retryAt)))
			t.loaded = t.loaded && !m.stale
		default:
			for _, table := range m.tables {
				if !table.next.IsZero() {
					wait = min(wait, t.engine.until(table.next.UnixMicro()))
				}
			}
		}
	}
	return wait, nil
}

// load reads the schedules and their last ticks.
func (t *ticker) load(ctx context.Context) error {
	list, err := t.engine.store.Schedules(ctx, "")
	if err != nil {
		return fmt.Errorf("reading schedules: %w", err)
	}
	t.streams = make(map[store.Ref]*streamTicker)
	for _, s := range list {
		spec, err := rules.ParseSchedule(s.Spec)
		if err != nil {
			t.engine.logger.Warn("stored schedule is invalid", slog.String("space", s.Space), slog.String("schedule", s.Name), slog.Any("error", err))
			continue
		}
		for _, stream := range spec.Streams {
			m := &timetable{spec: &spec, stored: s.Ticks[stream], last: s.Ticks[stream]}
			if !m.stored.IsZero() {
				m.next = spec.Next(m.stored)
			}

			ref := store.Ref{Space: s.Space, Name: stream}
			if t.streams[ref] == nil {
				t.streams[ref] = &streamTicker{Ref: ref, backoff: wake.Backoff{Min: minBackoff, Max: maxBackoff}}
			}
			t.streams[ref].tables = append(t.streams[ref].tables, m)
		}
	}
	t.loaded = true
	return nil
}

// tryTick publishes the due ticks of one stream. It returns an error only on shutdown.
// Other errors are recorded and retried with backoff.
func (t *ticker) tryTick(ctx context.Context, m *streamTicker, now time.Time) error {
	err := m.tick(ctx, t.engine.store, now)
	if err == nil {
		m.err = nil
		m.backoff.Reset()
		return nil
	}
	if ctx.Err() != nil || errors.Is(err, store.ErrClosed) {
		return err
	}
	m.err = err
	m.retryAt = time.Now().Add(m.backoff.Next())
	if m.stale = cause.Has[*store.StaleError](err) || cause.Has[*store.UnknownScheduleError](err); m.stale {
		return nil // the schedules are reloaded before the retry
	}
	_, m.disabled = errors.AsType[*store.WrongKindError](err)
	t.engine.logger.Error("publishing ticks failed", slog.String("space", m.Space), slog.String("stream", m.Name), slog.Any("error", err))
	return nil
}

// report makes the load error err and the tick errors available to Engine.Troubles.
func (t *ticker) report(err error) {
	errs := make(map[store.Ref]error)
	if err != nil {
		errs[store.Ref{}] = err
	}
	for _, m := range t.streams {
		if m.err != nil && !m.disabled && !m.stale {
			errs[m.Ref] = m.err
		}
	}
	t.engine.mu.Lock()
	defer t.engine.mu.Unlock()
	t.engine.tickErrors = errs
}
