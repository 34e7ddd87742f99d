package runs_test

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/store"
)

// webhookTarget is a webhook receiver that aborts connections while it is down.
type webhookTarget struct {
	mu        sync.Mutex
	down      bool
	aborted   map[string]int // calls per idempotency key while down
	delivered []string       // keys of the answered calls
}

func (g *webhookTarget) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	g.mu.Lock()
	defer g.mu.Unlock()
	key := r.Header.Get("Idempotency-Key")
	if g.down {
		g.aborted[key]++
		panic(http.ErrAbortHandler)
	}
	g.delivered = append(g.delivered, key)
}

func (g *webhookTarget) endOutage() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.down = false
}

// A one-hour outage loses no webhook. A rule with enough attempts keeps retrying and
// blocks its scope. Another rule leaves a dead letter that can be retried. Unrelated
// rules are not delayed.
func TestWebhookOutage(t *testing.T) {
	g := &webhookTarget{down: true, aborted: make(map[string]int)}
	server := httptest.NewServer(g) // outside the bubble, whose clock stops during a call
	defer server.Close()
	var manyRetries []string
	var fewRetries string
	synctest.Test(t, func(t *testing.T) {
		do := testActions{"works": works}
		p := newTestPool(t, do)
		do["webhook"] = actions.New(actions.Options{
			Log: p.store, Logger: slog.New(slog.DiscardHandler),
			Settings: func() actions.Settings {
				return actions.Settings{Webhooks: []string{strings.TrimPrefix(server.URL, "http://")}}
			},
		}).Do
		call := fmt.Sprintf(`{"action":"webhook","params":{"url":%q}}`, server.URL)
		p.putRule("manyRetries", call, `,"retry":{"max_attempts":30}`, false)
		p.putRule("fewRetries", call, "", false)
		p.put("works", "")
		start := time.Now()
		manyRetries, fewRetries = p.fire("manyRetries", "a", 2, true), p.fire("fewRetries", "a", 1, true)[0]
		if run := p.waitStatus(p.fire("works", "a", 1, true)[0], store.Succeeded); run.UpdatedAt.Sub(start) > time.Minute {
			t.Errorf("unrelated run took %v, want at most 1m", run.UpdatedAt.Sub(start))
		}
		if run := p.waitStatus(fewRetries, store.DeadLettered); run.Reason != "unreachable" {
			t.Errorf("reason = %q (%s), want unreachable", run.Reason, run.Error)
		}
		time.Sleep(time.Until(start.Add(time.Hour)))
		g.endOutage()
		if err := p.operate(automation.RetryRun{RunID: fewRetries}); err != nil {
			t.Error(err)
		}
		p.waitStatus(fewRetries, store.Succeeded)
		if run := p.waitStatus(manyRetries[1], store.Succeeded); run.UpdatedAt.Sub(start) > time.Hour+10*time.Minute {
			t.Errorf("delivered after %v, want at most 1h10m", run.UpdatedAt.Sub(start))
		}
	})
	order := slices.DeleteFunc(slices.Clone(g.delivered), func(key string) bool { return key == fewRetries })
	if len(g.delivered) != 3 || !slices.Equal(order, manyRetries) {
		t.Errorf("unexpected deliveries: %q", g.delivered)
	}
	if g.aborted[fewRetries] != 5 || g.aborted[manyRetries[0]] < 10 || g.aborted[manyRetries[1]] != 0 {
		t.Errorf("unexpected calls during the outage: %v", g.aborted)
	}
}
