package relay_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/coder/websocket"
	"go.yaml.in/yaml/v3"

	"hearth/internal/base/testhook"
	"hearth/internal/testutil/needtest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/relaytest"
)

// reportInterval is slightly over a minute, so that a test never wakes at the instant of a deadline.
const reportInterval = time.Minute + 7*time.Millisecond

// mockSwitch records the commands that it accepts.
type mockSwitch struct {
	down     atomic.Bool
	mu       sync.Mutex
	commands []string
}

func (s *mockSwitch) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if s.down.Load() {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.commands = append(s.commands, r.Method+" "+r.RequestURI)
}

func (s *mockSwitch) received() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.commands)
}

// recipeTest runs a rule of docs/automations/recipes.md on a fake clock, from noon in Berlin. Its sensor
// reports over a WebSocket that stays open while the computer sleeps.
type recipeTest struct {
	t       *testing.T
	repeats bool // the sensor reports every minute, not only changes
	sleeps  bool // downtime is a sleep, not a kill

	device     mockSwitch
	deviceHost string

	dir    string
	relay  *relay.Relay
	client *http.Client
	socket *websocket.Conn

	state   string // the sensor's last report, even if it was lost
	sent    int    // reports
	checked int    // actions
}

// withSensors runs f for both kinds of sensor and both kinds of downtime.
func withSensors(t *testing.T, f func(*recipeTest)) {
	t.Run("repeats", func(t *testing.T) {
		withDowntimes(t, func(r *recipeTest) {
			r.repeats = true
			f(r)
		})
	})
	t.Run("changes", func(t *testing.T) { withDowntimes(t, f) })
}

// withDowntimes runs f for both kinds of downtime.
func withDowntimes(t *testing.T, f func(*recipeTest)) {
	for _, downtime := range []string{"sleep", "kill"} {
		t.Run(downtime, func(t *testing.T) {
			if downtime == "kill" {
				needtest.Long(t, "restarts the relay many times")
			}

			defer testhook.ClockOffset.Store(0)
			r := &recipeTest{sleeps: downtime == "sleep", dir: t.TempDir()}
			server := httptest.NewServer(&r.device) // in the bubble, its listener would stop the clock
			defer server.Close()
			r.deviceHost = server.Listener.Addr().String()

			synctest.Test(t, func(t *testing.T) {
				time.Sleep(time.Until(time.Date(2026, 5, 1, 10, 0, 1, 0, time.UTC)))
				r.t = t
				r.start()
				defer r.stop()
				f(r)
			})
		})
	}
}

func (r *recipeTest) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *recipeTest) start() {
	ctx := r.t.Context()
	var options relay.Options
	options.Automations.Actions.Webhooks = []string{r.deviceHost}
	var err error
	r.relay, err = relay.Open(ctx, r.dir, options)
	r.must(err)

	listener := relaytest.NewPipeListener()
	go r.relay.Serve(listener)
	dial := func(context.Context, string, string) (net.Conn, error) { return listener.Dial(), nil }
	r.client = &http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}

	socket, _, err := websocket.Dial(ctx, "ws://127.0.0.1/reflex/v1/streams/house/live",
		&websocket.DialOptions{HTTPClient: r.client, Subprotocols: []string{automation.Protocol}})
	r.must(err)
	r.socket = socket
	go func() { // reading answers the pings
		var err error
		for err == nil {
			_, _, err = socket.Read(ctx)
		}
	}()
	r.write(`{"type":"hello","protocol":"reflexr.v1","from_head":true}`)
}

func (r *recipeTest) stop() {
	r.socket.CloseNow()
	r.must(r.relay.Shutdown(context.Background()))
}

func (r *recipeTest) write(frame string) {
	r.must(r.socket.Write(r.t.Context(), websocket.MessageText, []byte(frame)))
	synctest.Wait()
}

// excerpt returns the text between the first start and the next end after a section's title.
func (r *recipeTest) excerpt(title, start, end string) string {
	page, err := os.ReadFile("../docs/automations/recipes.md")
	r.must(err)

	_, text, _ := strings.Cut(string(page), "\n## "+title+"\n")
	_, text, _ = strings.Cut(text, start)
	text, _, _ = strings.Cut(text, end)
	return text
}

// applyVariant installs a section's rule. The section's YAML block replaces the lines from
// the key first up to the key next.
func (r *recipeTest) applyVariant(title, first, next string) {
	lines := first + r.excerpt(title, first, next)
	r.apply(title, lines, r.excerpt(title, "```yaml\n", "```"))
}

// apply installs the definitions of a section, after the old and new strings in edits.
func (r *recipeTest) apply(title string, edits ...string) {
	text := r.excerpt(title, "<<'END'\n", "\nEND\n")
	text = strings.NewReplacer(edits...).Replace(text)
	text = regexp.MustCompile(`http://[^/]+`).ReplaceAllString(text, "http://"+r.deviceHost)

	var lists struct{ Schedules, Rules []any }
	r.must(yaml.Unmarshal([]byte(text), &lists))
	encode := func(definition any) string {
		data, err := json.Marshal(definition)
		r.must(err)
		return string(data)
	}

	owner := r.relay.Owner()
	house := admin.StreamRef{Space: "default", Name: "house"}
	for _, schedule := range lists.Schedules {
		_, err := owner.PutSchedule(r.t.Context(), house, encode(schedule))
		r.must(err)
	}
	if len(lists.Rules) == 1 {
		text = encode(lists.Rules[0])
	}
	_, err := owner.PutRule(r.t.Context(), house, text)
	r.must(err)
	synctest.Wait()
}

// kill restarts the relay after d, from the files that it had before its shutdown.
func (r *recipeTest) kill(d time.Duration) {
	image := r.t.TempDir()
	r.must(os.CopyFS(image, os.DirFS(r.dir)))
	r.stop()

	testhook.ClockOffset.Add(int64(d))
	r.dir = image
	r.start()
}

// downtime lets d pass without the relay. After a sleep, the next report precedes every timer.
func (r *recipeTest) downtime(d time.Duration) {
	if r.sleeps {
		testhook.ClockOffset.Add(int64(d))
	} else {
		r.kill(d)
	}
}

// night is a downtime during which the sensor's report of a state is lost.
func (r *recipeTest) night(state string) {
	r.state = state
	r.downtime(8 * time.Hour)
}

func (r *recipeTest) send(event string) {
	r.sent++
	r.write(fmt.Sprintf(`{"type":"command","command_id":"%d","command":{"type":"publish","event":%s}}`, r.sent, event))
}

// hold keeps the sensor in a state. It wants the given actions in the last minute, and none before.
func (r *recipeTest) hold(state string, minutes int, want ...string) {
	r.t.Helper()
	for minute := range minutes {
		if minute > 0 && minute == minutes-1 {
			r.wait(0)
		}
		if r.repeats || state != r.state {
			r.send(state)
		}
		r.state = state
		time.Sleep(reportInterval)
	}
	r.wait(0, want...)
}

// wait lets time pass, and checks the new commands or alerts. No recipe has both.
func (r *recipeTest) wait(minutes int, want ...string) {
	r.t.Helper()
	synctest.Sleep(time.Duration(minutes) * reportInterval)

	actions := slices.Concat(r.device.received(), r.alerts())
	if got := actions[r.checked:]; !slices.Equal(got, want) {
		r.t.Fatalf("got the actions %q, want %q", got, want)
	}
	r.checked = len(actions)
	synctest.Wait()
}

func (r *recipeTest) alerts() (texts []string) {
	response, err := r.client.Get("http://127.0.0.1/reflex/v1/streams/_relay/events?type=noticed")
	r.must(err)
	defer response.Body.Close()

	var list []struct{ Event struct{ Text string } }
	r.must(json.NewDecoder(response.Body).Decode(&list))
	for _, e := range list {
		texts = append(texts, e.Event.Text)
	}
	return texts
}
