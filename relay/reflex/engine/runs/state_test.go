package runs_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/reflex/actions"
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
