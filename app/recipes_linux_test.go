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
	"strings"
	"sync/atomic"
	"testing"

	"go.yaml.in/yaml/v3"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
)

// recipe is a relay on which a section of docs/recipes.md has run.
type recipe struct {
	t        *testing.T
	dir      string       // data folder and working directory
	output   string       // of the section's commands
	received atomic.Value // the last request to an outside service, as text
}

// runRecipe applies a section's settings and commands. A mock replaces the outside services,
// and the waiting times are shorter.
func runRecipe(t *testing.T, title string) *recipe {
	if testing.Short() {
		t.Skip("needs curl and Alertmanager")
	}
	r := &recipe{t: t, dir: t.TempDir()}
	mock := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		dump, _ := httputil.DumpRequest(req, true)
		r.received.Store(string(dump))
		fmt.Fprint(w, `{"id":"1"}`)
	}))
	t.Cleanup(mock.Close)
	page, err := os.ReadFile("../docs/recipes.md")
	r.check(err)
	_, section, _ := strings.Cut(string(page), "\n## "+title+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	section = regexp.MustCompile(`https?://[\w.:-]+`).ReplaceAllString(section, mock.URL)
	section = strings.NewReplacer(
		"homeassistant.local:8123", mock.Listener.Addr().String(), "25h", "1s", "30s", "0s", "/usr/local/bin/backup", "true",
	).Replace(section)
	blocks := map[string]string{"json": "{}"}
	for _, m := range regexp.MustCompile("(?s)```(\\w+)\n(.*?)```").FindAllStringSubmatch(section, -1) {
		blocks[m[1]] = m[2]
	}
	r.check(os.WriteFile(filepath.Join(r.dir, config.FileName), []byte(blocks["json"]), 0o600))
	t.Cleanup(startRelay(t, r.dir))
	r.output = r.shell(blocks["sh"])
	return r
}

func (r *recipe) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *recipe) command(name string, args ...string) *exec.Cmd {
	c := exec.CommandContext(r.t.Context(), name, args...)
	c.Dir, c.Stderr = r.dir, r.t.Output()
	c.Env = []string{"PATH=" + binDir + ":" + os.Getenv("PATH"), "HOME=" + r.dir, "HEARTH_DATA=" + r.dir}
	return c
}

func (r *recipe) shell(script string, args ...string) string {
	r.t.Helper()
	out, err := r.command("sh", append([]string{"-ec", script, "sh"}, args...)...).Output()
	r.check(err)
	return string(out)
}

func (r *recipe) wantEvent(stream, text string) {
	r.t.Helper()
	apptest.Eventually(r.t, stream+" has "+text, func() bool { return strings.Contains(r.shell("hearth follow --once "+stream), text) })
}

func (r *recipe) wantRequest(parts ...string) {
	r.t.Helper()
	apptest.Eventually(r.t, "the service is called", func() bool { return r.received.Load() != nil })
	for _, part := range parts {
		if got := r.received.Load().(string); !strings.Contains(got, part) {
			r.t.Errorf("%q is missing in\n%s", part, got)
		}
	}
}

func TestRecipeCronJob(t *testing.T) {
	r := runRecipe(t, "Cron job monitor")
	r.wantEvent("_relay", "The nightly job did not report.")
	_, job, _ := strings.Cut(r.output, "* * * ")
	r.shell(job)
	r.wantEvent("jobs", `{"type":"nightly.done","data":null}`)
}

func TestRecipeAlertmanager(t *testing.T) {
	r := runRecipe(t, "Alertmanager")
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
	r.shell(`curl -fsS -H 'Content-Type: application/json' -d '[{"labels":{"alertname":"Disk"}}]' "http://$1/api/v2/alerts"`, address[1])
	r.wantEvent("_relay", "Disk is firing.")
}

// If the cold reading fired, the throttle would drop the warm one.
func TestRecipeSensor(t *testing.T) {
	runRecipe(t, "Sensor threshold").wantEvent("_relay", "The freezer is at -4.5 °C.")
}

func TestRecipeHomeAssistant(t *testing.T) {
	r := runRecipe(t, "Home Assistant")
	_, block, _ := strings.Cut(r.output, "rest_command:")
	var commands map[string]map[string]string
	r.check(yaml.Unmarshal([]byte(block), &commands))
	c := commands["hearth_door"]
	r.shell(`curl -fsS -X "$1" -H "Content-Type: $2" -d "$3" "$4"`, strings.ToUpper(c["method"]), c["content_type"], c["payload"], c["url"])
	r.wantRequest("POST /api/services/light/turn_on ", "Authorization: Bearer YOUR-TOKEN", `{"entity_id":"light.hall"}`)
}

func TestRecipePhoneAlert(t *testing.T) {
	runRecipe(t, "Phone alert").wantRequest("YOUR-TOPIC", "Laundry", "The dryer has finished.")
}
