package accesstest

import (
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
)

func (f fixture) refusals() []admin.Refusal {
	f.t.Helper()
	list, err := f.Owner().Refusals(f.ctx)
	f.check(err)
	return list
}

// startWithLog also returns a function that reads the relay's log.
func startWithLog(t *testing.T, dir string, level slog.Level) (f fixture, log func() string) {
	file, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })

	f = start(t, dir, relay.Options{Logger: slog.New(slog.NewTextHandler(file, &slog.HandlerOptions{Level: level}))})
	return f, func() string {
		text, err := os.ReadFile(file.Name())
		f.check(err)
		return string(text)
	}
}

func TestRefusalsNameTheirRequests(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	key := f.addKey(admin.KeyRequest{Name: "laptop"}).Secret
	for _, test := range []struct{ target, body, title, cause string }{
		{"POST " + house + "/event", "{}", "unknown URL", "does not serve"},
		{"GET /v1/limit", "", "unknown URL", "does not serve"},
		{"GET /reflex/v1/rules/bell", "", "does not have", "bell"},
		{"POST " + house + "/events", "{}", "invalid data", "type"},
		{"POST " + house + "/events", "{", "", "JSON"},
		{"DELETE " + notes, "", "method", "GET"},
		{"POST /hooks/door", "", "hook URL", "mistyped"},
		{"POST /mcp", "{x", "malformed", "malformed payload"},
		{"GET /admin/overview", "", "key was refused", "owner token"},
	} {
		for range 3 {
			f.do(key, test.target, test.body)
		}
		r := f.refusals()[0]
		e := refusal.Explain(r)
		if r.Method+" "+r.Path != test.target || r.Times != 3 || !r.First.Before(r.Last) {
			t.Errorf("%s: got %+v", test.target, r)
		}
		if e.Routine || !strings.Contains(e.Title, test.title) || !strings.Contains(e.What, test.cause) {
			t.Errorf("%s: got %+v, want %q and %q", test.target, e, test.title, test.cause)
		}
	}

	f.want(f.do("", "GET /v1/limits", "", "Authorization", key), 401, "Bearer")
	if r := f.refusals()[0]; !strings.Contains(refusal.Explain(r).What, `"Bearer"`) {
		t.Errorf("a key without its scheme: got %+v", r)
	}
	f.SetShared(true)
	f.do("", "POST /pair", "{}")
	if r := f.refusals()[0]; !strings.Contains(refusal.Explain(r).Advice, "server name") {
		t.Errorf("pairing: got %+v", r)
	}

	f.readUntil(f.follow(nil, "wrong"), "never sent")
	if r := f.refusals()[0]; r.Method != http.MethodGet || r.Path != house+"/live" {
		t.Errorf("socket: got %+v", r)
	}
	f.do("", "POST /mcp", strings.Replace(mcpPublish, "house", "_relay", 1), f.session("")...)
	if r := f.refusals()[0]; r.Method != http.MethodPost || r.Path != "/mcp" {
		t.Errorf("tool: got %+v", r)
	}
}

func TestRefusalsHideTokens(t *testing.T) {
	const token = "0123456789abcDEF0123456789abcdef"
	f, log := startWithLog(t, t.TempDir(), slog.LevelDebug)
	for target, want := range map[string]string{
		"POST /hook/hook_" + token:                                   "/hook/hook_…",
		"POST /hooks/" + token[:8] + "x" + token[9:]:                 "/hooks/…x…",
		"POST /hooks/hook_" + token + token:                          "/hooks/hook_…",
		"POST /hooks/" + token[:7]:                                   "/hooks/0123456",
		"GET /v1/limits%3Fkey=secret":                                "/v1/limits%3F…",
		"GET /v1/limit?key=secret":                                   "/v1/limit",
		"GET /v1/streams/" + token + "/entries":                      "/v1/streams/…/entries",
		"GET /v1/streams/" + strings.Repeat(token, 9) + "/entries":   "/v1/streams/…/entries",
		"POST /reflex/v1/streams/hok_" + token + "/events":           "/reflex/v1/streams/hok_…/events",
		"GET /reflex/v1/rules/" + strings.ToLower(token):             "/reflex/v1/rules/…",
		token + " /v1/limits":                                        "/v1/limits",
		"GET /%1b%0a/%E2%80%AE":                                      "/%1b%0a/%E2%80%AE",
		"GET /" + strings.Repeat("x", 190) + token + "/after/a/cut/": "/" + strings.Repeat("x", 190) + "…/af…",
	} {
		f.do("", target, "{}")
		if got := f.refusals()[0].Path; got != want || len(got) > 200 {
			t.Errorf("%s: got the path %q, want %q", target, got, want)
		}
	}

	all := fmt.Sprint(f.refusals()) + log()
	for _, secret := range []string{token[:8], token[24:], "secret"} {
		if strings.Contains(all, secret) {
			t.Errorf("%q is in %s", secret, all)
		}
	}
	if !strings.Contains(all, "method=POST path=/hook/hook_…") {
		t.Errorf("the log lacks the request: %s", all)
	}

	// The name of a stream that exists is not a token, and the window links to that stream.
	f.want(f.do("", "POST /v1/streams/day-20260501/entries", batch("a")), 200, "")
	f.do("", "POST /reflex/v1/streams/day-20260501/events", `{"type":"a"}`)
	if r := f.refusals()[0]; r.Stream != "day-20260501" {
		t.Errorf("got %+v", r)
	}
}

func TestAddressesAndRefusalsOutliveTheRelay(t *testing.T) {
	dir := t.TempDir()
	f := start(t, dir, relay.Options{})
	f.do(f.addKey(admin.KeyRequest{Name: "header"}).Secret, "GET /v1/limit", "")
	f.command(f.follow(nil, f.addKey(admin.KeyRequest{Name: "hello"}).Secret), publishCommand)
	f.addKey(admin.KeyRequest{Name: "unused"})
	want := func(keys []admin.Key) {
		t.Helper()
		if keys[0].Address != "127.0.0.1" || keys[1].Address != "127.0.0.1" || keys[2].Address != "" {
			t.Errorf("got %+v", keys)
		}
	}
	want(f.keys())
	f.Stop(t)

	stopped, err := relay.OpenReadOnly(f.ctx, dir)
	f.check(err)
	keys, err := stopped.Keys(f.ctx)
	f.check(err)
	want(keys)
	if list, err := stopped.Refusals(f.ctx); len(list) != 1 || list[0].Path != "/v1/limit" {
		t.Errorf("got %+v, %v", list, err)
	}
	f.check(stopped.Close())

	f = start(t, dir, relay.Options{})
	want(f.keys())
	f.Stop(t)

	for _, damaged := range []string{"null", `{"a":"b"}`} {
		f.check(os.WriteFile(filepath.Join(dir, "addresses.json"), []byte(damaged), 0o600))
		f = start(t, dir, relay.Options{})
		f.want(f.do(f.addKey(admin.KeyRequest{Name: damaged}).Secret, "GET /v1/limits", ""), 200, "")
		f.Stop(t)
	}
}
