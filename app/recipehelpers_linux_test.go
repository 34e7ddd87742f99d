package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/needtest"
	"hearth/relay/automation"
)

var (
	shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")
	yamlBlock  = regexp.MustCompile("(?s)```yaml\n(.*?)```")
	hookURL    = regexp.MustCompile(`https?://\S+/hooks/hook_[0-9a-f]{32}`)

	// serviceHost matches the hosts that the recipes call.
	serviceHost = regexp.MustCompile(`homeassistant\.local:8123|192\.168\.[\d.:]+`)
)

// recipes is a computer on which a test pastes sections of docs/automations/recipes.md.
type recipes struct {
	t         *testing.T
	dir       string // data folder and working directory
	namespace string // network namespace, if any
	service   string // address of the mock that replaces ntfy, Home Assistant and switches
	killRelay func()

	mu       sync.Mutex
	requests []string // to the mock, as text
}

// startRecipes starts a relay and the mock on loopback.
func startRecipes(t *testing.T) *recipes {
	needtest.Program(t, "curl")
	r := &recipes{t: t, dir: t.TempDir()}
	mock := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		dump, _ := httputil.DumpRequest(req, true)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.requests = append(r.requests, string(dump))
		fmt.Fprint(w, `{"id":"1","event":"message","topic":"topic"}`)
	}))
	t.Cleanup(mock.Close)
	r.service = mock.Listener.Addr().String()
	r.startRelay()
	return r
}

func (r *recipes) startRelay() {
	r.killRelay = startRelay(r.t, r.dir)
	r.t.Cleanup(r.killRelay)
}

func (r *recipes) restartWithSettings(settings string) {
	r.killRelay()
	r.shell(`printf %s "$1" >settings.json`, settings)
	r.startRelay()
}

func (r *recipes) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *recipes) command(args ...string) *exec.Cmd {
	if r.namespace != "" {
		args = append([]string{"ip", "netns", "exec", r.namespace}, args...)
	}
	c := exec.CommandContext(r.t.Context(), args[0], args[1:]...)
	c.Dir = r.dir
	c.Env = []string{"PATH=" + binDir + ":" + os.Getenv("PATH"), "HOME=" + r.dir, "HEARTH_DATA=" + r.dir}
	return c
}

// shell runs a script, which must succeed, and returns its output.
func (r *recipes) shell(script string, args ...string) string {
	r.t.Helper()
	c := r.command(append([]string{"bash", "-c", script, "bash"}, args...)...)
	c.Stderr = r.t.Output()
	out, err := c.Output()
	r.check(err)
	return string(out)
}

// wantNoWarning runs a script like shell, and checks that neither of its outputs has a warning.
func (r *recipes) wantNoWarning(script string, args ...string) string {
	r.t.Helper()
	out, err := r.command(append([]string{"bash", "-c", script, "bash"}, args...)...).CombinedOutput()
	if err != nil || strings.Contains(string(out), "warning") {
		r.t.Fatalf("got %v and %s, want success without a warning from %s", err, out, script)
	}
	return string(out)
}

// evaluatedRules returns the names of the rules, once they have evaluated all events.
func (r *recipes) evaluatedRules() (names []string) {
	r.t.Helper()
	apptest.Eventually(r.t, "the rules have no lag", func() bool {
		var list []automation.RuleStatus
		r.check(json.Unmarshal([]byte(r.shell("hearth rules list --json")), &list))

		names = nil
		for _, status := range list {
			if status.Lag > 0 {
				return false
			}
			names = append(names, status.Rule)
		}
		return len(names) > 0
	})
	return names
}

// wantNoRuleWarnings checks that the events so far cause no warning about any rule.
func (r *recipes) wantNoRuleWarnings() {
	r.t.Helper()
	for _, name := range r.evaluatedRules() {
		r.wantNoWarning(`hearth rules show "$1" | hearth rules test -`, name)
	}
	r.wantNoWarning("hearth rules list")
}

func (r *recipes) section(title string) string {
	page, err := os.ReadFile("../docs/automations/recipes.md")
	r.check(err)

	_, section, _ := strings.Cut(string(page), "\n## "+title+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	return section
}

// blocks returns the commands of a section, after the old and new strings in edits.
func (r *recipes) blocks(title string, edits ...string) (blocks []string) {
	replacer := strings.NewReplacer(edits...)
	for _, m := range shellBlock.FindAllStringSubmatch(r.section(title), -1) {
		blocks = append(blocks, serviceHost.ReplaceAllString(replacer.Replace(m[1]), r.service))
	}
	return blocks
}

// applyVariant installs only the rule of a section. The section's YAML block replaces the lines
// from the key first up to the key next, and the edits then apply.
func (r *recipes) applyVariant(title, first, next string, edits ...string) {
	r.t.Helper()
	command := regexp.MustCompile(`(?s)hearth rules apply.*?\nEND\n`).FindString(r.blocks(title)[0])
	before, rest, _ := strings.Cut(command, first)
	_, after, _ := strings.Cut(rest, next)

	variant := yamlBlock.FindStringSubmatch(r.section(title))[1]
	r.wantNoWarning(strings.NewReplacer(edits...).Replace(before + variant + next + after))
}

// wantStop checks that a block fails with a message, and prints no hook's URL.
func (r *recipes) wantStop(block, message string) {
	r.t.Helper()
	out, err := r.command("sh", "-c", block).CombinedOutput()
	if err == nil || !strings.Contains(string(out), message) || regexp.MustCompile(`/hooks/|curl|url:`).Match(out) {
		r.t.Fatalf("got %v and %s, want it to stop at %q", err, out, message)
	}
}

// paste runs a section twice, and returns the first output of its last block. A block before
// that asks for a secret, and gets the URL of a topic.
func (r *recipes) paste(title string, edits ...string) string {
	r.t.Helper()
	blocks := r.blocks(title, edits...)
	last := len(blocks) - 1
	ask := func() {
		for _, block := range blocks[:last] {
			r.shell(`echo "$1" | sh -c "$2"`, "http://"+r.service+"/topic", block)
		}
	}

	ask()
	output := r.wantNoWarning(blocks[last])
	ask()
	r.wantStop(blocks[last], "already exists")
	return output
}

// runJob runs a crontab line with another command.
func (r *recipes) runJob(output, command string) {
	r.t.Helper()
	_, line, _ := strings.Cut(output, "* * * ")
	r.shell(regexp.MustCompile(`^[^;]+`).ReplaceAllLiteralString(line, "("+command+")"))
}

func (r *recipes) countAlerts(text string) int {
	r.t.Helper()
	return strings.Count(r.shell("hearth follow _relay --type noticed --once"), text)
}

func (r *recipes) wantAlerts(count int, text string) {
	r.t.Helper()
	apptest.Eventually(r.t, fmt.Sprint(count, " alerts have ", text), func() bool { return r.countAlerts(text) >= count })
}

// wantFirings checks how often a rule has fired on the stream mqtt, once it has evaluated all events.
func (r *recipes) wantFirings(count int, rule string) {
	r.t.Helper()
	r.evaluatedRules()

	fired := r.shell("hearth follow mqtt --type rule_fired --once")
	if strings.Count(fired, `"rule":"`+rule+`"`) != count {
		r.t.Fatalf("want %d firings of %q, got:\n%s", count, rule, fired)
	}
}

// wantRequest waits for a request to the mock that has all parts.
func (r *recipes) wantRequest(parts ...string) {
	r.t.Helper()
	apptest.Eventually(r.t, fmt.Sprintf("a request has %q", parts), func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		return slices.ContainsFunc(r.requests, func(request string) bool {
			return !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(request, part) })
		})
	})
}
