package housetest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// Store writes the house into a data folder, with one database row for each event. It creates the
// folder if needed. The folder must have no running relay, and none of the house's streams.
//
// An event keeps the time that [House.Events] gives it, unless it is due in the milliseconds
// in which a rule runs. It then follows the rule's events.
func (h House) Store(ctx context.Context, dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}

	hub := new(store.Hub)
	db, err := sqlite.Open(ctx, filepath.Join(dir, "hearth.db"), sqlite.Options{Publish: hub.Publish})
	if err != nil {
		return err
	}

	w := newWriter(db)
	if h.Rules {
		err = h.writeWithRules(ctx, w, hub)
	} else {
		err = h.write(ctx, w)
	}
	if err != nil {
		err = fmt.Errorf("store the house: %w", err)
	}
	return errors.Join(err, db.Close())
}

func (h House) write(ctx context.Context, w *writer) error {
	for e := range h.Events() {
		if err := w.add(ctx, e); err != nil {
			return err
		}
	}
	return w.flush(ctx)
}

// writeWithRules is like write, but waits for the rules at each event that may fire a rule.
func (h House) writeWithRules(ctx context.Context, w *writer, hub *store.Hub) error {
	a := startAutomation(ctx, w.db, hub, h.start())
	defer a.stop()
	if err := a.install(ctx); err != nil {
		return err
	}

	settle := func() error {
		if err := w.flush(ctx); err != nil {
			return err
		}
		return a.wait(ctx)
	}

	for e := range h.Events() {
		if e.mayFire {
			// The clock keeps running, so the earlier events must not delay the firing.
			if err := settle(); err != nil {
				return err
			}
			advanceClock(e.Time)
		}

		if err := w.add(ctx, e); err != nil {
			return err
		}

		if e.mayFire {
			if err := settle(); err != nil {
				return err
			}
		}
	}
	return settle()
}
