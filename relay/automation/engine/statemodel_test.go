package engine

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/automation"
)

// fanRule is a state rule on humidity. Without a lower limit, it has no until.
type fanRule struct {
	above, below   int
	wait, waitDown time.Duration
	fire           string
}

func (r fanRule) json(enabled bool) string {
	pattern := fmt.Sprintf(`"is":{"kind":"where","field":"h","op":"gt","value":%d},"fire":%q`, r.above, r.fire)
	if r.below > 0 {
		pattern += fmt.Sprintf(`,"until":{"kind":"cel","expression":"event.h < %d"}`, r.below)
	}
	if r.wait > 0 {
		pattern += fmt.Sprintf(`,"for":%v`, r.wait.Seconds())
	}
	if r.waitDown > 0 {
		pattern += fmt.Sprintf(`,"until_for":%v`, r.waitDown.Seconds())
	}
	return fmt.Sprintf(`{"name":"a","enabled":%v,"when":{"filter":{"kind":"on","types":["climate"]},"pattern":{"kind":"state",%s}},`+
		`"scope":{"fields":["room"]},"then":{"action":"note"}}`, enabled, pattern)
}

// roomModel is the manual's description of one scope.
type roomModel struct {
	name       string
	on         bool
	told       bool // the start was not suppressed, and no end has followed
	since, due time.Time
	graces     int
	last       logEvent // the last report with a number
	humidity   int
	edges      []string
}

func (m *roomModel) awaited(r fanRule) (passes bool, wait time.Duration) {
	switch {
	case !m.on:
		return m.humidity > r.above, r.wait
	case r.below == 0:
		return m.humidity <= r.above, r.waitDown
	}
	return m.humidity < r.below, r.waitDown
}

func (m *roomModel) tell(r fanRule, on bool) {
	m.told = on
	edge := map[bool]string{true: "start", false: "end"}[on]
	if r.fire == edge || r.fire == "both" {
		m.edges = append(m.edges, edge)
	}
}

// settle fires an end that was skipped.
func (m *roomModel) settle(r fanRule, silent bool) {
	if m.told && !m.on && !silent {
		m.tell(r, false)
	}
}

func (m *roomModel) stopWaiting() { m.since, m.due, m.graces = time.Time{}, time.Time{}, 0 }

func (m *roomModel) flipIfDue(r fanRule, now time.Time, silent bool) {
	if m.due.IsZero() || m.due.After(now) {
		return
	}
	m.settle(r, silent)
	m.stopWaiting()
	m.on = !m.on
	if !silent {
		m.tell(r, m.on)
	} else if r.fire == "start" {
		m.told = false
	}
}

func (m *roomModel) see(r fanRule, e logEvent, silent bool) {
	var event struct {
		Room    string
		H       any
		Resumed bool
	}
	if err := json.Unmarshal(e.Event, &event); err != nil {
		panic(err)
	}

	_, wait := m.awaited(r)
	if end := e.TS.Add(min(wait, 10*time.Minute)); event.Resumed && !m.due.IsZero() && m.graces < 3 && end.After(m.due) {
		m.due = end
		m.graces++
	}
	m.flipIfDue(r, e.TS, silent)
	if event.Room == m.name || m.idle() {
		m.settle(r, silent)
	}

	h, known := event.H.(float64)
	if event.Room != m.name || !known {
		return
	}
	m.last, m.humidity = e, int(h)
	if m.on && !m.told && !silent && m.humidity > r.above {
		m.tell(r, true)
	}
	m.retest(r)
	m.flipIfDue(r, e.TS, silent)
}

func (m *roomModel) retest(r fanRule) {
	passes, wait := m.awaited(r)
	if !passes {
		m.stopWaiting()
		return
	}
	if m.since.IsZero() {
		m.since = m.last.TS
	}
	if due := m.since.Add(wait); m.graces == 0 || due.After(m.due) {
		m.due = due
	}
}

func (m *roomModel) idle() bool { return !m.on && m.due.IsZero() }

// stateTrial drives an engine and the model through the same steps.
type stateTrial struct {
	*testEngine
	random *rand.Rand
	stop   func()
	rule   fanRule
	rooms  []*roomModel
	seen   int // events that the model has seen
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func (s *stateTrial) newRule(fire string) fanRule {
	waits := []time.Duration{0, time.Minute, 5 * time.Minute, 20 * time.Minute}
	return fanRule{pick(s.random, 70, 80), pick(s.random, 0, 50, 60), pick(s.random, waits...), pick(s.random, waits...), fire}
}

func (s *stateTrial) report() {
	var batch []string
	for range pick(s.random, 1, 1, 2, 8) {
		value := pick(s.random, `,"h":45`, `,"h":55`, `,"h":65`, `,"h":75`, `,"h":85`, `,"h":85`, `,"h":null`, `,"h":"unavailable"`, "")
		batch = append(batch, fmt.Sprintf(`{"type":"climate","room":%q%s}`, pick(s.random, s.rooms...).name, value))
	}
	s.publish(batch...)
}

// live reports, waits, or turns the engine off with reports that it has not evaluated.
func (s *stateTrial) live() {
	switch s.random.IntN(6) {
	case 0:
		s.stop()
		s.report()
		time.Sleep(pick(s.random, time.Second, 8*time.Hour))
		s.stop = s.restart()
	case 1, 2:
		time.Sleep(pick(s.random, 20*time.Second, time.Minute, 6*time.Minute))
	default:
		s.report()
	}
	time.Sleep(time.Second)
}

// feed shows the model the new events.
func (s *stateTrial) feed(silent bool) {
	synctest.Sleep(time.Second)
	log := s.log()
	for _, m := range s.rooms {
		for _, e := range log[s.seen:] {
			m.see(s.rule, e, silent)
		}
	}
	s.seen = len(log)
}

func (s *stateTrial) edit() {
	s.rule = s.newRule(s.rule.fire)
	s.put(s.rule.json(true))
	for _, m := range s.rooms {
		if !m.idle() {
			m.retest(s.rule)
		}
	}
}

func (s *stateTrial) rebuild() {
	for _, m := range s.rooms {
		if m.idle() {
			for _, e := range s.log() {
				m.see(s.rule, e, true)
			}
		}
	}
	s.mustReplay(Replay{})
}

func (s *stateTrial) pause(fromNow bool) {
	s.put(s.rule.json(false))
	time.Sleep(time.Second)
	for range 4 {
		s.live()
	}
	if fromNow {
		s.mustReplay(Replay{Skip: true})
		s.feed(true)
		for _, m := range s.rooms {
			if m.idle() {
				m.settle(s.rule, false)
			}
		}
	}
	s.put(s.rule.json(true))
}

// A state rule fires like a plain model through batches, kills, sleep, edits, rebuilds and pauses.
func TestStateAgreesWithModel(t *testing.T) {
	seeds := uint64(30)
	if needtest.Short(t) {
		seeds = 4
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { runStateTrial(t, seed) })
		})
	}
}

// A door that closes and opens again during a pause needs a new alert. A light is still on.
func TestStateRestartsDuringPause(t *testing.T) {
	const high, low = `{"type":"climate","room":"bath","h":85}`, `{"type":"climate","room":"bath","h":45}`
	for fire, want := range map[string][]string{"start": {"start", "start"}, "both": {"start"}} {
		synctest.Test(t, func(t *testing.T) {
			s := &stateTrial{testEngine: newTestEngine(t, 0), rule: fanRule{above: 70, fire: fire}}
			s.put(s.rule.json(true))
			defer s.start()()
			s.publish(high)
			s.feed(false)

			s.put(s.rule.json(false))
			s.feed(false)
			s.publish(low, high)
			s.mustReplay(Replay{Skip: true})
			s.put(s.rule.json(true))
			s.feed(false)
			equal(t, fire, []string{"start"}, s.edges(`["bath"]`))

			s.publish(high, high)
			s.feed(false)
			equal(t, fire, want, s.edges(`["bath"]`))
		})
	}
}

func runStateTrial(t *testing.T, seed uint64) {
	t.Helper()
	s := &stateTrial{testEngine: newTestEngine(t, 0), random: rand.New(rand.NewPCG(seed, 0)), rooms: []*roomModel{{name: "bath"}, {name: "attic"}}}
	s.rule = s.newRule(pick(s.random, "both", "both", "start", "end"))
	s.put(s.rule.json(true))
	s.stop = s.start()
	defer func() { s.stop() }()
	s.report()

	for range 40 {
		s.feed(false)
		switch s.random.IntN(12) {
		case 0:
			s.edit()
		case 1:
			s.rebuild()
		case 2:
			s.pause(false)
		case 3:
			s.pause(true)
		default:
			s.live()
		}
	}
	time.Sleep(time.Hour)
	s.feed(false)

	for _, m := range s.rooms {
		equal(t, m.name, m.edges, s.edges(fmt.Sprintf("[%q]", m.name)))
		if !m.due.IsZero() {
			t.Errorf("the wait of %s has not ended", m.name)
		}
	}
	s.checkExplained()
	if t.Failed() {
		for _, e := range s.log() {
			t.Logf("%d %s %s", e.Seq, e.TS.Format(time.TimeOnly), e.Event)
		}
	}
}

// checkExplained checks that the log alone yields each firing.
func (p *testEngine) checkExplained() {
	p.t.Helper()
	inspector := NewInspector(Options{Store: p.store, Now: time.Now})
	for _, r := range p.runs() {
		x, err := inspector.Explain(p.t.Context(), automation.Caller{Space: home.Space}, home.Name, r.Rule, r.FiredSeq)
		found := false
		for _, f := range x.Firings {
			found = found || f.FiringID == r.ID
		}
		if !found || x.Partial || err != nil {
			p.t.Errorf("Explain = %+v, %v; want firing %s", x, err, r.ID)
		}
	}
}
