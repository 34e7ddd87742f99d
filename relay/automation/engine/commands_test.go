package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/guard"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// owner is allowed to change rules.
var owner = automation.Caller{Space: home.Space, Actor: automation.Actor{Kind: automation.User, ID: "owner"}, Owner: true}

// service returns a service that routes commands to the engine.
func (p *testEngine) service() *automation.Service {
	s := automation.New(automation.Options{Store: p.store, Hub: p.hub, Pages: guard.NewBudget(64 << 20)})
	s.Automate(automation.Automations{Rules: p.Engine})
	return s
}

// do runs a command as the owner. It returns the outcome, or the rejection type followed
// by the error locations.
func do(t testing.TB, s *automation.Service, id, command string) string {
	t.Helper()
	f, err := automation.DecodeFrame(fmt.Appendf(nil, `{"command_id":%q,"command":%s}`, id, command))
	if err != nil {
		t.Fatalf("%s: %v", command, err)
	}
	result := s.Do(context.Background(), owner, home.Name, f)
	if result.OK {
		return string(result.Outcome)
	}
	summary := string(result.Rejection.Type)
	for _, e := range result.Rejection.Errors {
		summary += " " + strings.Join(e.Loc, ".")
	}
	return summary
}

// onType returns a rule that fires on one event type.
func onType(name, eventType, more string) string {
	return fmt.Sprintf(`{"name":%q,"when":{"filter":{"kind":"on","types":[%q]}},"then":{"action":"note"}%s}`, name, eventType, more)
}

// A stored rule with a misleading spelling has a warning, and accepts no change but enabled.
func TestMisleadingSpelling(t *testing.T) {
	const refused = "validation_failed command.rule.when.filter.types.0"
	rule := func(more string) string { return onType("old", "reflexr:tick", more) }
	p := newTestEngine(t, 0)
	s := p.service()
	p.put(rule(""))

	for i, test := range []struct{ command, rule, want string }{
		{"install_rule", onType("new", "reflexr:tick", ""), refused},
		{"update_rule", rule(`,"description":"d"`), refused},
		{"update_rule", rule(`,"enabled":false`), `"version":2`},
		{"update_rule", rule(`,"enabled":true`), `"version":3`},
		{"install_rule", rule(""), `"duplicate":true`},
	} {
		got := do(t, s, fmt.Sprint(i), `{"type":"`+test.command+`","rule":`+test.rule+`}`)
		if !strings.Contains(got, test.want) {
			t.Errorf("%s %s: got %s, want %s", test.command, test.rule, got, test.want)
		}
	}

	const warning = `write "tick"`
	health, err := p.RuleHealth(t.Context(), home, "old", time.Time{})
	if err != nil || !strings.Contains(health.Warning, warning) {
		t.Errorf("health = %+v, %v; want a warning", health, err)
	}

	result, err := p.inspector().DryRun(t.Context(), caller, home.Name, automation.DryRunRequest{Rule: []byte(rule(""))})
	if err != nil || !strings.Contains(fmt.Sprint(result.Warnings), warning) {
		t.Errorf("dry run warns %q, %v; want a warning", result.Warnings, err)
	}
}

// The relay stores no rule that it could not parse again.
func TestDefaultCountsTowardFilterLimit(t *testing.T) {
	filters := strings.Repeat(`,{"kind":"where","field":"a","op":"exists","value":false}`, rules.MaxFilters-1)
	rule := `{"name":"r","when":{"filter":{"kind":"all","of":[` + filters[1:] + `]}},"then":{"action":"note"}}`

	got := do(t, newTestEngine(t, 0).service(), "1", `{"type":"install_rule","rule":`+rule+`}`)
	if !strings.HasPrefix(got, "validation_failed") {
		t.Errorf("got %s, want a refusal", got)
	}
}

// The backlog of an edited rule is counted with the rule's defaults.
func TestBacklogOmitsBookkeeping(t *testing.T) {
	rule := func(enabled bool) string {
		return fmt.Sprintf(`{"name":"r","streams":[%q],"start":"beginning","enabled":%t,`+
			`"when":{"filter":{"kind":"where","field":"a","op":"exists","value":false}},"then":{"action":"note"}}`, home.Name, enabled)
	}
	p := newTestEngine(t, 0)
	s := p.service()
	do(t, s, "1", `{"type":"install_rule","rule":`+rule(false)+`}`)
	do(t, s, "2", `{"type":"install_rule","rule":`+onType("other", "b", "")+`}`)
	p.publish(`{"type":"reading"}`)

	backlog, err := p.inspector().Backlog(t.Context(), caller, "r", []byte(rule(true)))
	if err != nil || backlog.Events != 1 {
		t.Errorf("backlog = %+v, %v; want only the reading", backlog, err)
	}
}

// A command that keeps an active state from firing its end says so.
func TestWarningOfLostEnds(t *testing.T) {
	rule := func(fire, more string) string {
		return fmt.Sprintf(`{"name":"a","when":{"filter":{"kind":"on","types":["on","off"]},`+
			`"pattern":{"kind":"state","is":{"kind":"on","types":["on"]},"fire":%q}},"then":{"action":"note"}%s}`, fire, more)
	}
	update := func(rule string) string { return `{"type":"update_rule","rule":` + rule + `}` }
	const archive = `{"type":"archive_rule","rule":"a"}`
	const lost = "switch it off yourself"

	for _, test := range []struct{ fire, event, command, want string }{
		{"both", "on", archive, lost},
		{"end", "on", archive, lost},
		{"start", "on", archive, ""},
		{"both", "off", archive, ""},
		{"both", "on", update(rule("start", "")), lost},
		{"both", "on", update(onType("a", "on", "")), lost},
		{"both", "on", update(rule("both", `,"scope":{"fields":["room"]}`)), lost},
		{"both", "on", update(rule("both", `,"streams":["other"]`)), lost},
		{"both", "on", update(rule("both", `,"enabled":false`)), "while the rule is disabled"},
		{"both", "on", update(rule("end", `,"description":"new"`)), ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newTestEngine(t, 0)
			p.play(rule(test.fire, ""), fmt.Sprintf(`{"type":%q}`, test.event))

			var got automation.RuleVersionOutcome
			if err := json.Unmarshal([]byte(do(t, p.service(), "1", test.command)), &got); err != nil {
				t.Fatal(err)
			}
			if !strings.Contains(got.Warning, test.want) || (got.Warning == "") != (test.want == "") {
				t.Errorf("%+v: warning = %q", test, got.Warning)
			}
		})
	}
}

func TestApplyWarnsOfLostEnds(t *testing.T) {
	p := newTestEngine(t, 0)
	p.put(`{"name":"a","when":{"filter":{"kind":"on","types":["on","off"]},` +
		`"pattern":{"kind":"state","is":{"kind":"on","types":["on"]},"fire":"both"}},"then":{"action":"note"}}`)
	p.publish(`{"type":"on"}`)
	p.evaluate()

	edit := onType("a", "on", `,"streams":["home"]`)
	got, err := p.Apply(t.Context(), caller, automation.Definitions{Rules: []json.RawMessage{[]byte(edit)}})
	if err != nil || !strings.Contains(got.Rules[0].Warning, "switch it off yourself") {
		t.Errorf("got %+v, %v; want a warning of the lost end", got, err)
	}
}

// Rule versions are consecutive, conflicting changes are rejected, and a repeated command
// returns its original result.
func TestOperate(t *testing.T) {
	p := newTestEngine(t, 0)
	s := p.service()
	version := func(number, seq int, duplicate bool) string {
		return fmt.Sprintf(`{"type":"rule_version","rule":"a","version":%d,"seq":%d,"duplicate":%t}`, number, seq, duplicate)
	}
	steps := []struct{ id, command, want string }{
		{"early", `{"type":"update_rule","rule":` + onType("a", "x", "") + `}`, "not_found"},
		{"early archive", `{"type":"archive_rule","rule":"a"}`, "not_found"},
		{"1", `{"type":"install_rule","rule":` + onType("a", "x", "") + `,"provenance":{"n":1.0}}`, version(1, 1, false)},
		{"2", `{"type":"install_rule","rule":` + onType("a", "x", `,"enabled":true`) + `}`, version(1, 0, true)},
		{"1", `{"type":"drop_schedule","schedule":"s"}`, version(1, 1, false)},
		{"3", `{"type":"install_rule","rule":` + onType("a", "y", "") + `}`, "invalid_state"},
		{"4", `{"type":"update_rule","expected_version":2,"rule":` + onType("a", "y", "") + `}`, "invalid_state"},
		{"5", `{"type":"update_rule","expected_version":1,"rule":` + onType("a", "y", "") + `}`, version(2, 2, false)},
		{"6", `{"type":"update_rule","rule":` + onType("a", "y", "") + `}`, version(2, 0, true)},
		{"3", `{"type":"install_rule","rule":` + onType("a", "y", "") + `}`, "invalid_state"},
		{"7", `{"type":"replay_rule","rule":"a","from_seq":9}`, "validation_failed command.from_seq"},
		{"8", `{"type":"replay_rule","rule":"b"}`, "not_found"},
		{"9", `{"type":"replay_rule","rule":"a","from_seq":1}`, `{"type":"rule","rule":"a","progress":{"cursor":1,"generation":1,"silent_through":2}}`},
		{"10", `{"type":"archive_rule","rule":"a","expected_version":1}`, "invalid_state"},
		{"11", `{"type":"archive_rule","rule":"a","reason":"old"}`, version(3, 4, false)},
		{"12", `{"type":"archive_rule","rule":"a"}`, version(3, 0, true)},
		{"13", `{"type":"update_rule","rule":` + onType("a", "y", "") + `}`, "invalid_state"},
		{"14", `{"type":"install_rule","rule":` + onType("a", "y", `,"streams":["home","_relay","home"]`) + `}`, version(4, 5, false)},
		{"15", `{"type":"put_schedule","schedule":{"name":"s","every":60}}`, `{"type":"schedule","schedule":"s"}`},
		{"16", `{"type":"drop_schedule","schedule":"s"}`, `{"type":"schedule","schedule":"s"}`},
		{"17", `{"type":"drop_schedule","schedule":"s"}`, "not_found"},
		{"18", `{"type":"acknowledge_dead_letter","number":7}`, "not_found"},
	}
	for _, step := range steps {
		equal(t, step.command, step.want, do(t, s, step.id, step.command))
	}
	for _, step := range steps {
		equal(t, "repeated "+step.command, step.want, do(t, s, step.id, step.command))
	}
	equal(t, "log", []string{"rule_installed", "rule_installed", "rule_reset", "rule_archived", "rule_installed"}, p.types())
	equal(t, "last two events", []string{
		`{"type":"rule_archived","rule":"a","version":3,"reason":"old","cancelled":0}`,
		`{"type":"rule_installed","rule":"a","version":4,"spec":`,
	}, []string{p.events()[3], p.events()[4][:55]})
	spec, archived, err := p.Rule(t.Context(), home.Space, "a")
	if err != nil || archived {
		t.Fatal(archived, err)
	}
	equal(t, "streams", []string{"home", "_relay"}, spec.Streams)
}

// singleAction accepts only the named action.
type singleAction string

func (o singleAction) Check(a rules.Action) error {
	if a.Name != string(o) {
		return errors.New("unknown action")
	}
	return nil
}

// Rejections list every invalid field. A rule whose action has become unavailable can
// still be disabled.
func TestInvalidCommands(t *testing.T) {
	p := newTestEngine(t, 0)
	batch := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries([]byte("x"))}
	if _, err := p.store.Append(t.Context(), store.Append{Space: home.Space, Name: "opaque", Batch: batch}); err != nil {
		t.Fatal(err)
	}
	s := p.service()
	do(t, s, "first", `{"type":"install_rule","rule":`+onType("a", "x", "")+`}`)
	p.actions = singleAction("other")
	for i, step := range []struct{ command, want string }{
		{`{"type":"install_rule","rule":{"name":"b"}}`, "validation_failed command.rule.when command.rule.then"},
		{
			`{"type":"install_rule","rule":` + onType("b", "x", `,"streams":["home","No","opaque"]`) + `}`,
			"validation_failed command.rule.streams.1 command.rule.streams.2 command.rule.then",
		},
		{`{"type":"update_rule","rule":` + onType("a", "y", "") + `}`, "validation_failed command.rule.then"},
		{`{"type":"update_rule","rule":` + onType("a", "x", `,"enabled":false`) + `}`, `{"type":"rule_version","rule":"a","version":2,"seq":2,"duplicate":false}`},
		{`{"type":"put_schedule","schedule":{"name":"s"}}`, "validation_failed command.schedule"},
		{`{"type":"put_schedule","schedule":{"name":"s","every":1,"streams":["_relay"]}}`, "validation_failed command.schedule.streams"},
	} {
		equal(t, step.command, step.want, do(t, s, fmt.Sprint(i), step.command))
	}
}

// An installed rule fires and triggers the callbacks, and its dead letter can be
// acknowledged once. Archiving counts all unfinished runs, even in streams that the rule
// no longer lists.
func TestRuleLifecycle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		var fired, changed atomic.Int32
		p.Engine = New(Options{
			Store: p.store, Hub: p.hub, Now: time.Now, Logger: p.logger,
			Fired: func() { fired.Add(1) }, Changed: func(string) { changed.Add(1) },
		})
		stop := p.start()
		defer stop()
		s := p.service()
		do(t, s, "1", `{"type":"install_rule","rule":`+onType("a", "x", `,"scope":{"fields":["of"]}`)+`}`)
		synctest.Wait()
		p.publish(`{"type":"x","of":1}`)
		synctest.Wait()
		p.publish(`{"type":"x"}`)
		synctest.Wait()
		equal(t, "log", []string{"rule_installed", "x", "rule_fired", "x", "rule_errored"}, p.types())
		equal(t, "Fired calls", int32(1), fired.Load())
		equal(t, "Changed calls", int32(1), changed.Load())
		equal(t, "acknowledge", `{"type":"dead_letter","number":1}`, do(t, s, "2", `{"type":"acknowledge_dead_letter","number":1}`))
		equal(t, "second acknowledge", "not_found", do(t, s, "3", `{"type":"acknowledge_dead_letter","number":1}`))
		do(t, s, "4", `{"type":"update_rule","rule":`+onType("a", "x", `,"streams":["elsewhere"]`)+`}`)
		synctest.Wait()
		do(t, s, "5", `{"type":"archive_rule","rule":"a"}`)
		synctest.Wait()
		equal(t, "rule_archived event", `{"type":"rule_archived","rule":"a","version":3,"cancelled":1}`, p.events()[6])
		if _, archived, err := p.Rule(t.Context(), home.Space, "a"); !archived || err != nil || changed.Load() != 3 {
			t.Errorf("got archived = %t, %v, %d Changed calls, want true, nil, 3", archived, err, changed.Load())
		}
	})
}

// Concurrent changes yield consecutive versions, each logged once and in order.
func TestConcurrentRuleChanges(t *testing.T) {
	const clients, perClient = 8, 12
	p := newTestEngine(t, 0)
	s := p.service()
	var done atomic.Int32
	var wg sync.WaitGroup
	for client := range clients {
		wg.Go(func() {
			for i := range perClient {
				name := string(rune('a' + i%2))
				rule := onType(name, fmt.Sprintf("x%d-%d", client, i), "")
				command := []string{
					`{"type":"install_rule","rule":` + rule + `}`, `{"type":"update_rule","rule":` + rule + `}`,
					`{"type":"archive_rule","rule":"` + name + `"}`,
				}[(client+i/2)%3]
				if strings.HasSuffix(do(t, s, fmt.Sprint(client, " ", i), command), `"duplicate":false}`) {
					done.Add(1)
				}
			}
		})
	}
	wg.Wait()
	versions := map[string][]string{}
	for _, e := range p.events() {
		var event struct {
			Type    string
			Rule    string
			Version int
		}
		if err := json.Unmarshal([]byte(e), &event); err != nil {
			t.Fatal(err)
		}
		versions[event.Rule] = append(versions[event.Rule], fmt.Sprint(event.Version, event.Type == ruleArchived))
	}
	equal(t, "logged changes", int(done.Load()), len(p.events()))
	for name, logged := range versions {
		list, err := p.store.RuleHistory(t.Context(), home.Space, name, 0, clients*perClient)
		if err != nil {
			t.Fatal(err)
		}
		var stored []string
		for i, r := range slices.Backward(list) {
			equal(t, "version", uint64(len(list)-i), r.Version)
			stored = append(stored, fmt.Sprint(r.Version, r.Archived))
		}
		equal(t, "versions of "+name, stored, logged)
	}
}
