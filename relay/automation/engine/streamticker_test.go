package engine

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// flakyBatchStore fails every other batch of updates.
type flakyBatchStore struct {
	*sqlite.Store
	calls int
}

func (s *flakyBatchStore) UpdateAutomations(ctx context.Context, updates []store.AutomationUpdate) ([]store.AutomationResult, error) {
	s.calls++
	if s.calls%2 == 1 {
		return nil, errors.New("disk error")
	}
	return s.Store.UpdateAutomations(ctx, updates)
}

// Missed ticks keep the order of their times across schedules, batches and failed commits.
func TestMissedTicksAreOrdered(t *testing.T) {
	for name, wrap := range map[string]func(*sqlite.Store) Store{
		"batches":  func(s *sqlite.Store) Store { return s },
		"failures": func(s *sqlite.Store) Store { return &flakyBatchStore{Store: s} },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sleepUntil(t, "2026-05-01T00:00:10Z")
				p := newTestEngine(t, 0)
				stop := p.start()
				for _, schedule := range []string{
					`{"name":"heater on","cron":"4 4 * * *"}`,
					`{"name":"heater off","cron":"5 4 * * *"}`,
					`{"name":"minutes","every":"1m","catch_up":"all","max_catch_up":1000}`,
					`{"name":"hours","cron":"0 * * * *","catch_up":"all","max_catch_up":7}`,
				} {
					do(t, p.service(), schedule, `{"type":"put_schedule","schedule":`+schedule+`}`)
				}
				synctest.Wait()
				stop()

				sleepUntil(t, "2026-05-01T09:00:20Z")
				p.Engine = New(Options{Store: wrap(p.store), Hub: p.hub, Logger: p.logger, Now: time.Now})
				defer p.start()()
				sleepUntil(t, "2026-05-01T09:00:45Z")

				var times []time.Time
				counts := make(map[string]int)
				for _, e := range p.log() {
					var tick automation.Tick
					if err := json.Unmarshal(e.Event, &tick); err != nil {
						t.Fatal(err)
					}
					times = append(times, tick.At)
					counts[tick.Schedule]++
				}
				equal(t, "ticks", map[string]int{"heater on": 1, "heater off": 1, "minutes": 540, "hours": 7}, counts)
				equal(t, "ordered", true, slices.IsSortedFunc(times, time.Time.Compare))
				equal(t, "errors", 0, len(p.Troubles()))
			})
		})
	}
}
