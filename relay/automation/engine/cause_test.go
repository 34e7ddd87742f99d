package engine

import (
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

// The cause of a late run is the wall time of its event, deadline or tick, also in a stream
// that is ahead of the clock.
func TestCauseIsWallTime(t *testing.T) {
	for _, lead := range []time.Duration{0, 1000 * time.Hour} {
		path := filepath.Join(t.TempDir(), "hearth.db")
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(lead)
			openTestEngine(t, path, 0).publish(`{"type":"other"}`)
		})

		synctest.Test(t, func(t *testing.T) { // a new bubble resets the clock
			time.Sleep(time.Second)
			start := time.Now()
			p := openTestEngine(t, path, 0)
			p.publish(`{"type":"other"}`)
			stop := p.start()
			for name, when := range map[string]string{
				"event":    `"filter":{"kind":"on","types":["a"]}`,
				"deadline": `"filter":{"kind":"on","types":["a"]},"pattern":{"kind":"absence","within":"10m"}`,
				"tick":     `"filter":{"kind":"on","types":["tick"]}`,
			} {
				do(t, p.service(), name, `{"type":"install_rule","rule":{"name":"`+name+`","expires":"5m","when":{`+when+`},"then":{"action":"notify"}}}`)
			}
			do(t, p.service(), "1", `{"type":"put_schedule","schedule":{"name":"s","every":"20m"}}`)
			synctest.Wait()
			stop()

			p.publish(`{"type":"a"}`)
			time.Sleep(30 * time.Minute)
			p.Engine = New(Options{Store: p.store, Hub: p.hub, Logger: p.logger, Now: time.Now})
			defer p.start()()
			time.Sleep(time.Minute + time.Second)

			got := make(map[string]time.Duration)
			for _, run := range p.runs() {
				got[run.Rule] = run.CausedAt.Sub(start).Round(time.Minute)
			}
			equal(t, "causes", map[string]time.Duration{"event": 0, "deadline": 10 * time.Minute, "tick": 20 * time.Minute}, got)
		})
	}
}
