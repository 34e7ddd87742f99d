package main

import (
	"regexp"
	"strings"
	"testing"
)

// On a stream with the device's events, each recipe applies cleanly, and a typo shows.
func TestRecipesRevealAMisspelledDevice(t *testing.T) {
	r := startRecipes(t)
	r.restartWithSettings(`{"automations": {"programs": {"mqtt": {"path": "/bin/true"}}}}`)
	r.shell(`hearth allowlist add "$1" && echo token | hearth secrets add ha && echo "http://$1/topic" | hearth channels add phone`, r.service)
	for stream, events := range map[string]string{
		"messages": `{"type": "message", "data": "Done."}`,
		"alerts": `{"type": "firing", "data": {"alerts": [{"status": "firing", "labels": {"alertname": "DiskFull"}}]}}
			{"type": "resolved", "data": {"alerts": [{"status": "resolved", "labels": {"alertname": "DiskFull"}}]}}`,
		"house": `{"type": "door.opened", "data": {"door": "front"}}
			{"type": "door.closed", "data": {"door": "front"}}
			{"type": "freezer.reading", "data": {"tC": "-18"}}
			{"type": "freezer.reading", "data": {"tC": "unavailable"}}`,
		"mqtt": `{"type": "tele/washer/SENSOR", "retained": false, "data": {"ENERGY": {"Power": 0}}}
			{"type": "zigbee2mqtt/hall_motion", "retained": false, "data": {"occupancy": false}}
			{"type": "zigbee2mqtt/button", "retained": false, "data": {"action": "single"}}`,
	} {
		r.shell(`echo "$2" | hearth publish "$1" -`, stream, events)
	}
	r.shell(`echo '[{name: heater on, every: 0.1s}, {name: heater off, every: 0.1s}]' | hearth schedules apply - --stream house
		until hearth follow house --type tick --once | grep -c heater | grep -qv '^[01]$'; do sleep 0.1; done`)

	apply := regexp.MustCompile(`(?s)hearth rules apply.*?\nEND\n`)
	for _, test := range []struct{ title, right, wrong string }{
		{"Phone alert", "[message]", "[mesage]"},
		{"Alertmanager", "[firing,", "[fireing,"},
		{"A door stays open", "door.closed", "door.close"},
		{"Sensor threshold", "freezer.reading", "frezer.reading"},
		{"A washer has finished", "tele/washer/SENSOR", "tele/waser/SENSOR"},
		{"Motion light", "hall_motion", "hall-motion"},
		{"A sensor is silent", "hall_motion", "hall-motion"},
		{"On and off at set times", "heater off]", "heater of]"},
		{"MQTT", "zigbee2mqtt/button", "zigbee2mqtt/buton"},
		{"Home Assistant", "door.opened", "door.open"},
	} {
		command := apply.FindString(strings.Join(r.blocks(test.title), ""))
		reveals := regexp.MustCompile(`No event (has the type|passed the test that \w+ is) "[^"]*` + regexp.QuoteMeta(strings.Trim(test.wrong, "[,]")) + `"`)
		if out := r.wantNoWarning(command); !strings.Contains(out, "An event last passed the filter") || strings.Contains(out, "No event has") {
			t.Errorf("%s: the right rule prints:\n%s", test.title, out)
		}
		if out := r.shell(strings.ReplaceAll(command, test.right, test.wrong)); !reveals.MatchString(out) {
			t.Errorf("%s: the misspelled rule prints:\n%s", test.title, out)
		}
	}
}
