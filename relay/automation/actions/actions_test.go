package actions

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// absPath is an absolute path on any platform.
var absPath = filepath.Join(os.TempDir(), "program")

// contextUntil returns a context that is canceled when signal is closed.
func contextUntil(t *testing.T, signal <-chan struct{}) (context.Context, context.CancelFunc) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	go func() {
		select {
		case <-signal:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

// A notification has the same ID in every attempt, a one-line title and no control characters.
func TestNotify(t *testing.T) {
	p := newFixture(t, Settings{})
	run := p.newRun(`{"type":"error","text":"a\nb\u001b"}`)
	for range 2 {
		if output, err := p.try(&run, "notify", `{"title":"{{event.text}}","text":"{{event.text}}{{ 'x'.size() == 1 ? run.id : '' }}"}`); err != nil || output != "" {
			t.Fatal(output, err)
		}
	}
	other := run
	other.Ref.Name = "garden" // run IDs repeat across streams
	if _, err := p.try(&other, "notify", `{"text":"a"}`); err != nil {
		t.Fatal(err)
	}
	first, again, elsewhere := p.notifications[0], p.notifications[1], p.notifications[2]
	if first != again || first.Title != "a b" || first.Text != "a\nb fir_1" || first.Cause.Depth != 1 || first.Actor.Rule != "errors" {
		t.Errorf("unexpected notices %+v, %+v", first, again)
	}
	if elsewhere.ID == first.ID || elsewhere.Title != "errors" {
		t.Errorf("got %+v, want a new ID and the rule name as title", elsewhere)
	}
}

func TestFailedExpressionBecomesPlaceholder(t *testing.T) {
	p := newFixture(t, Settings{})
	run := p.newRun(`{"type":"down","data":{"msg":"no reply","monitor":null}}`)
	if _, err := p.try(&run, "notify", `{"title":"Down {{ 1/0 }}","text":"{{ event.data.msg }} ({{ event.data.monitor.name }})"}`); err != nil {
		t.Fatal(err)
	}
	if n := p.notifications[0]; n.Title != "Down [unknown]" || n.Text != "no reply ([unknown])" || len(p.warnings) != 1 {
		t.Errorf("got %+v and warnings %q", n, p.warnings)
	}
}

func TestDefaultText(t *testing.T) {
	p := newFixture(t, Settings{})
	hook := automation.Caller{Space: home.Space, Actor: automation.Actor{Kind: automation.Source, Name: "nightly job"}}
	publication, err := automation.DecodePublication([]byte(`{"event":{"type":"done","data":"private"}}`))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.options.Publish.Publish(t.Context(), hook, home.Name, publication); err != nil {
		t.Fatal(err)
	}
	fromHook := store.RuleRun{Ref: home, Rule: "job", ScopeKey: "[]", Matched: []uint64{1}}
	fromUser := p.newRun(`{"type":"done"}`)
	never := store.RuleRun{Ref: home, Rule: "job", ScopeKey: "[]", CreatedAt: time.Date(2020, 3, 6, 4, 0, 0, 0, time.Local)}

	const absence, recent = `{"kind":"absence","within":"25h"}`, `[A-Z][a-z]{2} \d\d:\d\d`
	for _, c := range []struct {
		run                   store.RuleRun
		pattern, params, want string
	}{
		{fromHook, absence, `{}`, `nightly job has not reported since ` + recent},
		{fromHook, absence, `{"text":"job"}`, `nightly job has not reported since ` + recent},
		{fromUser, absence, `{"title":"Late"}`, `No done event \(auth\) since ` + recent},
		{never, absence, `{}`, `done has not reported since Thu 5 Mar 03:00`},
		{fromHook, `{"kind":"each"}`, `{}`, `nightly job reported done on ` + recent},
		{fromUser, `{"kind":"each"}`, `{}`, `Event done \(auth\) on ` + recent},
		{fromUser, `{"kind":"count","at_least":3,"within":"1m"}`, `{}`, `3 events \(auth\), the last of type done on ` + recent},
	} {
		rule, err := rules.Parse([]byte(`{"name":"job","when":{"filter":{"kind":"on","types":["done"]},"pattern":` + c.pattern +
			`},"then":{"action":"notify","params":` + c.params + `}}`))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.Do(t.Context(), &Task{Run: c.run, Action: rule.Then, Rule: &rule}); err != nil {
			t.Fatal(err)
		}
		if got := p.notifications[len(p.notifications)-1].Text; !regexp.MustCompile(`^` + c.want + `\.$`).MatchString(got) {
			t.Errorf("got %q, want %s", got, c.want)
		}
	}
}

// A run publishes once across retries, with its chain and causation, and fails at the
// depth limit.
func TestPublish(t *testing.T) {
	p := newFixture(t, Settings{})
	run := p.newRun(`{"type":"error","n":12345678901,"deep":{"a":[1,true,null]}}`)
	const params = `{"event":{"n":"{{event.n}}","type":"alarm","deep":"{{event.deep}}","at":"{{ts == timestamp(string(ts))}}"}}`
	for _, duplicate := range []string{"false", "true"} {
		output, err := p.try(&run, "publish", params)
		if err != nil || !strings.Contains(output, `"seq":2,`) || !strings.Contains(output, `"duplicate":`+duplicate) {
			t.Fatal(output, err)
		}
	}
	record, err := p.store.Record(t.Context(), home, 2)
	if err != nil {
		t.Fatal(err)
	}
	var e automation.Envelope
	if err := json.Unmarshal(record.Data, &e); err != nil {
		t.Fatal(err)
	}
	if string(e.Event.JSON) != `{"type":"alarm","at":true,"deep":{"a":[1,true,null]},"n":12345678901}` || e.CorrelationID != run.Chain ||
		*e.Causation != (automation.Causation{FiringID: "fir_1", RunID: "fir_1", Depth: 1}) || e.Actor.Kind != automation.Agent {
		t.Errorf("unexpected envelope %s", record.Data)
	}

	if output, err := p.try(&run, "publish", `{"event":"{{event}}","stream":"copies","id":"copy-{{run.fired_seq}}"}`); err != nil ||
		!strings.Contains(output, `"id":"copy-1"`) {
		t.Error(output, err)
	}
	run.Depth = automation.MaxDepth
	_, err = p.try(&run, "publish", params)
	wantFailure(t, err, "depth_exceeded", true)
	_, err = p.try(&run, "publish", `{"event":"{{event.deep}}"}`)
	wantFailure(t, err, invalidParams, true)
}

// Short expressions cannot produce unbounded output or cost.
func TestExpressionLimits(t *testing.T) {
	p := newFixture(t, Settings{})
	run := p.newRun(`{"type":"error","text":"` + strings.Repeat("x", 500_000) + `"}`)
	all := strings.TrimSuffix(strings.Repeat("event,", 20), ",")
	_, err := p.try(&run, "publish", `{"event":{"type":"a","all":"{{[`+all+`]}}"}}`)
	if f := wantFailure(t, err, invalidParams, true); !strings.Contains(f.Error(), "results exceed") {
		t.Error(f)
	}
	const many = "[1,2,3,4,5,6,7,8,9,0]"
	const costly = `"{{` + many + `.map(a,` + many + `.map(b,` + many + `.map(c,` + many + `.map(d,` + many + `.map(e,a+b+c+d+e)))))}}"`
	_, err = p.try(&run, "publish", `{"event":{"type":"a","all":`+costly+`}}`)
	if f := wantFailure(t, err, invalidParams, true); !strings.Contains(f.Error(), "cost limit") {
		t.Error(f)
	}
	_, err = p.try(&run, "notify", `{"text":`+costly+`}`)
	if err != nil || p.notifications[0].Text != placeholder || !strings.Contains(p.warnings[0], "cost limit") {
		t.Errorf("got %+v, %q, %v", p.notifications, p.warnings, err)
	}
}

// A program receives only the configured arguments and environment. Cancellation kills it
// and its children.
func TestExec(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	programs := make(map[string]Program)
	for _, mode := range []string{"echo", "flood", "fail", "nest"} {
		programs[mode] = Program{Path: self, Args: []string{helperArg, mode}}
	}
	programs["gone"] = Program{Path: absPath + "-gone"}
	p := newFixture(t, Settings{Programs: programs, Secrets: map[string]string{"token": "hunter2"}})
	t.Setenv("HEARTH_TOKEN", "must not be inherited")
	run := p.newRun(`{"type":"error","text":"$(id) \"; *"}`)

	output, err := p.try(&run, "exec", `{"program":"echo","args":["{{event.text}}",""],"env":{"TOKEN":"{{secret.token}}!"},"input":{"a":"{{rule}}"}}`)
	if err != nil || !strings.HasPrefix(output, `{"args":["$(id) \"; *",""],"env":[`) ||
		!strings.HasSuffix(output, `"input":"{\"a\":\"errors\"}"}`) || strings.Contains(output, "HEARTH_TOKEN") {
		t.Error(output, err)
	}
	variables := []string{`"HEARTH_RUN=home/fir_1"`, `"HEARTH_IDEMPOTENCY_KEY=fir_1"`, `"PATH=`, `"TOKEN=•••!"`}
	if runtime.GOOS == "windows" {
		variables = append(variables, `"APPDATA=`, `"COMSPEC=`, `"LOCALAPPDATA=`, `"PATHEXT=`, `"WINDIR=`)
	}
	for _, variable := range variables {
		if !strings.Contains(output, variable) {
			t.Errorf("the environment lacks %s: %s", variable, output)
		}
	}
	if output, err = p.try(&run, "exec", `{"program":"echo"}`); err != nil || !strings.Contains(output, `"input":"{\"run\":{\"id\":\"fir_1\"`) {
		t.Error(output, err)
	}
	if output, err = p.try(&run, "exec", `{"program":"flood"}`); err != nil || !strings.HasSuffix(output, `…"`) {
		t.Error(len(output), err)
	}
	_, err = p.try(&run, "exec", `{"program":"fail","env":{"TOKEN":"{{secret.token}}"}}`)
	if f := wantFailure(t, err, "exit", false); !strings.HasSuffix(f.Error(), "earlier output the disk is full, says •••") || len(f.Error()) > 2*maxExcerpt {
		t.Error(f)
	}
	_, err = p.try(&run, "exec", `{"program":"gone"}`)
	wantFailure(t, err, "not_started", true)

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	started, ended := make(chan struct{}), make(chan error, 1)
	go func() {
		conn, err := l.Accept()
		if err != nil {
			ended <- err
			return
		}
		defer conn.Close()
		close(started)
		_ = conn.SetReadDeadline(time.Now().Add(time.Minute))
		_, err = conn.Read(make([]byte, 1))
		ended <- err
	}()
	ctx, cancel := contextUntil(t, started)
	defer cancel()
	_, err = p.tryUntil(ctx, &run, "exec", `{"program":"nest","args":["`+l.Addr().String()+`"]}`)
	wantFailure(t, err, "ended", false)
	if err, timeout := errors.AsType[net.Error](<-ended); timeout && err.Timeout() {
		t.Error("the program's child is still running")
	}
}

// A retry resumes after the last completed step, with the earlier steps' outputs.
func TestSteps(t *testing.T) {
	calls := make(map[string]int)
	p, url := newReceiver(t, func(w http.ResponseWriter, r *http.Request) {
		key := r.Header.Get("Idempotency-Key")
		calls[key]++
		if key == "fir_1.second" && calls[key] == 1 {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		_, _ = w.Write([]byte(`{"said":"` + r.URL.Path + token[:7] + `"}`))
	})
	run := p.newRun(`{"type":"error"}`)
	params := `{"steps":[
		{"name":"first","action":"webhook","params":{"url":"` + url + `/a"}},
		{"name":"second","action":"webhook","params":{"url":"` + url + `/{{steps.first.status}}"}},
		{"name":"third","action":"publish","params":{"event":{"type":"done","first":"{{steps.first.body}}","second":"{{steps['second'].body.said}}"}}}
	]}`
	_, err := p.try(&run, "steps", params)
	if f := wantFailure(t, err, "http_503", false); !strings.HasPrefix(f.Error(), "step second: ") || run.Step != "first" {
		t.Error(run.Step, f)
	}
	output, err := p.try(&run, "steps", params)
	if err != nil || run.Step != "third" || run.Checkpoints != 3 || calls["fir_1.first"] != 1 || calls["fir_1.second"] != 2 {
		t.Error(run.Step, calls, err)
	}
	if !strings.HasPrefix(output, `{"first":{"status":200,"body":{"said":"/ahunter2"}},"second":{"status":200,"body":{"said":"/200hunter2"}},"third":{"type":"published","seq":2,`) {
		t.Error(output)
	}
	record, err := p.store.Record(t.Context(), home, 2)
	if err != nil || !strings.Contains(string(record.Data), `{"type":"done","first":{"said":"/ahunter2"},"second":"/200hunter2"}`) {
		t.Errorf("unexpected event %s, %v", record.Data, err)
	}

	lost := errors.New("attempt superseded")
	_, err = p.Do(t.Context(), &Task{
		Run: store.RuleRun{Ref: home, ID: "fir_2", Matched: run.Matched}, Action: newAction(t, "steps", params),
		Save: func(context.Context, string, []byte) error { return lost },
	})
	if !errors.Is(err, lost) || calls["fir_2.second"] != 0 {
		t.Error(err, calls)
	}
}
