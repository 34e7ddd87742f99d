package relay

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/base/testhook"
	"hearth/relay/store"
)

// withClock runs f on a relay in a bubble.
func withClock(t *testing.T, f func(c *clockTest)) {
	t.Cleanup(func() { testhook.ClockOffset.Store(0) })
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2026, 5, 1, 12, 10, 0, 0, time.UTC)))
		c := &clockTest{t: t}
		c.open(t.TempDir())
		defer c.close()
		c.sleep(time.Second)
		f(c)
	})
}

func setClock(offset time.Duration) {
	synctest.Wait()
	testhook.ClockOffset.Store(int64(offset))
}

func (c *clockTest) lead() time.Duration {
	list, err := c.store.Back(c.t.Context(), store.Ref(inSpace("home")), 0, 1)
	c.must(err)
	e, err := store.ReadEnvelope(list[0].Data)
	c.must(err)
	return e.TS.Sub(clock.Now())
}

// The clock has drifted ahead. A reboot starts with a stale clock, and NTP corrects it.
func TestStaleClockAtBoot(t *testing.T) {
	for _, drift := range []time.Duration{0, 50 * time.Second, 5 * time.Minute} {
		t.Run(drift.String(), func(t *testing.T) {
			withClock(t, func(c *clockTest) {
				setClock(drift)
				c.rule("quiet", `"filter":{"kind":"on","types":["a"]},"pattern":{"kind":"absence","within":"PT25H"}`)
				c.publish("a")
				c.close()
				time.Sleep(20 * time.Second)
				setClock(-20 * day)
				c.open(c.dir)
				c.sleep(10 * time.Second)
				setClock(0)
				c.publish("noise")
				c.sleep(time.Minute)
				if n := c.fired("quiet"); n != 0 || c.lead() > time.Hour {
					c.t.Errorf("fired %d, lead %v, warning %q", n, c.lead(), c.clockWarning())
				}
			})
		})
	}
}

// A stream leads by two hours. Days later, one boot has a stale clock for ten seconds.
func TestStaleClockAtBootWithLead(t *testing.T) {
	withClock(t, func(c *clockTest) {
		c.rule("quiet", `"filter":{"kind":"on","types":["a"]},"pattern":{"kind":"absence","within":"PT25H"}`)
		setClock(2 * time.Hour)
		c.publish("a")
		setClock(0)
		for range 48 {
			c.publish("a")
			c.sleep(time.Hour)
		}
		c.publish("a")
		c.close()
		time.Sleep(time.Minute)
		setClock(-20 * day)
		c.open(c.dir)
		c.sleep(10 * time.Second)
		setClock(0)
		c.sleep(time.Minute)
		c.publish("noise")
		if n := c.fired("quiet"); n != 0 || c.lead() > 3*time.Hour {
			c.t.Errorf("fired %d, lead %v, warning %q", n, c.lead(), c.clockWarning())
		}
	})
}

func TestStaleClockAddsNoTicks(t *testing.T) {
	for _, how := range []string{"restart", "edit"} {
		for _, spec := range []string{`"every":"PT1H","catch_up":"all"`, `"cron":"0 * * * *","catch_up":"all"`, `"every":"P7D"`} {
			t.Run(how+spec, func(t *testing.T) {
				withClock(t, func(c *clockTest) {
					_, err := c.service.PutSchedule(c.t.Context(), inSpace("home"), `{"name":"s",`+spec+`}`)
					c.must(err)
					c.publish("noise")
					c.sleep(3*time.Hour + 7*time.Minute)
					before := c.count(`"type":"tick"`)
					setClock(-year)
					c.sleep(time.Minute)
					switch how {
					case "restart":
						c.reopen()
					case "edit":
						_, err := c.service.PutSchedule(c.t.Context(), inSpace("other"), `{"name":"t","every":"P1D"}`)
						c.must(err)
					}
					setClock(0)
					c.sleep(time.Minute)
					if n := c.count(`"type":"tick"`) - before; n > 0 {
						c.t.Errorf("%d ticks in two minutes", n)
					}
				})
			})
		}
	}
}

func TestNewRuleIgnoresEventsFromRepeatedTime(t *testing.T) {
	withClock(t, func(c *clockTest) {
		setClock(3 * time.Minute)
		for range 60 {
			c.publish("a")
			c.sleep(10 * time.Second)
		}
		setClock(0)
		for i := range 20 {
			c.sleep(10 * time.Second)
			name := fmt.Sprint("r", i)
			_, err := c.service.PutRule(c.t.Context(), inSpace("other"), fmt.Sprintf(`{"name":%q,"streams":["other","home"],"when":{"filter":{"kind":"on","types":["a"]}},"then":{"action":"worker"}}`, name))
			c.must(err)
			c.sleep(time.Millisecond)
			if n := c.fired(name); n > 0 {
				c.t.Errorf("%s fired for %d old events", name, n)
			}
		}
	})
}

func TestAlertFromWrongClockHidesNoLaterOne(t *testing.T) {
	withClock(t, func(c *clockTest) {
		_, err := c.service.PutRule(c.t.Context(), inSpace("home"), `{"name":"q","when":{"filter":{"kind":"on","types":["a"]},"pattern":{"kind":"absence","within":"PT1H"}},"then":{"action":"notify","params":{"title":"Quiet"}}}`)
		c.must(err)
		c.publish("a")
		setClock(year)
		c.sleep(time.Minute)
		setClock(0)
		c.sleep(time.Minute)
		c.publish("a")
		c.sleep(2 * time.Hour)
		list, err := c.Owner().Alerts(c.t.Context())
		c.must(err)
		if len(list) != 1 || list[0].At.After(clock.Now()) {
			c.t.Errorf("fired %d; inbox %+v", c.fired("q"), list)
		}
	})
}
