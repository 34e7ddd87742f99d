package runs_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/testutil/waittest"
	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/store"
)

// pushServer answers like ntfy. It runs outside the bubble, whose clock stands still
// during a request.
type pushServer struct {
	url      string
	token    string       // of its channel
	status   atomic.Int32 // 0 accepts, and 429 accepts while there are tokens
	tokens   atomic.Int32
	requests atomic.Int32
	hang     sync.RWMutex // locked to delay responses

	mu       sync.Mutex
	titles   []string
	messages []string
}

func newPushServer(t *testing.T, status int32) *pushServer {
	s := new(pushServer)
	s.status.Store(status)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.requests.Add(1)
		s.hang.RLock()
		defer s.hang.RUnlock()
		s.mu.Lock()
		defer s.mu.Unlock()
		switch status := int(s.status.Load()); {
		case status == http.StatusTooManyRequests && s.tokens.Load() > 0:
			s.tokens.Add(-1)
		case status != 0:
			w.WriteHeader(status)
			return
		}
		var body struct{ Title, Message string }
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
			t.Error(err)
		}
		s.titles = append(s.titles, body.Title)
		s.messages = append(s.messages, body.Message)
		fmt.Fprint(w, `{"id":"a1","event":"message"}`)
	}))
	t.Cleanup(server.Close)
	s.url = server.URL
	return s
}

// received returns the titles of the accepted messages, which are run IDs.
func (s *pushServer) received() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.titles)
}

// alertActions executes the real notify and steps actions. desktop records the stored alerts.
func alertActions(channels map[string]*pushServer) (do testActions, desktop *pushServer) {
	desktop = new(pushServer)
	settings := actions.Settings{Channels: make(map[string]actions.Channel)}
	for name, s := range channels {
		settings.Channels[name] = actions.Channel{Type: "ntfy", URL: s.url, Topic: "topic", Token: s.token}
	}
	run := func(ctx context.Context, task *actions.Task) ([]byte, error) {
		return actions.New(actions.Options{
			Settings: func() actions.Settings { return settings },
			Publish:  failingPublisher{},
			Logger:   slog.New(slog.DiscardHandler),
			Notify: func(_ context.Context, n actions.Notification) error {
				desktop.mu.Lock()
				defer desktop.mu.Unlock()
				desktop.titles = append(desktop.titles, n.Title)
				return nil
			},
		}).Do(ctx, task)
	}
	return testActions{"notify": run, "steps": run}, desktop
}

type failingPublisher struct{}

func (failingPublisher) Publish(context.Context, automation.Caller, string, automation.Publication) ([]store.Published, error) {
	return nil, errors.New("no answer")
}

func notifyAction(channels ...string) string {
	return `"action":"notify","params":{"title":"{{run.id}}","text":"Leak","channels":["` + strings.Join(channels, `","`) + `"]}`
}

func (p *testPool) putAlert(name, members string, channels ...string) {
	p.t.Helper()
	p.putRule(name, "{"+notifyAction(channels...)+"}", members, false)
}

func wantAlerts(t *testing.T, where string, s *pushServer, want []string) {
	t.Helper()
	if got := s.received(); !slices.Equal(got, want) {
		t.Errorf("%s has %v, want %v", where, got, want)
	}
}

// sleep advances the bubble's clock to an instant at which no timer fires.
func sleep(d time.Duration) {
	synctest.Sleep(d + time.Microsecond)
}

// Alerts wait for a channel across a restart, and reach each destination once, in order.
// The other destinations do not wait.
func TestAlertsOutlastOutage(t *testing.T) {
	for name, crash := range map[string]bool{"stop": false, "crash": true} {
		t.Run(name, func(t *testing.T) {
			phone, tablet := newPushServer(t, http.StatusBadGateway), newPushServer(t, 0)
			synctest.Test(t, func(t *testing.T) {
				do, desktop := alertActions(map[string]*pushServer{"phone": phone, "tablet": tablet})
				p := newTestPool(t, do)
				p.putAlert("leak", "", "phone", "tablet")
				ids := p.fire("leak", "cellar", 10, true)
				sleep(0)
				wantAlerts(t, "the desktop", desktop, ids)
				wantAlerts(t, "the tablet", tablet, ids)

				sleep(5 * time.Minute)
				path := p.path
				if crash {
					path = p.crashCopy(t)
				}
				p.stop()
				lastID := p.lastID
				p = openTestPool(t, path, do)
				p.lastID = lastID
				ids = append(ids, p.fire("leak", "cellar", 1, true)...)
				sleep(5 * time.Minute)
				if n := phone.requests.Load(); n > 70 {
					t.Errorf("got %d requests during the outage, want those of one alert", n)
				}

				phone.status.Store(0)
				sleep(30 * time.Second)
				wantAlerts(t, "the phone", phone, ids)
				wantAlerts(t, "the desktop", desktop, ids)
				wantAlerts(t, "the tablet", tablet, ids)
				for _, id := range ids {
					p.waitStatus(id, store.Succeeded)
				}
				raised := p.run(ids[0]).CreatedAt.Local().Format("15:04:05")
				if !strings.Contains(phone.messages[0], raised) || tablet.messages[0] != "Leak" {
					t.Errorf("got %q late and %q on time, want %s only in the first", phone.messages[0], tablet.messages[0], raised)
				}
			})
		})
	}
}

// Alerts that waited a day become dead letters, and a retry delivers them.
func TestAlertsExpire(t *testing.T) {
	phone := newPushServer(t, http.StatusNotFound)
	synctest.Test(t, func(t *testing.T) {
		do, desktop := alertActions(map[string]*pushServer{"phone": phone})
		p := newTestPool(t, do)
		p.putAlert("leak", "", "phone")
		ids := p.fire("leak", "cellar", 3, true)
		sleep(12 * time.Hour)
		fresh := p.fire("leak", "cellar", 1, true)
		sleep(12*time.Hour - time.Second)
		if run := p.run(ids[0]); run.Status != store.Retrying || run.Tried > 250 {
			t.Fatalf("got %v after %d attempts, want it to wait", run.Status, run.Tried)
		}
		sleep(11 * time.Minute)
		for _, id := range ids {
			if run := p.run(id); run.Status != store.DeadLettered || !strings.Contains(run.Error, "404") {
				t.Errorf("got %v, %q; want a dead letter with the cause", run.Status, run.Error)
			}
		}

		// A new alert does not wait for the long backoff.
		phone.status.Store(0)
		fresh = append(fresh, p.fire("leak", "cellar", 1, true)...)
		sleep(time.Minute)
		wantAlerts(t, "the phone", phone, fresh)

		for _, id := range ids {
			if err := p.operate(automation.RetryRun{RunID: id}); err != nil {
				t.Fatal(err)
			}
		}
		sleep(0)
		wantAlerts(t, "the phone", phone, slices.Concat(fresh, ids))
		wantAlerts(t, "the desktop", desktop, slices.Concat(ids, fresh))
	})
}

// A rule's own retry policy applies to each alert in turn.
func TestAlertsWithOwnRetry(t *testing.T) {
	phone := newPushServer(t, http.StatusBadGateway)
	synctest.Test(t, func(t *testing.T) {
		do, desktop := alertActions(map[string]*pushServer{"phone": phone})
		p := newTestPool(t, do)
		p.putAlert("leak", `,"retry":{"max_attempts":2,"backoff":"1m"}`, "phone")
		ids := p.fire("leak", "cellar", 3, true)
		sleep(59 * time.Second)
		if n := phone.requests.Load(); n != 1 {
			t.Errorf("got %d requests within the backoff, want 1", n)
		}
		sleep(3 * time.Minute)
		if run := p.run(ids[2]); run.Status != store.DeadLettered || phone.requests.Load() != 6 {
			t.Errorf("got %v after %d requests, want a dead letter after 6", run.Status, phone.requests.Load())
		}
		wantAlerts(t, "the desktop", desktop, ids)
	})
}

// With ntfy's default rate limit, a short queue passes a storm, which still drains.
func TestStormDoesNotStarveOtherRule(t *testing.T) {
	phone := newPushServer(t, http.StatusTooManyRequests)
	phone.tokens.Store(10)
	synctest.Test(t, func(t *testing.T) {
		do, _ := alertActions(map[string]*pushServer{"phone": phone})
		p := newTestPool(t, do)
		p.putAlert("storm", "", "phone")
		p.putAlert("leak", "", "phone")
		storm := p.fire("storm", "door", 40, true)
		sleep(0)
		leak := p.fire("leak", "cellar", 5, true)
		replenish := func(tokens int) {
			for range tokens {
				phone.tokens.Add(1)
				sleep(5 * time.Second)
			}
		}
		only := func(ids []string) []string {
			return slices.DeleteFunc(phone.received(), func(id string) bool { return !slices.Contains(ids, id) })
		}

		replenish(8)
		if got := only(leak); !slices.Equal(got, leak) {
			t.Errorf("got %v after 40 seconds, want %v", got, leak)
		}
		replenish(32)
		if got := only(storm); !slices.Equal(got, storm) {
			t.Errorf("got %v, want %v", got, storm)
		}
	})
}

// Skipping the first alert, or archiving its rule, leaves nothing for later ones to wait for.
func TestEndedAlertsLeaveQueue(t *testing.T) {
	phone := newPushServer(t, http.StatusBadGateway)
	synctest.Test(t, func(t *testing.T) {
		do, _ := alertActions(map[string]*pushServer{"phone": phone})
		p := newTestPool(t, do)
		p.putAlert("leak", "", "phone")
		p.fire("leak", "cellar", 2, true)
		sleep(time.Minute)
		p.putRule("leak", "{"+notifyAction("phone")+"}", "", true)
		sleep(time.Minute)

		p.putAlert("leak", "", "phone")
		ids := p.fire("leak", "cellar", 3, true)
		sleep(time.Hour)
		phone.status.Store(0)
		if err := p.operate(automation.SkipRun{RunID: ids[0]}); err != nil {
			t.Fatal(err)
		}
		sleep(5 * time.Second)
		wantAlerts(t, "the phone", phone, ids[1:])
	})
}

// An alert in a step waits too, and the next step still gets all its attempts.
func TestAlertInStep(t *testing.T) {
	phone := newPushServer(t, http.StatusBadGateway)
	synctest.Test(t, func(t *testing.T) {
		do, _ := alertActions(map[string]*pushServer{"phone": phone})
		p := newTestPool(t, do)
		p.putRule("leak", `{"action":"steps","params":{"steps":[{"name":"a",`+notifyAction("phone")+
			`},{"name":"b","action":"publish","params":{"event":{"type":"told"}}}]}}`, "", false)
		ids := p.fire("leak", "cellar", 1, true)
		sleep(10 * time.Minute)
		phone.status.Store(0)
		run := p.waitStatus(ids[0], store.DeadLettered)
		wantAlerts(t, "the phone", phone, ids)
		later := slices.DeleteFunc(run.Attempts, func(a store.Attempt) bool { return !strings.HasPrefix(a.Error, "step b") })
		if len(later) != 5 {
			t.Errorf("the second step had %d attempts, want 5", len(later))
		}
	})
}

// A server that accepts a request and hangs delays no other destination.
func TestHungChannel(t *testing.T) {
	phone, tablet := newPushServer(t, 0), newPushServer(t, 0)
	phone.hang.Lock()
	respond := sync.OnceFunc(phone.hang.Unlock)
	defer respond()
	do, desktop := alertActions(map[string]*pushServer{"phone": phone, "tablet": tablet})
	p := newTestPool(t, do)
	p.putAlert("leak", "", "phone", "tablet")
	ids := p.fire("leak", "cellar", 3, true)
	waittest.Eventually(t, time.Millisecond, "the other destinations have all alerts", func() bool {
		return len(desktop.received()) == len(ids) && len(tablet.received()) == len(ids)
	})
	p.RulesChanged() // looks for abandoned attempts
	p.waitStatus(ids[2], store.Retrying)
	if run := p.run(ids[0]); run.Status != store.Running || len(run.Attempts) != 1 {
		t.Errorf("got %v with attempts %+v, want the first request to be open", run.Status, run.Attempts)
	}

	respond()
	p.waitStatus(ids[2], store.Succeeded)
	wantAlerts(t, "the phone", phone, ids)
	wantAlerts(t, "the tablet", tablet, ids)
}
