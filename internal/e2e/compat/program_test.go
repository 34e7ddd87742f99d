package compat

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
)

// program is one build of Hearth with its own data folder.
type program struct {
	build      string   // folder with the executables, named after the commit
	wrapper    []string // optional command that runs the program
	env        []string // added to the test's
	data       string
	pid        int    // set by start
	url, token string // set by start and serve
	revision   string // of the owner's routes; set by serve, and empty before release 0.12
}

// programs returns the released and the current program, each with an empty data folder.
func programs(t *testing.T) (released, current *program) {
	t.Helper()
	released = &program{build: os.Getenv("HEARTH_RELEASED"), data: t.TempDir()}
	current = &program{build: os.Getenv("HEARTH_CURRENT"), data: t.TempDir()}
	needtest.Target(t, "compat", released.build)
	if os.Getenv("HEARTH_NEWEST") == "" {
		t.Fatal("HEARTH_NEWEST is not set")
	}
	return released, current
}

// on returns the same build with another data folder.
func (p *program) on(data string) *program { return &program{build: p.build, data: data} }

// newestOr returns p if it is the newest release, which must work beside the current program.
// An earlier release is upgraded: the result is current with the data folder of p.
func (p *program) newestOr(current *program) *program {
	if p.isNewestRelease() {
		return p
	}
	return current.on(p.data)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, dir, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, name))
	check(t, err)
	return string(data)
}

func writeFile(t *testing.T, dir, name, content string) {
	t.Helper()
	path := filepath.Join(dir, name)
	check(t, os.MkdirAll(filepath.Dir(path), 0o700))
	check(t, os.WriteFile(path, []byte(content), 0o600))
}

// field returns a string member of a JSON object.
func field(t *testing.T, object, name string) string {
	t.Helper()
	var members map[string]any
	check(t, json.Unmarshal([]byte(object), &members))
	value, ok := members[name].(string)
	if !ok {
		t.Fatalf("no string %q in %s", name, object)
	}
	return value
}

func (p *program) command(t *testing.T, args ...string) *exec.Cmd {
	args = slices.Concat(p.wrapper, []string{filepath.Join(p.build, "app")}, args)
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Env = slices.Concat(os.Environ(), p.env, []string{"HEARTH_DATA=" + p.data, "HEARTH_KEYRING=off"})
	cmd.Stderr = t.Output()
	return cmd
}

// run runs a command that must succeed and returns its standard output.
func (p *program) run(t *testing.T, args ...string) string {
	t.Helper()
	out, err := p.command(t, args...).Output()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", filepath.Base(p.build), args, err, out)
	}
	return string(out)
}

// wantFailure runs a command that must fail, with each of texts in its output.
func (p *program) wantFailure(t *testing.T, texts []string, args ...string) {
	t.Helper()
	cmd := p.command(t, args...)
	cmd.Stderr = nil
	out, err := cmd.CombinedOutput()

	isMissing := func(text string) bool { return !strings.Contains(string(out), text) }
	if err == nil || slices.ContainsFunc(texts, isMissing) {
		t.Errorf("%q: got %v and %q, want a failure with %q", args, err, out, texts)
	}
}

// await repeats a command until its output contains want n times, and returns that output.
func (p *program) await(t *testing.T, want string, n int, args ...string) string {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		out := p.run(t, args...)
		if strings.Count(out, want) == n {
			return out
		}
		if time.Now().After(deadline) {
			t.Fatalf("%q printed %s, want %q %d times", args, out, want, n)
		}
	}
}

// background runs a command until stop is called or the test ends.
func background(t *testing.T, cmd *exec.Cmd) (stop func()) {
	t.Helper()
	check(t, cmd.Start())

	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(os.Interrupt) // Wait reports an earlier exit
		if err := cmd.Wait(); err != nil {
			t.Errorf("%q: %v", cmd.Args, err) // Fatal would panic in a OnceFunc
		}
	})
	t.Cleanup(stop)
	return stop
}

// start runs a command that listens, until stop is called or the test ends.
func (p *program) start(t *testing.T, args ...string) (stop func()) {
	t.Helper()
	cmd := p.command(t, args...)
	stdout, err := cmd.StdoutPipe()
	check(t, err)

	stop = background(t, cmd)
	p.pid = cmd.Process.Pid

	line, err := bufio.NewReader(stdout).ReadString('\n')
	check(t, err)
	p.url = strings.TrimSpace(strings.TrimPrefix(line, "listening on "))
	return stop
}

// serve runs the relay on loopback until stop is called or the test ends.
func (p *program) serve(t *testing.T, flags ...string) (stop func()) {
	t.Helper()
	stop = p.start(t, append([]string{"serve", "--listen", "127.0.0.1:0", "--log-level", "warn"}, flags...)...)

	run := readFile(t, p.data, "run.json")
	p.url = field(t, run, "url")
	p.token = field(t, run, "token")

	overview := p.send(t, p.token, http.MethodGet, overviewPath, "")
	p.revision = overview.Header.Get("Hearth-Revision")
	return stop
}

// overviewPath is a route of the owner that takes no revision.
const overviewPath = "/admin/overview"

// send sends a request with an optional token. The response is closed when the test ends.
func (p *program) send(t *testing.T, token, method, path, body string) *http.Response {
	t.Helper()
	req, err := http.NewRequest(method, p.url+path, strings.NewReader(body))
	check(t, err)

	if p.revision != "" && strings.HasPrefix(path, "/admin/") && path != overviewPath {
		// The relay expects the revision as the first parameter.
		req.URL.RawQuery = strings.TrimSuffix("revision="+p.revision+"&"+req.URL.RawQuery, "&")
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	req.Header.Set("Content-Type", "application/json")
	if strings.HasPrefix(path, "/v1/") {
		req.Header.Set("Content-Type", "application/cbor")
	}

	resp, err := http.DefaultClient.Do(req)
	check(t, err)
	t.Cleanup(func() { resp.Body.Close() })
	return resp
}

// request sends a request with the owner token and returns the body of a 200 response.
func (p *program) request(t *testing.T, method, path, body string) string {
	t.Helper()
	resp := p.send(t, p.token, method, path, body)
	content, err := io.ReadAll(resp.Body)
	check(t, err)
	if resp.StatusCode != http.StatusOK {
		t.Fatalf("%s %s: %s: %s", method, path, resp.Status, content)
	}
	return string(content)
}

func (p *program) get(t *testing.T, path string) string {
	t.Helper()
	return p.request(t, http.MethodGet, path, "")
}

// System events are muted so that the streams change only when a test writes to them.
// Discovery stays on loopback, so that other relays do not appear in the output.
const settings = `{
  "name": "Küche",
  "interfaces": ["lo"],
  "untold": ["streams_created", "streams_moved", "refusals", "backups", "checks", "disk"],
  "automations": {"secrets": {"token": "s3cret"}}
}`

// populate fills the data folder with settings, entries in two epochs, events, a type,
// rules, a schedule, a pending run, a dead letter and a half-completed count.
func (p *program) populate(t *testing.T) {
	t.Helper()
	writeFile(t, p.data, "settings.json", settings)
	stop := p.serve(t)
	defer stop()
	for _, batch := range []string{
		"\xa2\x00\x01\x01\x82\x45hello\x40",
		"\xa2\x00\x02\x01\x81\x5a\x00\x10\x00\x00" + strings.Repeat("x", 1<<20),
	} {
		p.request(t, http.MethodPost, "/v1/streams/notes/entries", batch)
	}
	p.run(t, "types", "add", "door.opened", "testdata/schema.json")
	p.run(t, "rules", "apply", "testdata/rules.yaml")
	for _, door := range []string{`,"door":"front"`, `,"door":"front"`, `,"door":"back"`, ""} {
		p.run(t, "publish", "house", `{"type":"door.opened"`+door+`}`)
	}
	p.await(t, `"rule_errored"`, 1, "follow", "house", "--once")
	p.await(t, `"lag": 0`, 2, "rules", "list", "--json")
}

// credentials holds the secrets that populateAccess creates.
type credentials struct {
	readKey, revokedKey string
	hookPath            string
}

// populateAccess adds a read key, a revoked key, a used hook, an alert, a channel and an
// allowed address to a populated data folder.
func (p *program) populateAccess(t *testing.T) credentials {
	t.Helper()
	stop := p.serve(t)
	defer stop()

	var c credentials
	c.readKey = field(t, p.run(t, "keys", "add", "display", "--access", "read", "--expires", "30d", "--rate", "600", "--json"), "key")
	c.revokedKey = field(t, p.run(t, "keys", "add", "lost phone", "--json"), "key")
	p.run(t, "keys", "revoke", "lost phone")

	p.request(t, http.MethodPost, "/admin/resources", `{"allow": ["127.0.0.1:9"]}`)
	p.request(t, http.MethodPost, "/admin/resources",
		`{"put_channel": {"name": "phone", "type": "ntfy", "url": "http://127.0.0.1:9", "topic": "home"}}`)

	hook, err := url.Parse(field(t, p.run(t, "hooks", "add", "bell", "--stream", "porch", "--type-field", "kind", "--json"), "url"))
	check(t, err)
	c.hookPath = hook.Path

	p.run(t, "rules", "apply", "testdata/alert.yaml")
	p.request(t, http.MethodPost, c.hookPath, `{"kind": "bell.rang"}`)
	p.await(t, `"run_succeeded"`, 1, "follow", "porch", "--once")
	p.await(t, `"lag": 0`, 3, "rules", "list", "--json")
	return c
}
