package runs_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation/actions"
	"hearth/relay/store"
)

// putState stores the rule "light" with a state pattern.
func (p *testPool) putState(fire, action string) {
	p.t.Helper()
	const ping = `{"kind":"on","types":["ping"]}`
	spec := fmt.Sprintf(`{"name":"light","streams":["home"],"when":{"filter":%s,"pattern":{"kind":"state","is":%[1]s,"fire":%q}},"then":{%s}}`, ping, fire, action)
	p.putSpec("light", spec, false)
}

// Retrying an old start must not switch the light on after its end.
func TestRetryOfOutdatedState(t *testing.T) {
	for fire, want := range map[string]store.RunStatus{"both": store.Skipped, "start": store.Succeeded} {
		synctest.Test(t, func(t *testing.T) {
			p := newTestPool(t, testActions{"switch": func(_ context.Context, task *actions.Task) ([]byte, error) {
				if *task.Run.Active && !task.Run.Requeued {
					return nil, &actions.Failure{Permanent: true, Err: errors.New("refused")}
				}
				return nil, nil
			}})
			p.putState(fire, `"action":"switch"`)
			held := p.fireRun(store.RuleRun{Rule: "light", Active: new(true), Held: true})
			dead := p.fireRun(store.RuleRun{Rule: "light", Active: new(true)})
			p.fireRun(store.RuleRun{Rule: "light", Active: new(false)})
			latest := p.fireRun(store.RuleRun{Rule: "light", Active: new(true), Held: true})
			sleep(0)

			for _, id := range []string{held, dead, latest} {
				p.retry(id)
			}
			p.wantStatus(want, held, dead)
			p.wantStatus(store.Succeeded, latest)

			if want == store.Skipped {
				p.retry(held)
				p.wantStatus(store.Succeeded, held)
			}
		})
	}
}

// Starts and ends of one position reach a channel in firing order, after an outage and a crash.
func TestStateAlertsKeepOrder(t *testing.T) {
	phone := newPushServer(t, http.StatusBadGateway)
	synctest.Test(t, func(t *testing.T) {
		do, desktop := alertActions(map[string]*pushServer{"phone": phone})
		p := newTestPool(t, do)
		p.putState("both", `"action":"notify","params":{"title":"{{active}}","channels":["phone"]}`)
		for _, active := range []bool{true, false, true, false} {
			p.fireRun(store.RuleRun{Rule: "light", Active: &active})
		}
		sleep(time.Minute)
		path := p.crashCopy(t)
		p.stop()

		phone.status.Store(0)
		openTestPool(t, path, do)
		sleep(time.Minute)
		want := []string{"true", "false", "true", "false"}
		wantAlerts(t, "the phone", phone, want)
		wantAlerts(t, "the desktop", desktop, want)
	})
}

// testSwitch is a device that can be unreachable.
type testSwitch struct {
	mu       sync.Mutex
	failure  error
	commands []bool
}

func (s *testSwitch) do(_ context.Context, task *actions.Task) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failure == nil {
		s.commands = append(s.commands, *task.Run.Active)
	}
	return nil, s.failure
}

func (s *testSwitch) setFailure(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failure = err
}

func (s *testSwitch) want(t *testing.T, commands ...bool) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Equal(s.commands, commands) {
		t.Errorf("the switch got %v, want %v", s.commands, commands)
	}
}

// newSwitchPool returns a pool whose rule "light" controls an unreachable switch.
func newSwitchPool(t *testing.T) (*testPool, *testSwitch) {
	s := &testSwitch{failure: errors.New("no answer")}
	p := newTestPool(t, testActions{"switch": s.do})
	p.putState("both", `"action":"switch"`)
	return p, s
}

func (p *testPool) fireEdge(active bool) (id string) {
	p.t.Helper()
	return p.fireRun(store.RuleRun{Rule: "light", Active: &active})
}

func (p *testPool) wantOverdue(want ...string) {
	p.t.Helper()
	var got []string
	for _, run := range p.OverdueEnds(p.t.Context()) {
		got = append(got, run.ID)
	}
	if !slices.Equal(got, want) {
		p.t.Errorf("the overdue ends are %v, want %v", got, want)
	}
}

// A switch that returns gets only the newest end, also after a crash of the relay.
func TestEndOutlastsOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, s := newSwitchPool(t)
		first := p.fireEdge(false)
		sleep(14 * time.Second)
		p.wantOverdue()
		sleep(time.Second)
		p.wantOverdue(first)

		sleep(20 * time.Minute)
		start := p.fireEdge(true)
		last := p.fireEdge(false)
		sleep(time.Minute)
		p.wantStatus(store.DeadLettered, first, start)
		path := p.crashCopy(t)
		p.stop()

		p = openTestPool(t, path, testActions{"switch": s.do})
		sleep(time.Hour)
		p.wantOverdue(last)
		s.setFailure(nil)
		sleep(5 * time.Minute)
		s.want(t, false)
		p.wantOverdue()
	})
}

// The backoff of an end delays no newer run, and another scope's run does not end its retries.
func TestNewerRunWakesEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, s := newSwitchPool(t)
		end := p.fireEdge(false)
		sleep(10 * time.Minute)
		other := store.RuleRun{ID: "other", Rule: "light", ScopeKey: `["attic"]`, Scope: []byte("{}"), FiredSeq: 1, Chain: "c", Active: new(true)}
		if _, err := p.store.UpdateAutomation(t.Context(), store.AutomationUpdate{Ref: home, NewRuns: []store.RuleRun{other}}); err != nil {
			t.Fatal(err)
		}
		p.Wake()
		sleep(10 * time.Minute)
		p.wantOverdue(end)

		s.setFailure(nil)
		p.fireEdge(true)
		sleep(0)
		s.want(t, false, true)
	})
}

func TestEndGivesUp(t *testing.T) {
	const ownRetry = `"action":"switch"},"retry":{"max_attempts":7`
	for name, test := range map[string]struct {
		action   string
		failure  error
		attempts int
	}{
		"default":   {`"action":"switch"`, errors.New("no answer"), 400},
		"permanent": {`"action":"switch"`, &actions.Failure{Permanent: true, Err: errors.New("refused")}, 1},
		"own retry": {ownRetry, errors.New("no answer"), 7},
	} {
		synctest.Test(t, func(t *testing.T) {
			p, s := newSwitchPool(t)
			s.setFailure(test.failure)
			p.putState("both", test.action)
			id := p.fireEdge(false)
			sleep(36 * time.Hour)
			if run := p.run(id); run.Status != store.DeadLettered || run.Tried != test.attempts {
				t.Errorf("%s: got %v after %d attempts, want a dead letter after %d", name, run.Status, run.Tried, test.attempts)
			}
			p.wantOverdue()
		})
	}
}
