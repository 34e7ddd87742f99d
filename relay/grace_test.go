package relay

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/clock"
	"hearth/relay/automation"
)

func (c *clockTest) addJob(within string) {
	c.rule("late", `"filter":{"kind":"on","types":["job"]},"pattern":{"kind":"absence","within":"`+within+`","from_save":true}`)
}

func (c *clockTest) wantLate(want int) {
	c.t.Helper()
	c.sleep(time.Minute)
	if n := c.fired("late"); n != want {
		c.t.Errorf("the job was late %d times, want %d", n, want)
	}
}

func (c *clockTest) command(id, command string) {
	c.t.Helper()
	w := c.request("", "/reflex/v1/streams/home/commands", `{"type":"command","command_id":"`+id+`","command":`+command+`}`)
	if w.Code != http.StatusOK {
		c.t.Fatalf("status %d: %s", w.Code, w.Body)
	}
}

var downtimes = map[string]func(*clockTest, time.Duration){
	"off":    (*clockTest).turnOff,
	"asleep": func(_ *clockTest, d time.Duration) { suspend(d) },
}

// The report is the first event after the downtime, or follows a tick that catches up.
func TestJobReportsAfterDowntime(t *testing.T) {
	for name, down := range downtimes {
		t.Run(name, func(t *testing.T) {
			withClock(t, func(c *clockTest) {
				c.addJob("PT25H")
				c.rule("plain", `"filter":{"kind":"on","types":["job"]},"pattern":{"kind":"absence","within":"PT25H"}`)
				c.publish("job")
				down(c, 21*day)
				c.command("1", `{"type":"publish","event":{"type":"job"}}`)
				c.wantLate(0)
				if n := c.fired("plain"); n != 1 {
					t.Errorf("the absence without from_save fired %d times, want 1", n)
				}

				_, err := c.service.PutSchedule(c.t.Context(), inSpace("home"), `{"name":"s","every":"P1D"}`)
				c.must(err)
				for _, d := range []time.Duration{3 * day, 24*time.Hour + 50*time.Minute, 3 * day, 3 * day} {
					down(c, d)
					c.sleep(2 * time.Hour)
					c.publish("job")
					c.wantLate(0)
				}
			})
		})
	}
}

func TestSilentJobIsLateAfterGrace(t *testing.T) {
	for within, grace := range map[string]time.Duration{"PT10M": 10 * time.Minute, "P8D": 26 * time.Hour} {
		t.Run(within, func(t *testing.T) {
			withClock(t, func(c *clockTest) {
				c.addJob(within)
				c.publish("job")
				c.turnOff(21 * day)
				c.firesAfter("late", grace, time.Minute)

				c.command("1", `{"type":"replay_rule","rule":"late","from_seq":0,"mode":"refire"}`)
				c.sleep(time.Second)
				if runs := c.runs("late"); len(runs) != 2 || runs[0].FiredAt != runs[1].FiredAt {
					t.Errorf("runs after a replay are %+v, want two from one position", runs)
				}
			})
		})
	}
}

// The job has never reported, and its deadlines pass while the desktop is down.
func TestSilentJobOnDesktop(t *testing.T) {
	for name, down := range downtimes {
		for uptime, lateAt := range map[time.Duration]int{3 * time.Hour: 2, 10 * time.Minute: 4} {
			t.Run(name+"/"+uptime.String(), func(t *testing.T) {
				withClock(t, func(c *clockTest) {
					c.addJob("PT25H")
					for start := 1; start <= lateAt; start++ {
						c.wantLate(0)
						down(c, 2*day)
						c.sleep(uptime)
					}
					c.wantLate(1)
				})
			})
		}
	}
}

func TestRestartKeepsDistantDeadline(t *testing.T) {
	withClock(t, func(c *clockTest) {
		c.addJob("PT3H")
		c.publish("job")
		c.turnOff(time.Hour)
		c.firesAfter("late", 2*time.Hour, time.Minute)
		if n := c.count(`"resumed"`); n != 0 {
			t.Errorf("got %d marks of a downtime, want none", n)
		}
	})
}

// Both the report and the event that ends the downtime name the new deadline.
func TestExplainPostponedWait(t *testing.T) {
	withClock(t, func(c *clockTest) {
		c.rule("open", `"filter":{"kind":"on","types":["opened","closed"]},"pattern":{"kind":"state","is":{"kind":"on","types":["opened"]},"for":"5m"}`)
		c.publish("opened")
		c.sleep(time.Minute)
		c.turnOff(time.Hour)
		deadline := clock.Now().Add(5 * time.Minute).UTC().Format(time.RFC3339)
		c.sleep(time.Hour)

		for seq, want := range map[uint64]string{
			2: "later the relay was off, which postponed that time to " + deadline,
			3: "the relay had been off, which postponed the deadline to " + deadline,
		} {
			x, err := c.automation.service.Inspector().Explain(c.t.Context(), automation.Caller{Space: "default"}, "home", "open", seq)
			if err != nil || !strings.HasSuffix(x.Detail, want) {
				t.Errorf("event %d: %q, %v; want %q", seq, x.Detail, err, want)
			}
		}
	})
}
