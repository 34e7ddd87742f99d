package runs_test

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/store"
)

type publishFunc func(context.Context, automation.Caller) error

func (f publishFunc) Publish(ctx context.Context, c automation.Caller, _ string, _ automation.Publication) ([]store.Published, error) {
	if err := f(ctx, c); err != nil {
		return nil, err
	}
	return []store.Published{{}}, nil
}

func stepActions(phone *pushServer, publish publishFunc) testActions {
	set := actions.New(actions.Options{
		Settings: func() actions.Settings {
			return actions.Settings{Channels: map[string]actions.Channel{"phone": {Type: "ntfy", URL: phone.url, Topic: "topic"}}}
		},
		Publish: publish, Logger: slog.New(slog.DiscardHandler),
		Notify: func(context.Context, actions.Notification) error { return nil },
	})
	return testActions{"steps": set.Do, "notify": set.Do, "publish": set.Do}
}

const publishAction = `"action":"publish","params":{"event":{"type":"told"}}`

var twoSteps = `{"action":"steps","params":{"steps":[{"name":"a",` + notifyAction("phone") + `},{"name":"b",` + publishAction + `}]}}`

// A step that follows a delivered alert holds back no other scope, also after a kill.
func TestDeliveredStepFreesQueue(t *testing.T) {
	phone := newPushServer(t, http.StatusBadGateway)
	synctest.Test(t, func(t *testing.T) {
		p := newTestPool(t, stepActions(phone, func(ctx context.Context, _ automation.Caller) error { <-ctx.Done(); return ctx.Err() }))
		p.putRule("leak", twoSteps, "", false)
		ids := p.fire("leak", "cellar", 1, true)
		sleep(time.Second)
		phone.status.Store(0)
		sleep(10 * time.Second) // a is delivered, b is running
		ids = append(ids, p.fire("leak", "attic", 1, true)...)
		sleep(time.Minute)
		wantAlerts(t, "while b runs, the phone", phone, ids)
		path := p.crashCopy(t)
		p.stop()
		p = openTestPool(t, path, stepActions(phone, func(context.Context, automation.Caller) error { return errors.New("down") }))
		sleep(5 * time.Minute)
		run := p.run(ids[0])
		t.Logf("%v, tried %d, %s", run.Status, run.Tried, run.Output)
		wantAlerts(t, "after the kill, the phone", phone, ids)
	})
}

func TestStepsAfterAlertKeepOrder(t *testing.T) {
	phone := newPushServer(t, http.StatusBadGateway)
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		var order []string
		var failed atomic.Bool
		p := newTestPool(t, stepActions(phone, func(_ context.Context, c automation.Caller) error {
			if !failed.Swap(true) {
				return errors.New("once")
			}
			mu.Lock()
			defer mu.Unlock()
			order = append(order, c.Cause.RunID)
			return nil
		}))
		p.putRule("leak", twoSteps, "", false)
		ids := p.fire("leak", "cellar", 2, true)
		sleep(time.Second)
		phone.status.Store(0)
		sleep(time.Minute)
		if !slices.Equal(order, ids) {
			t.Errorf("step b ran in the order %v", order)
		}
	})
}

func TestChangedActionDoesNotWaitForChannel(t *testing.T) {
	phone := newPushServer(t, http.StatusBadGateway)
	synctest.Test(t, func(t *testing.T) {
		var calls atomic.Int32
		p := newTestPool(t, stepActions(phone, func(context.Context, automation.Caller) error { calls.Add(1); return errors.New("down") }))
		p.putAlert("leak", "", "phone")
		p.fire("leak", "cellar", 1, true)
		sleep(time.Second)
		p.putRule("leak", "{"+publishAction+"}", "", false)
		sleep(5 * time.Minute)
		if n := calls.Load(); n != 5 {
			t.Errorf("the new action had %d attempts", n)
		}
	})
}

func TestOwnRetryDelaysNoOtherScope(t *testing.T) {
	phone := newPushServer(t, http.StatusBadGateway)
	synctest.Test(t, func(t *testing.T) {
		do, _ := alertActions(map[string]*pushServer{"phone": phone})
		p := newTestPool(t, do)
		p.putAlert("leak", `,"retry":{"backoff":"1h","max_backoff":"1h"}`, "phone")
		p.fire("leak", "cellar", 1, true)
		sleep(time.Second)
		phone.status.Store(0)
		attic := p.fire("leak", "attic", 1, true)
		sleep(time.Minute)
		wantAlerts(t, "the phone", phone, attic)
	})
}

func TestBlockingRuleDelaysNoOtherScope(t *testing.T) {
	phone := newPushServer(t, http.StatusUnauthorized)
	synctest.Test(t, func(t *testing.T) {
		do, _ := alertActions(map[string]*pushServer{"phone": phone})
		p := newTestPool(t, do)
		p.putAlert("leak", "", "phone")
		p.fire("leak", "cellar", 1, true) // an old dead letter
		sleep(time.Second)
		phone.status.Store(http.StatusBadGateway)
		waiting := p.fire("leak", "cellar", 1, true)
		sleep(time.Second)
		p.putAlert("leak", `,"on_dead_letter":"block"`, "phone")
		sleep(time.Minute)
		phone.status.Store(0)
		attic := p.fire("leak", "attic", 1, true)
		sleep(time.Minute)
		wantAlerts(t, "the phone", phone, append(attic, waiting...))
	})
}

// A replay creates a newer run that comes earlier in the order of its scope.
func TestReplayedAlertOfBlockingRule(t *testing.T) {
	phone := newPushServer(t, http.StatusBadGateway)
	synctest.Test(t, func(t *testing.T) {
		do, _ := alertActions(map[string]*pushServer{"phone": phone})
		p := newTestPool(t, do)
		p.publish()
		p.putAlert("leak", `,"on_dead_letter":"block"`, "phone")
		for _, n := range []store.RuleRun{{ID: "live", FiredSeq: 2}, {ID: "replayed", FiredSeq: 1}} {
			n.Rule, n.ScopeKey, n.Scope, n.Matched, n.Chain, n.Ordered, n.Blocks = "leak", "[]", []byte("{}"), []uint64{1}, "c", true, true
			if _, err := p.store.UpdateAutomation(t.Context(), store.AutomationUpdate{Ref: home, NewRuns: []store.RuleRun{n}}); err != nil {
				t.Fatal(err)
			}
			p.Wake()
			sleep(time.Second)
		}
		phone.status.Store(0)
		sleep(time.Minute)
		if len(phone.received()) != 2 {
			t.Errorf("got %v; runs are %v and %v", phone.received(), p.run("live").Status, p.run("replayed").Status)
		}
	})
}

func TestRetryAfterDelaysNoOtherChannel(t *testing.T) {
	limited := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "7200")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer limited.Close()
	tablet := newPushServer(t, http.StatusBadGateway)
	synctest.Test(t, func(t *testing.T) {
		do, _ := alertActions(map[string]*pushServer{"phone": {url: limited.URL}, "tablet": tablet})
		p := newTestPool(t, do)
		p.putAlert("leak", "", "phone", "tablet")
		ids := p.fire("leak", "cellar", 1, true)
		sleep(time.Second)
		ids = append(ids, p.fire("leak", "cellar", 1, true)...)
		sleep(time.Second)
		tablet.status.Store(0)
		ids = append(ids, p.fire("leak", "cellar", 1, true)...)
		sleep(time.Minute)
		wantAlerts(t, "the tablet", tablet, ids)
	})
}

func TestRefusedAlertIsNotSentAgain(t *testing.T) {
	phone, tablet := newPushServer(t, http.StatusBadGateway), newPushServer(t, http.StatusOK) // without a receipt
	synctest.Test(t, func(t *testing.T) {
		do, _ := alertActions(map[string]*pushServer{"phone": phone, "tablet": tablet})
		p := newTestPool(t, do)
		p.putAlert("leak", "", "phone", "tablet")
		ids := p.fire("leak", "cellar", 1, true)
		sleep(5 * time.Minute)
		if n := tablet.requests.Load(); n != 1 {
			t.Errorf("the refusing channel got %d requests; the run is %v", n, p.run(ids[0]).Status)
		}
	})
}

// A storm during an outage does not multiply the attempts of the first alert.
func TestProbesAreLimited(t *testing.T) {
	phone := newPushServer(t, http.StatusBadGateway)
	synctest.Test(t, func(t *testing.T) {
		do, _ := alertActions(map[string]*pushServer{"phone": phone})
		p := newTestPool(t, do)
		p.putAlert("leak", "", "phone")
		p.fire("leak", "cellar", 1, true)
		sleep(time.Hour)
		phone.requests.Store(0)
		for range 18 {
			p.fire("leak", "cellar", 1, true)
			sleep(10 * time.Second)
		}
		if n := phone.requests.Load(); n < 2 || n > 4 {
			t.Errorf("got %d requests in three minutes, want one a minute", n)
		}
	})
}

// After a 429, many rules send no more requests than one rule, and all alerts arrive afterwards.
func TestRateLimitPausesAllRules(t *testing.T) {
	phone := newPushServer(t, http.StatusTooManyRequests)
	synctest.Test(t, func(t *testing.T) {
		do, _ := alertActions(map[string]*pushServer{"phone": phone})
		p := newTestPool(t, do)
		var ids []string
		for name, members := range map[string]string{"a": "", "b": "", "c": "", "d": "", "e": "", "f": `,"retry":{"max_attempts":50}`} {
			p.putAlert(name, members, "phone")
			ids = append(ids, p.fire(name, "cellar", 1, true)...)
			sleep(0)
		}
		if n := phone.requests.Load(); n != 1 {
			t.Errorf("got %d requests within the first pause, want 1", n)
		}
		sleep(2 * time.Minute)
		if n := phone.requests.Load(); n < 10 || n > 20 {
			t.Errorf("got %d requests in two minutes, want those of one rule", n)
		}

		// A delivery does not release the other rules at once.
		phone.requests.Store(0)
		phone.tokens.Store(1)
		sleep(15 * time.Second)
		if n := phone.requests.Load(); n > 4 || len(phone.received()) != 1 {
			t.Errorf("got %d requests and the alerts %v for one token", n, phone.received())
		}

		phone.status.Store(0)
		sleep(5 * time.Minute)
		p.wantStatus(store.Succeeded, ids...)
	})
}

func TestRetryAfterPausesAllRules(t *testing.T) {
	var requests atomic.Int32
	limited := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.Header().Set("Retry-After", "7200")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer limited.Close()
	synctest.Test(t, func(t *testing.T) {
		do, _ := alertActions(map[string]*pushServer{"phone": {url: limited.URL}})
		p := newTestPool(t, do)
		for _, name := range []string{"leak", "door"} {
			p.putAlert(name, "", "phone")
			p.fire(name, "cellar", 1, true)
			sleep(59 * time.Minute)
		}
		if n := requests.Load(); n != 1 {
			t.Errorf("got %d requests within the pause, want 1", n)
		}
		sleep(time.Hour)
		if n := requests.Load(); n != 2 {
			t.Errorf("got %d requests after the pause, want 2", n)
		}
	})
}

// An account's daily quota pauses another account on that server for a minute only.
func TestQuotaPausesOnlyItsAccount(t *testing.T) {
	var refused atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") == "Bearer paid" {
			_, _ = w.Write([]byte(`{"id":"a1","event":"message"}`))
			return
		}
		refused.Add(1)
		w.Header().Set("Retry-After", "50000")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer server.Close()

	for _, token := range []string{"", "free"} {
		refused.Store(0)
		synctest.Test(t, func(t *testing.T) {
			do, _ := alertActions(map[string]*pushServer{
				"phone": {url: server.URL, token: token}, "tablet": {url: server.URL, token: token}, "pager": {url: server.URL, token: "paid"},
			})
			p := newTestPool(t, do)
			fire := func(channel string) []string {
				p.putAlert(channel, "", channel)
				ids := p.fire(channel, "cellar", 1, true)
				sleep(time.Second)
				return ids
			}

			fire("phone")
			paid := fire("pager")
			p.wantStatus(store.Retrying, paid...)
			sleep(time.Minute)
			p.wantStatus(store.Succeeded, paid...)

			fire("tablet")
			sleep(time.Hour)
			if n := refused.Load(); n != 1 {
				t.Errorf("the token %q was refused %d times, want once", token, n)
			}
		})
	}
}

// While a burst drains at ntfy's default rate, the server refuses no further request. A rule with
// few alerts passes the burst, also on a topic of its own.
func TestTopicsShareRateLimit(t *testing.T) {
	server := newPushServer(t, http.StatusTooManyRequests)
	synctest.Test(t, func(t *testing.T) {
		do, _ := alertActions(map[string]*pushServer{"phone": server, "tablet": server, "watch": server})
		p := newTestPool(t, do)
		p.putAlert("storm", "", "phone", "tablet")
		p.putAlert("leak", "", "watch")
		replenish := func(tokens int) {
			for range tokens {
				server.tokens.Add(1)
				sleep(5 * time.Second)
			}
		}

		storm := p.fire("storm", "door", 10, true)
		sleep(time.Second)
		refused := server.requests.Load()
		replenish(4)
		leak := p.fire("leak", "cellar", 1, true)
		replenish(3)
		p.wantStatus(store.Succeeded, leak...)

		replenish(24)
		p.wantStatus(store.Succeeded, storm...)
		if n := server.requests.Load() - refused; n != 21 {
			t.Errorf("21 messages took %d requests", n)
		}
	})
}
