package engine

import (
	"encoding/json"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// ticks returns the tick times of a schedule in log order.
func (p *testEngine) ticks(schedule string) (list []string) {
	p.t.Helper()
	for _, e := range p.events() {
		var tick struct {
			Type, Schedule string
			At             time.Time
		}
		if err := json.Unmarshal([]byte(e), &tick); err != nil {
			p.t.Fatal(err)
		}
		if tick.Type == tickType && tick.Schedule == schedule {
			list = append(list, tick.At.Format("02T15:04"))
		}
	}
	return list
}

// sleepUntil sleeps until an RFC 3339 time.
func sleepUntil(t *testing.T, moment string) {
	t.Helper()
	at, err := time.Parse(time.RFC3339, moment)
	if err != nil {
		t.Fatal(err)
	}
	synctest.Sleep(time.Until(at))
}

// A fixed time ticks once a day, even if it is skipped or repeated. A wildcard schedule
// misses no tick.
func TestDaylightSaving(t *testing.T) {
	for _, c := range []struct {
		cron, from, to string
		want           []string
	}{
		{"30 2 * * *", "2026-03-08T05:00:00Z", "2026-03-09T06:45:00Z", []string{"08T07:00", "09T06:30"}},
		{"30 1 * * *", "2026-11-01T05:00:00Z", "2026-11-01T07:10:00Z", []string{"01T05:30"}},
		{"*/30 * * * *", "2026-11-01T05:10:00Z", "2026-11-01T07:10:00Z", []string{"01T05:30", "01T06:00", "01T06:30", "01T07:00"}},
	} {
		t.Run(c.cron, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sleepUntil(t, c.from)
				p := newTestEngine(t, 0)
				stop := p.start()
				defer stop()
				do(t, p.service(), "1", fmt.Sprintf(`{"type":"put_schedule","schedule":{"name":"s","cron":%q,"timezone":"America/New_York"}}`, c.cron))
				sleepUntil(t, c.to)
				equal(t, "ticks", c.want, p.ticks("s"))
				equal(t, "errors", 0, len(p.Troubles()))
			})
		})
	}
}

// Setting the clock back duplicates no tick. Setting it forward applies the catch-up
// policy.
func TestTicksWithClockChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sleepUntil(t, "2026-05-01T12:10:00Z")
		p := newTestEngine(t, 0)
		offset := make(chan time.Duration, 1) // holds the clock offset and serializes access to it
		offset <- 0
		set := func(by time.Duration) { offset <- by + <-offset }
		p.Engine = New(Options{Store: p.store, Hub: p.hub, Logger: p.logger, Now: func() time.Time {
			by := <-offset
			offset <- by
			return time.Now().Add(by)
		}})
		stop := p.start()
		defer stop()
		s := p.service()
		do(t, s, "1", `{"type":"put_schedule","schedule":{"name":"all","cron":"0 * * * *","catch_up":"all"}}`)
		do(t, s, "2", `{"type":"put_schedule","schedule":{"name":"skip","cron":"0 * * * *"}}`)
		do(t, s, "3", `{"type":"put_schedule","schedule":{"name":"every","every":"PT1H"}}`)
		synctest.Wait()
		synctest.Sleep(time.Hour) // to 13:10
		set(-30 * time.Minute)
		synctest.Sleep(90*time.Minute + time.Second) // to 14:10, passing 13:00 again
		set(3 * time.Hour)
		synctest.Sleep(maxSleep)
		equal(t, "all", []string{"01T13:00", "01T14:00", "01T15:00", "01T16:00", "01T17:00"}, p.ticks("all"))
		equal(t, "skip", []string{"01T13:00", "01T14:00", "01T17:00"}, p.ticks("skip"))
		equal(t, "every", []string{"01T13:10", "01T14:10", "01T17:10"}, p.ticks("every"))

		// Ticks resume after a clock that was a year ahead is corrected.
		set(365 * 24 * time.Hour)
		synctest.Sleep(maxSleep)
		set(-365 * 24 * time.Hour)
		synctest.Sleep(time.Hour + maxSleep)
		equal(t, "tick after the correction", "01T18:00", p.ticks("skip")[4])
		list, err := s.Schedules(t.Context(), caller, p.now())
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range list {
			if wait := s.NextTick.Sub(p.now()); wait > time.Hour {
				t.Errorf("%s: next tick in %v, want at most 1h", s.Schedule, wait)
			}
		}
	})
}

// Ticks missed during downtime are published in order, in batches. An opaque stream does
// not block other streams.
func TestMissedTicks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		s := p.service()
		do(t, s, "1", `{"type":"put_schedule","schedule":{"name":"s","every":1,"catch_up":"all","max_catch_up":1200,"streams":["opaque","home"]}}`)
		batch := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries([]byte("x"))}
		if _, err := p.store.Append(t.Context(), store.Append{Space: home.Space, Name: "opaque", Batch: batch}); err != nil {
			t.Fatal(err)
		}
		stop := p.start()
		synctest.Wait()
		if _, err := p.store.Stream(t.Context(), home); err == nil {
			t.Error("the schedule ticked when it was first loaded")
		}
		stop()
		time.Sleep(time.Hour)
		again := New(Options{Store: p.store, Hub: p.hub, Now: time.Now, Logger: p.logger})
		p.Engine = again
		stop = p.start()
		defer stop()
		synctest.Wait()
		list, err := p.store.Schedules(t.Context(), home.Space)
		if err != nil {
			t.Fatal(err)
		}
		var first, last struct{ At time.Time }
		events := p.events()
		for i, to := range map[int]any{0: &first, len(events) - 1: &last} {
			if err := json.Unmarshal([]byte(events[i]), to); err != nil {
				t.Fatal(err)
			}
		}
		equal(t, "ticks", 1200, len(events))
		equal(t, "time span", 1199*time.Second, last.At.Sub(first.At))
		equal(t, "last tick is stored", true, last.At.Equal(list[0].Ticks[home.Name]))
		equal(t, "errors", 0, len(p.Troubles()))
	})
}

// An edit restarts a schedule, but not before the tick that was due.
func TestEditKeepsDueTick(t *testing.T) {
	const edited = `{"name":"off","cron":"0 9 * * *","streams":["home"]}`
	for name, edit := range map[string]func(*testing.T, *automation.Service){
		"command": func(t *testing.T, s *automation.Service) {
			do(t, s, "2", `{"type":"put_schedule","schedule":`+edited+`}`)
		},
		"apply": func(t *testing.T, s *automation.Service) {
			if _, err := s.Apply(t.Context(), owner, automation.Definitions{Schedules: []json.RawMessage{[]byte(edited)}}); err != nil {
				t.Fatal(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sleepUntil(t, "2026-05-01T07:00:00Z")
				p := newTestEngine(t, 0)
				do(t, p.service(), "1", `{"type":"put_schedule","schedule":{"name":"off","cron":"0 17 * * *","timezone":"Asia/Tokyo"}}`)
				stop := p.start()
				synctest.Wait()
				stop()

				sleepUntil(t, "2026-05-01T08:10:00Z")
				p.Engine = New(Options{Store: p.store, Hub: p.hub, Now: time.Now, Logger: p.logger})
				edit(t, p.service())
				stop = p.start()
				defer stop()

				sleepUntil(t, "2026-05-02T00:10:00Z")
				equal(t, "ticks, in the stored zone", []string{"01T08:00", "02T00:00"}, p.ticks("off"))
			})
		})
	}
}
