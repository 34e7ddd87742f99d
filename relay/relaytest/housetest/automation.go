package housetest

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/base/testhook"
	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/automation/engine"
	"hearth/relay/automation/runs"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// rules holds the rules of a house. They fire only at the events that the devices mark with mayFire.
// No rule has a deadline, so no rule fires when a relay opens the house later.
var rules = []json.RawMessage{
	[]byte(`{"name": "front door opened", "streams": ["mqtt"],
		"when": {"filter": {"kind": "all", "of": [
			{"kind": "on", "types": ["zigbee2mqtt/Front door"]},
			{"kind": "where", "field": "data.contact", "op": "eq", "value": false}]}},
		"then": {"action": "notify", "params": {"text": "The front door has opened."}}}`),

	[]byte(`{"name": "washer has finished", "streams": ["mqtt"],
		"when": {
			"filter": {"kind": "on", "types": ["tele/washer/SENSOR"]},
			"pattern": {"kind": "state", "fire": "end",
				"is": {"kind": "where", "field": "data.ENERGY.Power", "op": "gt", "value": 10},
				"until": {"kind": "where", "field": "data.ENERGY.Power", "op": "lt", "value": 5}}},
		"then": {"action": "notify", "params": {"text": "The washer has finished."}}}`),

	[]byte(`{"name": "impossible temperature", "streams": ["radio"],
		"when": {"filter": {"kind": "all", "of": [
			{"kind": "on", "types": ["rtl_433"]},
			{"kind": "where", "field": "data.temperature_C", "op": "gt", "value": 100}]}},
		"then": {"action": "notify", "params": {"text": "Sensor {{ event.data.id }} reports {{ event.data.temperature_C }} °C."}}}`),
}

// waitTimeout limits the wait for the rules, which lag by at most a day of events.
const waitTimeout = time.Minute

// engineRun runs the relay's rule engine in the past, and discards its alerts.
type engineRun struct {
	db     *sqlite.Store
	engine *engine.Engine
	stop   func() // also restores the clock
}

// startAutomation sets the clock of the process to start, and starts the engine.
func startAutomation(ctx context.Context, db *sqlite.Store, hub *store.Hub, start time.Time) *engineRun {
	offset := testhook.ClockOffset.Swap(int64(time.Until(start)))

	logger := slog.New(slog.DiscardHandler)
	set := actions.New(actions.Options{
		Log:      db,
		Logger:   logger,
		Notify:   func(context.Context, actions.Notification) error { return nil },
		Settings: func() actions.Settings { return actions.Settings{} },
	})

	var pool *runs.Pool
	e := engine.New(engine.Options{Store: db, Hub: hub, Now: clock.Now, Logger: logger, Actions: set, Fired: func() { pool.Wake() }})
	pool = runs.New(runs.Options{Store: db, Rules: e, Actions: set, Now: clock.Now, Logger: logger})

	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { e.Run(ctx) })
	running.Go(func() { pool.Run(ctx) })

	return &engineRun{db: db, engine: e, stop: func() {
		cancel()
		running.Wait()
		testhook.ClockOffset.Store(offset)
	}}
}

// advanceClock sets the clock of the process to t, unless it is already later.
func advanceClock(t time.Time) {
	step := max(0, t.Sub(clock.Now()))
	testhook.ClockOffset.Add(int64(step))
}

// install saves the rules.
func (a *engineRun) install(ctx context.Context) error {
	caller := automation.Caller{Space: automation.DefaultSpace, Actor: owner, Owner: true}
	if _, err := a.engine.Apply(ctx, caller, automation.Definitions{Rules: rules}); err != nil {
		return fmt.Errorf("install the rules: %w", err)
	}
	return a.wait(ctx)
}

// wait returns when the rules have evaluated every event, and their runs have finished.
func (a *engineRun) wait(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()

	for ctx.Err() == nil {
		idle, err := a.isIdle(ctx)
		if idle || err != nil {
			return err
		}
		time.Sleep(time.Millisecond)
	}
	return fmt.Errorf("wait for the rules: %w", ctx.Err())
}

func (a *engineRun) isIdle(ctx context.Context) (bool, error) {
	for _, name := range []string{MQTT, Radio} {
		standing, err := a.db.Standing(ctx, streamRef(name))
		if err != nil || len(standing.Rules) == 0 {
			return false, err
		}

		for _, r := range standing.Rules {
			if r.Cursor < standing.Head || r.Waiting+r.Running > 0 {
				return false, nil
			}
		}
	}
	return true, nil
}
