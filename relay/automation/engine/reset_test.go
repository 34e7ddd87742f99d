package engine

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
	"hearth/relay/store"
)

// restart starts a new engine on the same store.
func (p *testEngine) restart() (stop func()) {
	p.Engine = New(Options{Store: p.store, Hub: p.hub, Now: time.Now, Logger: p.logger})
	p.Resume(p.t.Context())
	return p.start()
}

// mustReplay replays the rule "a".
func (p *testEngine) mustReplay(r Replay) {
	p.t.Helper()
	r.Ref, r.Rule, r.Actor = home, "a", testUser
	if _, _, err := p.Replay(p.t.Context(), r); err != nil {
		p.t.Fatal(err)
	}
}

// edges returns "start", "end" or "fired" for each firing in a scope, or in all scopes.
func (p *testEngine) edges(scope string) (list []string) {
	p.t.Helper()
	for _, e := range p.log() {
		var event automation.RuleFired
		if err := json.Unmarshal(e.Event, &event); err != nil {
			p.t.Fatal(err)
		}
		switch {
		case event.FiringID == "" || scope != "" && event.ScopeKey != scope:
		case event.Active == nil:
			list = append(list, "fired")
		case *event.Active:
			list = append(list, "start")
		default:
			list = append(list, "end")
		}
	}
	return list
}

// play runs a story. A step is a rule, an event, a duration, a command, or "=" and the firings
// since the last such step.
func (p *testEngine) play(steps ...string) {
	p.t.Helper()
	stop, checked := p.start(), 0
	for i, step := range steps {
		d, err := time.ParseDuration(step)
		switch {
		case err == nil:
			time.Sleep(d)
		case step == "night":
			stop()
			time.Sleep(8 * time.Hour)
			stop = p.restart()
		case step == "rebuild", step == "refire", step == "skip":
			p.mustReplay(Replay{Refire: step == "refire", Skip: step == "skip"})
		case step == "rebuild last", step == "refire last":
			p.mustReplay(Replay{Refire: step == "refire last", From: uint64(len(p.log()) - 1)})
		case step[0] == '=':
			edges := p.edges("")
			if got := strings.Join(edges[checked:], " "); got != step[1:] {
				p.t.Errorf("step %d: firings = %q, want %q", i, got, step[1:])
			}
			checked = len(edges)
		case strings.HasPrefix(step, `{"name"`):
			p.put(step)
		default:
			p.publish(strings.Split(step, "\n")...)
		}
		time.Sleep(time.Millisecond)
	}
	stop()
}

func TestStories(t *testing.T) {
	h := func(n int) string { return fmt.Sprintf(`{"type":"climate","room":"bath","h":%d}`, n) }
	fan := func(above, below int, wait time.Duration) string {
		return fanRule{above, below, wait, 0, "both"}.json(true)
	}
	off := func(rule string) string {
		return strings.Replace(strings.Replace(rule, `"enabled":true,`, "", 1), `"when"`, `"enabled":false,"when"`, 1)
	}
	washer := func(limit int) string {
		return fmt.Sprintf(`{"name":"a","when":{"filter":{"kind":"where","field":"h","op":"gt","value":%d},`+
			`"pattern":{"kind":"absence","within":"5m"}},"then":{"action":"note"}}`, limit)
	}
	silence := func(within string) string {
		return absenceRule("climate", within, `,"grace":true`, `,"scope":{"fields":["room"]}`)
	}
	const (
		attic = `{"type":"climate","room":"attic"}`
		each  = `{"name":"a","when":{"filter":{"kind":"on","types":["climate"]}},"then":{"action":"note"}}`
	)
	quick, slow, watch := fan(70, 60, 0), fan(70, 60, 30*time.Minute), silence("5m")

	for name, steps := range map[string][]string{
		"repeats":               {slow, h(80), "20m", h(80), "9m", "=", "1m", "=start", h(80), h(65), "1h", "=", h(50), "=end"},
		"wait after a night":    {slow, h(80), "night", "9m", "=", "1m", "=start"},
		"ended during a night":  {slow, h(80), "night", "9m", h(50), "1h", "="},
		"four nights":           {slow, h(80), "night", "night", "night", "=", "night", "=start"},
		"night while disabled":  {slow, h(50), off(slow), h(80), "night", h(50), slow, "1h", "="},
		"edit keeps a state":    {quick, h(80), "=start", fan(75, 55, 0), h(80), "=", h(50), "=end"},
		"edit ends a state":     {quick, h(80), "=start", fan(95, 90, 0), "=end"},
		"edit shortens a wait":  {slow, h(80), "5m", h(80), fan(70, 60, 6*time.Minute), "=", "1m", "=start"},
		"edit while disabled":   {quick, h(80), "=start", off(quick), h(50), h(80), h(50), fan(75, 55, 0), "=end"},
		"rebuild after an edit": {quick, h(50), h(80), "=start", slow, "rebuild", h(80), "1h", "="},
		"rebuild past an end":   {quick, h(80), "=start", off(quick), h(50), h(65), "rebuild last", quick, "=end"},
		"refire":                {quick, h(80), h(50), h(80), "=start end start", "refire", "=start end start", h(50), "=end"},
		"refire past a start":   {quick, h(80), h(65), "=start", "refire last", h(80), "=", h(50), "=end"},
		"refire after an edit":  {quick, h(80), "=start", fan(90, 60, 0), "=", "refire", "=end"},
		"edit excludes a room":  {quick, h(80), "=start", strings.Replace(quick, `["climate"]`, `["other"]`, 1), "=end"},
		"skip owes an end":      {quick, h(80), "=start", off(quick), h(50), h(65), "skip", quick, "=end"},
		"skip a start":          {slow, h(50), off(slow), h(80), "1h", "skip", slow, "1h", "=", h(80), "=start"},
		"skip events":           {each, h(1), "=fired", off(each), h(1), h(2), "skip", each, "=", h(3), "=fired"},
		"skip a silence":        {watch, h(1), off(watch), "1h", attic, "1m", "skip", watch, "3m", "=", "1m", "=fired", "1h", "="},
		"one sensor is dead":    {watch, h(1), attic, "night", "4m", h(1), "=", "1m", "=fired"},
		"edit during grace":     {watch, h(1), "night", silence("6m"), "5m", "=", "1m", "=fired"},
		"washer's limit":        {washer(50), h(90), h(60), h(20), "6m", "=fired", washer(70), washer(10), "1h", "=", h(90), "5m", "=fired"},
		"each becomes absence":  {each, h(1), "=fired", watch, "5m", "=fired"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { newTestEngine(t, 0).play(steps...) })
		})
	}
}

// climateBatch returns a report for each of n rooms, as a step.
func climateBatch(n int, prefix string, humidity int) string {
	reports := make([]string, n)
	for i := range reports {
		reports[i] = fmt.Sprintf(`{"type":"climate","room":"%s%d","h":%d}`, prefix, i, humidity)
	}
	return strings.Join(reports, "\n")
}

// Grace periods and owed ends cover more scopes than can fire at one event.
func TestManyStates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const n = maxDueScopes + 20
		all := func(edge string) string { return "=" + strings.TrimSpace(strings.Repeat(edge+" ", n)) }
		rule := fanRule{70, 60, time.Minute, 0, "both"}
		newTestEngine(t, 0).play(rule.json(true), climateBatch(n, "", 80), "night", "59s", "=", "1s", all("start"),
			rule.json(false), climateBatch(n, "", 50), "skip", rule.json(true), all("end"))
	})
}

func TestTooManyStatesToCarry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.play(fanRule{70, 60, 0, 0, "end"}.json(true), climateBatch(200, strings.Repeat("r", 4000), 80), fanRule{75, 60, 0, 0, "end"}.json(true))
		letters, err := p.store.DeadLetters(t.Context(), home, store.DeadLetterFilter{}, 10)
		if err != nil || len(letters) != 1 || !strings.Contains(letters[0].Error, "too many scopes") {
			t.Fatalf("dead letters = %+v, %v", letters, err)
		}

		p.mustReplay(Replay{})
		p.evaluate()
		_, status := p.status("a")
		equal(t, "scopes after a replay", 200, status.Scopes)
	})
}

func TestExplainState(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		rule := fanRule{70, 60, 0, time.Hour, "both"}
		p.play(rule.json(true), `{"type":"climate","room":"0"}`, climateBatch(1, "", 80), climateBatch(1, "", 50),
			rule.json(false), climateBatch(1, "", 80), "skip", rule.json(true))

		inspector := NewInspector(Options{Store: p.store, Now: time.Now})
		for seq, want := range map[uint64]string{
			1: `the report was ignored, because field "h" is missing; the state is inactive`,
			2: "the rule fired: the state started",
			4: "the state is active, and ends at 2000-01-01T01:00:00Z unless a report ends the wait",
			5: "the rule did not evaluate the event: it was disabled, and passed the event without firing",
		} {
			x, err := inspector.Explain(t.Context(), automation.Caller{Space: home.Space}, home.Name, "a", seq)
			if err != nil || x.Detail != want {
				t.Errorf("event %d: %q, %v; want %q", seq, x.Detail, err, want)
			}
		}
	})
}
