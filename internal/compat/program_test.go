package compat

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

// program is one build of Hearth with its own data folder.
type program struct {
	path, data string
	url, token string // set by serve
}

// programs returns the released and the current program, each with an empty data folder.
func programs(t *testing.T) (released, current *program) {
	t.Helper()
	released = &program{path: os.Getenv("HEARTH_RELEASED"), data: t.TempDir()}
	current = &program{path: os.Getenv("HEARTH_CURRENT"), data: t.TempDir()}
	if released.path == "" || current.path == "" {
		t.Skip("needs the released program; run make compat")
	}
	return released, current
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

func (p *program) command(t *testing.T, args ...string) *exec.Cmd {
	cmd := exec.Command(p.path, args...)
	cmd.Env = append(os.Environ(), "HEARTH_DATA="+p.data)
	cmd.Stderr = t.Output()
	return cmd
}

// run runs a command that must succeed and returns its standard output.
func (p *program) run(t *testing.T, args ...string) string {
	t.Helper()
	out, err := p.command(t, args...).Output()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", p.path, args, err, out)
	}
	return string(out)
}

// await repeats a command until its output contains want n times.
func (p *program) await(t *testing.T, want string, n int, args ...string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		out := p.run(t, args...)
		if strings.Count(out, want) == n {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%q printed %s, want %q %d times", args, out, want, n)
		}
	}
}

// serve runs the relay until stop is called or the test ends.
func (p *program) serve(t *testing.T) (stop func()) {
	t.Helper()
	cmd := p.command(t, "serve", "--listen", "127.0.0.1:0", "--log-level", "warn")
	stdout, err := cmd.StdoutPipe()
	check(t, err)
	check(t, cmd.Start())
	stop = sync.OnceFunc(func() {
		check(t, cmd.Process.Signal(os.Interrupt))
		check(t, cmd.Wait())
	})
	t.Cleanup(stop)
	_, err = bufio.NewReader(stdout).ReadString('\n') // "listening on …"
	check(t, err)
	var run struct{ URL, Token string }
	check(t, json.Unmarshal([]byte(readFile(t, p.data, "run.json")), &run))
	p.url, p.token = run.URL, run.Token
	return stop
}

// request sends a request with the owner token and returns the body of a 200 response.
func (p *program) request(t *testing.T, method, path, cbor string) string {
	t.Helper()
	req, err := http.NewRequest(method, p.url+path, strings.NewReader(cbor))
	check(t, err)
	req.Header.Set("Authorization", "Bearer "+p.token)
	req.Header.Set("Content-Type", "application/cbor")
	resp, err := http.DefaultClient.Do(req)
	check(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	check(t, err)
	if resp.StatusCode != http.StatusOK {
		t.Fatalf("%s %s: %s: %s", method, path, resp.Status, body)
	}
	return string(body)
}

func (p *program) get(t *testing.T, path string) string {
	t.Helper()
	return p.request(t, http.MethodGet, path, "")
}

// System events are muted so that the streams change only when a test writes to them.
const settings = `{
  "name": "Küche",
  "untold": ["streams_created", "streams_moved", "refusals", "backups", "checks", "disk"],
  "automations": {"secrets": {"token": "s3cret"}}
}`

// populate fills the data folder with settings, entries in two epochs, events, a type,
// rules, a schedule, a pending run, a dead letter and a half-completed count.
func (p *program) populate(t *testing.T) {
	t.Helper()
	check(t, os.WriteFile(filepath.Join(p.data, "settings.json"), []byte(settings), 0o600))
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
