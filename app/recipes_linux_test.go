package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/needtest"
)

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
	r.wantNoRuleWarnings()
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
	r.wantNoRuleWarnings()
	r.runJob(line, "exit 3")
	r.wantAlerts(1, `"title":"backup failed","text":"Exit status 3 at `)
	r.wantAlerts(1, `. It sent no output."`)

	r.shell(`curl -fsS "$1" "$1/start" "$1/fail" "$1/log" "$1/4"`, url)
	r.wantAlerts(1, `"title":"backup failed","text":"It reported a failure at `)
	r.wantJob("failed")
	r.shell(`curl -fsS "$1" "$1?status=fail"`, url)
	r.wantAlerts(2, `"text":"It reported a failure at `)
	r.shell(`curl -fsS "$1"; (printf "caf\351"; exit 7) >job.out 2>&1; curl -fsS -H Content-Type:text/plain -T job.out "$1/$?"`, url)
	r.wantAlerts(1, `"text":"Exit status 7 at `)
	r.wantAlerts(1, ". caf\ufffd\"")

	r.runJob(line, "true")
	r.runJob(line, "true")
	r.wantJob("ok")
	r.runJob(line, "false")
	r.wantAlerts(1, `"text":"Exit status 1 at `)
	r.wantAlerts(4, `"title":"backup works again"`)
	if got := strings.Count(r.shell("hearth follow job-reports --type rule_fired --once"), "works again"); got != 4 {
		t.Errorf("got %d reports of recovery, want 4", got)
	}
	r.wantNoRuleWarnings()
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
	r.shell(`curl -fsS "$1?type=door.closed&door=front"`, url)
	r.wantNoRuleWarnings()

	const report = `curl -fsS "$1?type=door&door=$2&state=$3"`
	r.applyVariant("A door stays open", "when:", "scope:", "10m", "100ms")
	r.shell(report, url, "garage", "open")
	r.shell(report, url, "garage", "unavailable")
	r.shell(report, url, "front", "closed")
	r.wantAlerts(1, "The garage door has been open")

	r.shell(report, url, "garage", "unavailable")
	r.shell(report, url, "garage", "closed")
	r.wantNoRuleWarnings()
}

// Package relay tests what these rules do over time.
func TestRecipesWithoutHooks(t *testing.T) {
	r := startRecipes(t)
	r.restartWithSettings(`{"automations": {"programs": {"mqtt": {"path": "/bin/true"}}}}`)

	// With these edits, states start and end at once, a schedule ticks, and a slow computer delays no press too long.
	edits := []string{
		"until_for: 2m", "",
		"for: 2m", "",
		"until_for: 5m", "",
		`cron: "0 6 * * *"`, "every: 1s",
		"10s", "10m",
	}
	for _, title := range []string{"A washer has finished", "Motion light", "A sensor is silent", "On and off at set times", "MQTT"} {
		blocks := r.blocks(title)
		last := len(blocks) - 1
		r.wantNoWarning("set -e\n" + blocks[last] + blocks[last])
		r.wantNoWarning(r.blocks(title, edits...)[last])
	}
	r.wantRequest("GET /rpc/Switch.Set?id=0&on=true ") // the heater

	// An older pipe sends no field "retained".
	for _, retained := range []string{"", `"retained": true,`, `"retained": false,`} {
		report := func(topic, data string) {
			now := time.Now().Format(time.RFC3339)
			event := fmt.Sprintf(`{%s "type": %q, "received": %q, "data": %s}`, retained, topic, now, data)
			r.shell(`hearth publish mqtt "$1"`, event)
		}
		report("tele/washer/SENSOR", `{"ENERGY": {"Power": 1900}}`)
		report("tele/washer/SENSOR", `{"ENERGY": {"Power": 0}}`)
		report("zigbee2mqtt/button", `{"action": "single"}`)
		report("zigbee2mqtt/hall_motion", `{"occupancy": true}`)
		report("zigbee2mqtt/hall_motion", `{"occupancy": false}`)
		r.wantNoRuleWarnings()
	}
	r.wantRequest("GET /rpc/Switch.Set?id=0&on=false ")
	r.wantFirings(2, "button toggles lamp")

	// A hook sends neither "retained" nor "received".
	url := hookURL.FindString(r.shell("hearth hooks add button --stream mqtt --type zigbee2mqtt/button --local"))
	r.shell(`curl -fsS "$1?action=single"`, url)
	r.wantFirings(3, "button toggles lamp")
	r.wantNoRuleWarnings()
}

func TestRecipeLightWhenDark(t *testing.T) {
	const report = `hearth publish mqtt "{\"type\": \"zigbee2mqtt/hall_motion\", \"data\": $1}"`
	r := startRecipes(t)
	r.shell(`hearth allowlist add "$1"`, r.service)
	r.applyVariant("Motion light", "    is:", "    until_for:", "for: 2m", "for: 100ms")

	r.shell(report, `{"occupancy": true, "illuminance": 5}`)
	r.wantRequest("GET /rpc/Switch.Set?id=0&on=true ")
	r.shell(report, `{"occupancy": true, "illuminance": 120}`)
	r.shell(report, `{"occupancy": false, "illuminance": 120}`)
	r.wantRequest("GET /rpc/Switch.Set?id=0&on=false ")
	r.wantNoRuleWarnings()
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
	r.wantNoRuleWarnings()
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
	r.wantRequest("backup failed", "Exit status 1 at ")
	r.wantRequest("photos failed", "Exit status 2 at ")

	var commands map[string]map[string]string
	r.check(yaml.Unmarshal([]byte(homeAssistant), &commands))
	c := commands["hearth_door"]
	r.shell(`curl -fsS -X "$1" -H "Content-Type: $2" -d "$3" "$4"`, strings.ToUpper(c["method"]), c["content_type"], c["payload"], c["url"])
	r.wantRequest("POST /api/services/light/turn_on ", "Authorization: Bearer http://"+r.service+"/topic", `{"entity_id":"light.hall"}`)
	r.wantNoRuleWarnings()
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
