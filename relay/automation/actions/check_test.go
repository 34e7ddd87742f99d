package actions

import (
	"errors"
	"strings"
	"testing"

	"hearth/relay/automation/rules"
)

// Check reports invalid parameters with their paths.
func TestCheck(t *testing.T) {
	p := newFixture(t, Settings{
		Programs: map[string]Program{"backup": {Path: absPath}}, Secrets: map[string]string{"token": "hunter2"}, Webhooks: []string{"127.0.0.1:81"},
	})
	tests := []struct {
		action, params string
		at, want       string // empty if the action is valid
	}{
		{"notify", `{"title":"{{rule}}","text":"{{event.service}}: {{size(events)}} errors"}`, "", ""},
		{"notify", `{"text":"{{ {'a':{'b':'}}'}}.a.b }}"}`, "", ""},
		{"worker", `{"model":"any","text":"{{"}`, "", ""},
		{"webhook", `{"url":"https://example.org/{{event.id}}?q={{scope.service}}","headers":{"Authorization":"Bearer {{secret.token}}"}}`, "", ""},
		{"webhook", `{"url":"http://127.0.0.1:81"}`, "", ""},
		{"publish", `{"event":"{{event}}","stream":"copies"}`, "", ""},
		{"exec", `{"program":"backup","env":{"TOKEN":"{{secret.token}}"}}`, "", ""},

		{"notify", `{}`, "", ""},
		{"notify", `{"txt":"a"}`, "txt", "title, text"},
		{"notify", `{"text":"{{event.}}"}`, "text", "invalid CEL expression"},
		{"notify", `{"text":"{{event.a"}`, "text", "no closing }}"},
		{"notify", `{"text":"{{evnt.a}}"}`, "text", "undeclared reference to 'evnt'"},
		{"exec", `{"program":"backup","env":{"KEY":"{{secret.offsite_secret}}"}}`, "env.KEY", "bucket's key"},
		{"exec", `{"program":"backup","env":{"KEY":"{{secret.blob_store_key_id}}"}}`, "env.KEY", "bucket's key"},
		{"notify", `{"text":"{{secret.token}}"}`, "text", "secrets are allowed only"},
		{"notify", `{"text":"{{steps.a}}"}`, "text", "no earlier step"},
		{"webhook", `{}`, "url", "missing"},
		{"webhook", `{"url":"{{event.url}}"}`, "url", "literal host"},
		{"webhook", `{"url":"https://example.org{{event.path}}"}`, "url", "add a / after it"},
		{"webhook", `{"url":"https://{{secret.token}}.example.org/"}`, "url", "literal host"},
		{"webhook", `{"url":"ftp://example.org/"}`, "url", "https://"},
		{"webhook", `{"url":"https://a:b@example.org/"}`, "url", "Authorization"},
		{"webhook", `{"url":"http://127.0.0.1:80/"}`, "url", "allow 127.0.0.1:80"},
		{"webhook", `{"url":"http://[::ffff:192.168.0.1]/"}`, "url", "private network"},
		{"webhook", `{"url":"https://example.org/","headers":{"X":"{{secret.other}}"}}`, "headers.X", "no secret \"other\""},
		{"webhook", `{"url":"https://example.org/","headers":{"X":"{{size(secret)}}"}}`, "headers.X", "one secret"},
		{"webhook", `{"url":"https://example.org/","headers":{"host":"x"}}`, "headers.host", "the relay sets"},
		{"webhook", `{"url":"https://example.org/","method":"TRACE"}`, "method", "POST"},
		{"webhook", `{"url":"https://example.org/","retry_on":[404,99]}`, "retry_on.1", "from 200 to 599"},
		{"webhook", `{"url":"https://example.org/","retry_on":[404],"fail_on":[404]}`, "fail_on", "retry_on"},
		{"publish", `{}`, "event", "missing"},
		{"publish", `{"event":{"a":1}}`, "event.type", "missing"},
		{"publish", `{"event":{"type":"run_started"}}`, "event.type", "reserved for the relay"},
		{"publish", `{"event":{"type":"a\u0000"}}`, "event.type", "control characters"},
		{"publish", `{"event":{"type":"a"},"stream":"No"}`, "stream", "not a valid name"},
		{"exec", `{"program":"rm"}`, "program", "not listed"},
		{"exec", `{"program":"backup","args":["{{secret.token}}"]}`, "args.0", "secrets are allowed only"},
		{"exec", `{"program":"backup","env":{"LD_PRELOAD":"x"}}`, "env.LD_PRELOAD", "which code runs"},
		{"steps", `{"steps":[]}`, "steps", "list of steps"},
		{"steps", `{"steps":[{"name":"a","action":"worker"}]}`, "steps.0.action", "cannot be used as a step"},
		{"steps", `{"steps":[{"name":"a","action":"dance"}]}`, "steps.0.action", "unknown action \"dance\": use one such as notify"},
		{"steps", `{"steps":[{"name":"a b","action":"notify","params":{"text":"a"}}]}`, "steps.0.name", "letters"},
		{"steps", `{"steps":[{"name":"a","action":"notify","params":{"text":"{{steps.a}}"}}]}`, "steps.0.params.text", "no earlier step named \"a\""},
	}
	for _, test := range tests {
		err := p.Check(newAction(t, test.action, test.params))
		if test.at == "" {
			if err != nil {
				t.Errorf("%s %s: %v", test.action, test.params, err)
			}
			continue
		}
		invalid, ok := errors.AsType[*rules.InvalidError](err)
		if !ok {
			t.Errorf("%s %s: got %v, want an InvalidError", test.action, test.params, err)
			continue
		}
		first := invalid.Errors[0]
		if at := strings.Join(first.Loc, "."); at != "then.params."+test.at || !strings.Contains(first.Msg, test.want) {
			t.Errorf("%s %s: got %s %q, want %s %q", test.action, test.params, at, first.Msg, test.at, test.want)
		}
	}
	if _, unknown := errors.AsType[*UnknownError](p.Check(rules.Action{Name: "dance"})); !unknown {
		t.Error("an unknown action did not yield an UnknownError")
	}
}

func TestSettings(t *testing.T) {
	for want, s := range map[string]Settings{
		"use host:port":               {Webhooks: []string{"nas.local"}},
		`"https://nas:443"`:           {Webhooks: []string{"https://nas:443"}},
		`"nas:0"`:                     {Webhooks: []string{"nas:0"}},
		"not an absolute path":        {Programs: map[string]Program{"a": {Path: "bin/a"}}},
		"program name":                {Programs: map[string]Program{"": {Path: absPath}}},
		"NUL":                         {Programs: map[string]Program{"a": {Path: absPath, Args: []string{"\x00"}}}},
		"at least 4":                  {Secrets: map[string]string{"pin": "123"}},
		`secret "blob" must be UTF-8`: {Secrets: map[string]string{"blob": "\xff\xff\xff\xff"}},
	} {
		if err := s.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want %q", s, err, want)
		}
	}
}
