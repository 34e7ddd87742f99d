package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"go.yaml.in/yaml/v3"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/needtest"
)

var (
	shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")
	hookURL    = regexp.MustCompile(`https?://\S+/hooks/hook_[0-9a-f]{64}`)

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

// blocks returns the commands of a section, after the old and new strings in edits.
func (r *recipes) blocks(title string, edits ...string) (blocks []string) {
	page, err := os.ReadFile("../docs/automations/recipes.md")
	r.check(err)
	_, section, _ := strings.Cut(string(page), "\n## "+title+"\n")
	section, _, _ = strings.Cut(section, "\n## ")

	replacer := strings.NewReplacer(edits...)
	for _, m := range shellBlock.FindAllStringSubmatch(section, -1) {
		blocks = append(blocks, serviceHost.ReplaceAllString(replacer.Replace(m[1]), r.service))
	}
	return blocks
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
	output := r.shell(blocks[last])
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

func TestRecipePhoneAlert(t *testing.T) {
	r := startRecipes(t)
	r.wantStop(r.blocks("Phone alert")[1], "phone")
	url := hookURL.FindString(r.paste("Phone alert"))
	r.wantRequest("Laundry", "The dryer has finished.")

	r.shell(`curl -fsS -d 'rc=1 backup failed' "$1"`, url)
	r.wantRequest(`"rc=1 backup failed"`)
	r.shell(`curl -fsS -d $'\e[31mfailed\e[0m' "$1"`, url)
	r.wantRequest(`"failed"`)
	r.shell(`(echo first; seq 3000; echo disk full) | curl -fsS --data-binary @- "$1"`, url)
	r.wantRequest(`"first\n1\n`, `3000\ndisk full`)
}

// addJob runs the job recipe, and returns the cron line.
func (r *recipes) addJob(edits ...string) string {
	r.t.Helper()
	return r.paste("A job did not report", edits...)
}

func (r *recipes) wantJob(status string) {
	r.t.Helper()
	apptest.Eventually(r.t, "the job is "+status, func() bool {
		return strings.Contains(r.shell("hearth jobs list --json"), `"status": "`+status+`"`)
	})
}

func TestRecipeJobFailsAndRecovers(t *testing.T) {
	r := startRecipes(t)
	line := r.addJob()
	url := hookURL.FindString(line)
	r.wantJob("waiting")
	r.runJob(line, "true")
	r.wantJob("ok")
	if got := r.shell(`hearth rules show "backup failed" | hearth rules test -; hearth rules list`); strings.Contains(got, "warning") {
		t.Errorf("the rules of a healthy job have a warning:\n%s", got)
	}
	r.runJob(line, "exit 3")
	r.wantAlerts(1, `"title":"backup failed","text":"Exit status 3. It sent no output."`)
	r.shell(`curl -fsS "$1/start" "$1/fail" "$1/log"`, url)
	r.wantAlerts(1, `"title":"backup failed","text":"It reported a failure. It sent no output."`)
	r.wantJob("failed")
	r.shell(`curl -fsS "$1?status=fail"`, url)
	r.wantAlerts(2, `"text":"It reported a failure.`)
	r.shell(`(printf "caf\351"; exit 7) >job.out 2>&1; curl -fsS -H Content-Type:text/plain -T job.out "$1/$?"`, url)
	r.wantAlerts(1, `"text":"Exit status 7. café"`)

	r.runJob(line, "true")
	r.runJob(line, "true")
	r.wantJob("ok")
	r.runJob(line, "false")
	r.wantAlerts(1, `"text":"Exit status 1.`)
	r.wantAlerts(1, `"title":"backup works again"`)
	if got := strings.Count(r.shell("hearth follow job-reports --type rule_fired --once"), "works again"); got != 1 {
		t.Errorf("got %d reports of recovery, want 1", got)
	}
}

func TestRecipeJobIsLate(t *testing.T) {
	const late = `"title":"backup did not report"`
	r := startRecipes(t)
	line := r.addJob()
	r.shell(`hearth rules show "backup did not report" | sed 's/\(within"*: \)[^,]*/\1"1s"/' | hearth rules apply -`)
	r.wantAlerts(1, late)
	r.wantJob("late")
	r.runJob(line, "true")
	r.wantAlerts(1, `"title":"backup works again"`)

	apptest.Eventually(t, "a job that keeps failing is late", func() bool {
		r.shell(`curl -fsS "$1/start" "$1/log" "$1/1"`, hookURL.FindString(line))
		return r.countAlerts(late) == 2
	})
}

func TestRecipeDoorLeftOpen(t *testing.T) {
	r := startRecipes(t)
	url := hookURL.FindString(r.paste("A door stays open", "10m", "100ms"))

	r.shell(`curl -fsS "$1?type=door.closed&door=back"`, url)
	r.shell(`curl -fsS "$1?type=door.opened&door=front"`, url)
	r.wantAlerts(1, "The front door has been open")
	if got := r.countAlerts("back door"); got != 0 {
		t.Errorf("got %d alerts about the closed door", got)
	}
}

// Package relay tests what these rules do over time.
func TestRecipesWithoutHooks(t *testing.T) {
	r := startRecipes(t)
	for _, title := range []string{"A washer has finished", "Motion light", "A sensor is silent", "On and off at set times"} {
		block := r.blocks(title)[0]
		out := r.shell("set -e; exec 2>&1\n" + block + block)
		if strings.Contains(out, "warning") {
			t.Errorf("%s has a warning:\n%s", title, out)
		}
	}

	r.shell(`hearth publish mqtt '{"type": "zigbee2mqtt/hall_motion", "data": {"occupancy": true}}'`)
	r.wantRequest("GET /rpc/Switch.Set?id=0&on=true ")
}

func TestRecipeAlertmanager(t *testing.T) {
	needtest.Program(t, "prometheus-alertmanager")
	r := startRecipes(t)
	r.paste("Alertmanager", "30s", "0s, group_interval: 1s", "group_by: [alertname]", "group_by: [site]")
	log, err := os.Create(filepath.Join(r.dir, "alertmanager.log"))
	r.check(err)
	defer log.Close()

	server := r.command("prometheus-alertmanager", "--config.file=alertmanager-hearth.yml", "--storage.path=alertmanager",
		"--web.listen-address=127.0.0.1:0", "--cluster.listen-address=")
	server.Stderr = log
	r.check(server.Start())
	t.Cleanup(func() { _ = server.Wait() }) // the test's context kills it
	var address []string
	apptest.Eventually(t, "Alertmanager listens", func() bool {
		text, _ := os.ReadFile(log.Name())
		address = regexp.MustCompile(`address=(127\.0\.0\.1:[1-9]\d*)\s`).FindStringSubmatch(string(text))
		return address != nil
	})

	const post = `curl -fsS -H 'Content-Type: application/json' -d "[$2]" "http://$1/api/v2/alerts"`
	const nas, pi = `"labels":{"alertname":"DiskFull","instance":"nas"}`, `"labels":{"alertname":"DiskFull","instance":"pi"}`
	r.shell(post, address[1], `{`+nas+`},{`+pi+`},{"labels":{"alertname":"Offline"}}`)
	r.wantAlerts(1, `DiskFull on nas is firing.\nDiskFull on pi is firing.\nOffline is firing.`)
	r.shell(`set -- "$1" "${2/NOW/$(date -u +%FT%T.%NZ)}"; `+post, address[1], `{`+nas+`,"endsAt":"NOW"}`)
	r.wantAlerts(1, `DiskFull on nas is resolved.\nDiskFull on pi is firing.`)
}

// The recipes share a relay, and their alerts go to the phone.
func TestRecipesCombined(t *testing.T) {
	r := startRecipes(t)
	message := r.paste("Phone alert")
	_, homeAssistant, _ := strings.Cut(r.paste("Home Assistant"), "rest_command:")
	backup := r.addJob("1d", "1d --channel phone")
	photos := r.addJob("1d", "1d --channel phone", "backup", "photos")
	r.paste("Alertmanager", "[]", "[phone]")
	r.paste("Sensor threshold", "[]", "[phone]")

	r.wantRequest("Freezer is warm", "The freezer is at -4.5 °C.")
	r.wantRequest("Freezer is cold again", "The freezer is at -18 °C.")
	r.shell(`curl -fsS -d 'Still here.' "$1"`, hookURL.FindString(message))
	r.wantRequest("Still here.")
	r.runJob(backup, "exit 1")
	r.runJob(photos, "exit 2")
	r.wantRequest("backup failed", "Exit status 1.")
	r.wantRequest("photos failed", "Exit status 2.")

	var commands map[string]map[string]string
	r.check(yaml.Unmarshal([]byte(homeAssistant), &commands))
	c := commands["hearth_door"]
	r.shell(`curl -fsS -X "$1" -H "Content-Type: $2" -d "$3" "$4"`, strings.ToUpper(c["method"]), c["content_type"], c["payload"], c["url"])
	r.wantRequest("POST /api/services/light/turn_on ", "Authorization: Bearer http://"+r.service+"/topic", `{"entity_id":"light.hall"}`)
}

// On a shared relay, a device reaches its URL, and a local job needs no certificate.
func TestRecipesOnSharedRelay(t *testing.T) {
	homeNet, guestNet := apptest.NewNamespaces(t)
	home := apptest.NewComputer(t, headlessBinary(t), homeNet)
	_, prints := home.Start("serve", "--share")
	prints("listening on")
	r := &recipes{t: t, dir: home.Folder, namespace: homeNet}
	device := &recipes{t: t, dir: t.TempDir(), namespace: guestNet}

	device.shell(`curl -fsS "$1?tC=-20"`, hookURL.FindString(r.paste("Sensor threshold")))
	r.runJob(r.addJob(), "false")
	r.wantAlerts(1, "backup failed")
}
