package relay

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/base/testhook"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/store"
)

const (
	day  = 24 * time.Hour
	year = 365 * day

	// jumpTime is how long clockTest.jump takes. It outlasts the delay of the first backup.
	jumpTime = 4 * time.Minute
)

// clockTest is a relay whose wall clock jumps while its timers run on.
type clockTest struct {
	*Relay
	t       *testing.T
	options Options

	by        time.Duration // size of the jump
	corrected bool          // the jump is undone after three minutes
	restart   bool          // the relay restarts after the jump and after its correction
}

// jump sets the clock, writes an event to home, calls during, and corrects the clock if the
// case says so.
func (c *clockTest) jump(during ...func()) {
	set := func(offset time.Duration) {
		synctest.Wait()
		testhook.ClockOffset.Store(int64(offset))
		if c.restart {
			c.reopen()
		}
	}

	set(c.by)
	c.sleep(jumpTime - time.Minute)
	c.publish("noise")
	for _, do := range during {
		do()
	}
	if c.corrected {
		set(0)
	}
	c.sleep(time.Minute)
}

func (c *clockTest) open(dir string) {
	var err error
	c.Relay, err = Open(c.t.Context(), dir, c.options)
	c.must(err)
	synctest.Wait()
}

func (c *clockTest) close() { c.must(c.Shutdown(context.Background())) }

func (c *clockTest) reopen() {
	c.close()
	c.open(c.dir)
}

func (c *clockTest) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *clockTest) sleep(d time.Duration) {
	synctest.Sleep(d)
}

func inSpace(name string) admin.StreamRef { return admin.StreamRef{Space: "default", Name: name} }

// succeeds is an action that needs no settings.
const succeeds = `{"action":"publish","params":{"event":{"type":"done"}}}`

func (c *clockTest) rule(name, when string) {
	c.t.Helper()
	_, err := c.service.PutRule(c.t.Context(), inSpace("home"), fmt.Sprintf(`{"name":%q,"when":{%s},"then":%s}`, name, when, succeeds))
	c.must(err)
	synctest.Wait()
}

func (c *clockTest) publish(eventType string) {
	c.t.Helper()
	_, err := c.service.PublishEvent(c.t.Context(), inSpace("home"), fmt.Sprintf(`{"type":%q}`, eventType))
	c.must(err)
	synctest.Wait()
}

// request posts JSON as a local client, with a key if it is not empty.
func (c *clockTest) request(key, path, body string) *httptest.ResponseRecorder {
	r := httptest.NewRequestWithContext(c.t.Context(), http.MethodPost, "http://127.0.0.1"+path, strings.NewReader(body))
	r.RemoteAddr = "127.0.0.1:1234"
	r.Header.Set("Content-Type", "application/json")
	if key != "" {
		r.Header.Set("Authorization", "Bearer "+key)
	}
	w := httptest.NewRecorder()
	c.ServeHTTP(w, r)
	return w
}

func (c *clockTest) runs(rule string) []admin.Run {
	list, err := c.service.RuleRuns(c.t.Context(), admin.RunQuery{In: inSpace("home"), Rule: rule, Limit: 100})
	c.must(err)
	return list.Runs
}

func (c *clockTest) fired(rule string) int { return len(c.runs(rule)) }

// firesAfter checks that a rule fires for the first time within margin of wait.
func (c *clockTest) firesAfter(rule string, wait, margin time.Duration) {
	c.t.Helper()
	c.sleep(wait - margin)
	early := c.fired(rule)
	c.sleep(2 * margin)
	if late := c.fired(rule); early != 0 || late != 1 {
		c.t.Errorf("%s fired %d times before %v and %d times after, want 0 and 1", rule, early, wait, late)
	}
}

// count returns the number of events in the stream home that contain text.
func (c *clockTest) count(text string) (n int) {
	list, err := c.store.Back(c.t.Context(), store.Ref(inSpace("home")), 0, 1000)
	c.must(err)
	for _, r := range list {
		if strings.Contains(string(r.Data), text) {
			n++
		}
	}
	return n
}

// clockWarning returns the title of the clock warning, or "".
func (c *clockTest) clockWarning() string {
	o, err := c.service.Overview(c.t.Context())
	c.must(err)
	for _, w := range o.JSON().Warnings {
		if w.Code == problem.Clock {
			return w.Title
		}
	}
	return ""
}
