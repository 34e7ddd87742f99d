package runs_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
	"hearth/relay/store"
)

const expires = `,"expires":"5m"`

// fireRun creates an ordered run at position 1 and returns its ID.
func (p *testPool) fireRun(run store.RuleRun) string {
	p.t.Helper()
	p.lastID++
	run.ID = fmt.Sprintf("fir_%04d", p.lastID)
	run.ScopeKey = "[]"
	run.Scope = []byte("{}")
	run.FiredSeq = 1
	run.Ordered = true
	if _, err := p.store.UpdateAutomation(p.t.Context(), store.AutomationUpdate{Ref: home, NewRuns: []store.RuleRun{run}}); err != nil {
		p.t.Fatal(err)
	}
	p.Wake()
	return run.ID
}

func (p *testPool) fireAged(rule string, age time.Duration) string {
	p.t.Helper()
	return p.fireRun(store.RuleRun{Rule: rule, CausedAt: time.Now().Add(-age)})
}

func (p *testPool) wantStatus(status store.RunStatus, ids ...string) {
	p.t.Helper()
	for _, id := range ids {
		if run := p.run(id); run.Status != status {
			p.t.Fatalf("run %s is %v (%s), want %v", id, run.Status, run.Reason, status)
		}
	}
}

func (p *testPool) wantExpired(ids ...string) {
	p.t.Helper()
	p.wantStatus(store.Skipped, ids...)
	events := p.runEvents()
	for _, id := range ids {
		reports := func(e runEvent) bool {
			return e.RunID == id && e.Type == "run_skipped" && strings.HasPrefix(e.Reason, "expired: ")
		}
		if !slices.ContainsFunc(events, reports) {
			p.t.Fatalf("no event reports that run %s has expired", id)
		}
	}
}

func (p *testPool) retry(id string) {
	p.t.Helper()
	if err := p.operate(automation.RetryRun{RunID: id}); err != nil {
		p.t.Fatal(err)
	}
	sleep(0)
}

func TestExpiryBeforeStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestPool(t, testActions{"garage": works, "heater": works})
		p.put("garage", expires)
		p.put("heater", "")
		sleep(0)

		late := []string{p.fireAged("garage", 8*time.Hour), p.fireAged("garage", 5*time.Minute), p.fireAged("garage", -time.Hour)}
		timely := []string{p.fireAged("garage", 299*time.Second), p.fireAged("garage", -time.Minute), p.fireAged("heater", 8*time.Hour)}
		sleep(0)
		p.wantExpired(late...)
		p.wantStatus(store.Succeeded, timely...)
	})
}

// A long backoff does not hold up the scope beyond the expiry.
func TestExpiryEndsRetries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestPool(t, testActions{"garage": fails})
		p.put("garage", expires+`,"retry":{"backoff":"1h","max_backoff":"1h"}`)
		first := p.fireAged("garage", 290*time.Second)
		second := p.fireAged("garage", 0)

		sleep(10 * time.Second)
		p.wantExpired(first)
		p.wantStatus(store.Retrying, second)
	})
}

// Runs that nothing starts expire too. Without a stored cause, they count from their firing.
func TestExpiryOfIdleRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestPool(t, testActions{"held": works})
		p.put("disabled", expires+`,"enabled":false`)
		p.put("worker", expires)
		p.put("held", expires)
		ids := slices.Concat(p.fire("disabled", "a", 501, true), p.fire("worker", "a", 2, true))
		ids = append(ids, p.fireRun(store.RuleRun{Rule: "held", Held: true}))

		sleep(299 * time.Second)
		p.wantStatus(store.Pending, ids...)
		sleep(32 * time.Second)
		p.wantExpired(ids...)
	})
}

// A worker never gets an expired run, but may finish its attempt.
func TestExpiryWithWorker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestPool(t, nil)
		p.put("worker", expires)
		sleep(0)
		late := p.fireAged("worker", time.Hour)
		timely := p.fireAged("worker", 0)
		sleep(0)

		work, err := p.Claim(t.Context(), testUser, home.Name, automation.Claim{Worker: "w", Lease: 600})
		if err != nil || work == nil || work.Run.ID != timely {
			t.Fatalf("got %+v, %v, want run %s", work, err, timely)
		}
		p.wantExpired(late)

		sleep(9 * time.Minute)
		p.wantStatus(store.Running, timely)
		sleep(2 * time.Minute)
		p.wantExpired(timely)
	})
}

func TestExpiryOfWaitingAlerts(t *testing.T) {
	phone := newPushServer(t, http.StatusBadGateway)
	synctest.Test(t, func(t *testing.T) {
		do, _ := alertActions(map[string]*pushServer{"phone": phone})
		p := newTestPool(t, do)
		p.putAlert("bell", expires, "phone")
		late := p.fire("bell", "a", 3, true)
		sleep(4 * time.Minute)
		timely := p.fire("bell", "a", 2, true)
		sleep(time.Minute)
		p.wantExpired(late...)

		phone.status.Store(0)
		sleep(time.Minute)
		wantAlerts(t, "the phone", phone, timely)
	})
}

func TestRetryOverridesExpiry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestPool(t, testActions{"garage": fails})
		p.put("garage", expires)
		id := p.fireAged("garage", time.Hour)
		sleep(0)
		p.wantExpired(id)
		p.retry(id)
		p.wantStatus(store.Retrying, id)
		p.stop()

		sleep(time.Hour)
		p = openTestPool(t, p.path, testActions{"garage": works})
		sleep(0)
		p.wantStatus(store.Succeeded, id)
	})
}
