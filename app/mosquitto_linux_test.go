package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/porttest"
)

// mqttRecipe is a computer with a relay and a Mosquitto broker on loopback.
type mqttRecipe struct {
	*recipes
	port string
}

func startMosquitto(t *testing.T) mqttRecipe {
	dir := os.Getenv("HEARTH_MOSQUITTO_DIR")
	needtest.Target(t, "interop", dir)
	needtest.Program(t, "jq")
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))

	m := mqttRecipe{startRecipes(t), strconv.Itoa(porttest.Reserve(t))}
	m.shell(`printf 'listener %s 127.0.0.1\nallow_anonymous true\n' "$1" >mosquitto.conf`, m.port)
	m.background("broker.log", "mosquitto -v -c mosquitto.conf")
	m.wantLog("broker.log", 1, " running")
	return m
}

// background starts a script, and writes its output to the named file.
func (m mqttRecipe) background(name, script string) (kill func()) {
	log, err := os.Create(filepath.Join(m.dir, name))
	m.check(err)
	defer log.Close()

	c := m.command("sh", "-c", script)
	c.Stdout = log
	c.Stderr = log
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	m.check(c.Start())

	kill = sync.OnceFunc(func() {
		_ = syscall.Kill(-c.Process.Pid, syscall.SIGKILL) // it may have exited
		_ = c.Wait()
	})
	m.t.Cleanup(kill)
	return kill
}

func (m mqttRecipe) countLog(name, text string) int {
	log, err := os.ReadFile(filepath.Join(m.dir, name))
	m.check(err)
	return strings.Count(string(log), text)
}

func (m mqttRecipe) wantLog(name string, count int, text string) {
	m.t.Helper()
	apptest.Eventually(m.t, fmt.Sprintf("%s has %q %d times", name, text, count), func() bool { return m.countLog(name, text) >= count })
}

// startPipe runs the manual's pipe, and waits until it has subscribed.
func (m mqttRecipe) startPipe() (kill func()) {
	const subscribed = "Sending SUBACK to hearth"
	before := m.countLog("broker.log", subscribed)
	kill = m.background("pipe.log", m.blocks("MQTT", "1883", m.port)[0]+"echo the pipe has ended")
	m.wantLog("broker.log", before+1, subscribed)
	return kill
}

// send publishes with QoS 1, unless the flags say otherwise.
func (m mqttRecipe) send(topic, payload string, flags ...string) {
	m.shell(`mosquitto_pub -h 127.0.0.1 -q 1 "$@"`, append([]string{"-p", m.port, "-t", topic, "-m", payload}, flags...)...)
}

func (m mqttRecipe) sendNumbers(first, last int) {
	m.shell(fmt.Sprintf("seq %d %d | mosquitto_pub -h 127.0.0.1 -p %s -q 1 -t zigbee2mqtt/counter -l", first, last, m.port))
}

// payloads returns the data of the stored messages, one per line, once all sent messages have arrived.
func (m mqttRecipe) payloads() string {
	const last = "zigbee2mqtt/last"
	count := func() int { return strings.Count(m.shell("hearth follow mqtt --once"), last) }
	before := count()
	m.send(last, "")
	apptest.Eventually(m.t, "the last message is stored", func() bool { return count() > before })
	return m.shell(`hearth follow mqtt --once | jq -c --arg last "$1" '.event | select(.received and .type != $last) | .data'`, last)
}

func (m mqttRecipe) wantPayloads(want string) {
	m.t.Helper()
	got := m.payloads()
	if got != want {
		m.t.Fatalf("got the payloads %q, want %q", got, want)
	}
}

func TestMosquittoOutages(t *testing.T) {
	const acknowledged = "Received PUBACK from hearth"
	m := startMosquitto(t)

	// The broker has a queue, and the pipe starts before the relay.
	killPipe := m.startPipe()
	killPipe()
	m.killRelay()
	m.sendNumbers(1, 100)
	m.send("zigbee2mqtt/counter", "lost", "-q", "0")
	killPipe = m.startPipe()
	m.wantLog("broker.log", 100, acknowledged)
	m.startRelay()
	m.wantPayloads(m.shell("seq 100"))

	m.sendNumbers(101, 600)
	m.killRelay()
	m.sendNumbers(601, 1000)
	m.startRelay()
	m.wantPayloads(m.shell("seq 1000"))

	// The manual warns of this loss.
	m.killRelay()
	m.sendNumbers(1001, 1100)
	m.wantLog("broker.log", 1100+2, acknowledged) // each wantPayloads has sent one more
	killPipe()
	m.startRelay()
	m.startPipe()
	m.wantPayloads(m.shell("seq 1000"))
}

func TestMosquittoPayloads(t *testing.T) {
	m := startMosquitto(t)
	m.send("zigbee2mqtt/button", "retained", "-r")
	m.startPipe()
	m.send("zigbee2mqtt/lamp/set", "command")
	for _, payload := range []string{"ON", "false", "", "a\xff\n", `{"a":1,"a":2}`, `{"type":"tick"}`} {
		m.send("plug/events/rpc", payload)
	}
	m.wantPayloads(strings.Join([]string{`"retained"`, `"ON"`, "false", "null", "\"a\ufffd\\n\"", `{"a":2}`, `{"type":"tick"}`, ""}, "\n"))

	// A pipe that ran on would acknowledge and discard every later message.
	apptest.Eventually(t, "a refusal ends the whole pipe", func() bool {
		m.send("zigbee2mqtt/"+strings.Repeat("x", 128), "ON")
		return m.countLog("pipe.log", "the pipe has ended") > 0
	})
}

func TestMosquittoSensors(t *testing.T) {
	m := startMosquitto(t)
	m.shell(m.blocks("Motion light", "for: 2m", "for: 100ms")[0])
	m.shell(m.blocks("A sensor is silent", "2h", "100ms")[0])
	m.shell(m.blocks("A washer has finished", "for: 2m", "", "5m", "100ms")[0])
	m.startPipe()

	m.send("zigbee2mqtt/hall_motion", `{"occupancy":true}`)
	m.wantRequest("on=true")
	m.send("zigbee2mqtt/hall_motion", `{"occupancy":false}`)
	m.wantRequest("on=false")

	m.send("tele/washer/SENSOR", `{"ENERGY":{"Power":1900}}`)
	m.send("tele/washer/SENSOR", `{"ENERGY":{"Power": 0}}`)
	m.wantAlerts(1, "The washer has finished.")
	m.wantAlerts(1, "tele/washer/SENSOR has stopped reporting.")
	m.wantNoRuleWarnings()
}

// A door closes while the pipe is stopped. Its retained message cancels the wait.
func TestMosquittoRetainedState(t *testing.T) {
	m := startMosquitto(t)
	apply := func(wait string) {
		m.applyVariant("A door stays open", "when:", "scope:",
			"--stream house", "--stream mqtt", "10m", wait,
			"[door]", "[zigbee2mqtt/front, zigbee2mqtt/garage]", "[data.door]", "[type]")
	}
	report := func(door, state string) {
		m.send("zigbee2mqtt/"+door, fmt.Sprintf(`{"door":%q,"state":%q}`, door, state), "-q", "0", "-r")
	}

	apply("10m")
	killPipe := m.startPipe()
	report("front", "open")
	report("garage", "open")
	m.payloads()

	killPipe()
	report("front", "closed")
	m.startPipe()
	m.payloads()
	m.wantNoRuleWarnings()

	// The edit completes every wait that remains.
	apply("1ms")
	m.wantAlerts(1, "The garage door has been open")
	m.wantFirings(1, "door stays open")
}

// A retained message follows the queued messages of its topic, so a state rule sees the newest report last.
func TestMosquittoRetainedFollowsQueue(t *testing.T) {
	m := startMosquitto(t)
	killPipe := m.startPipe()
	killPipe()

	m.sendNumbers(1, 50) // more than the broker sends at once
	m.send("zigbee2mqtt/counter", "51", "-r")
	m.startPipe()
	m.wantPayloads(m.shell("seq 51; echo 51"))

	retained := m.shell(`hearth follow mqtt --once | jq -c '.event | select(.retained) | .data'`)
	if retained != "51\n" {
		t.Errorf("got the retained payloads %q, want only the repeat", retained)
	}
}

func TestMosquittoRetainedKeepsSilence(t *testing.T) {
	const (
		rule     = "sensor is silent"
		deadline = `hearth rules show "$1" | hearth rules test - --json | jq -e .due`
	)
	m := startMosquitto(t)
	m.shell(m.blocks("A sensor is silent")[0])

	// The pipe gets the motion sensor's report only as a repeat.
	m.send("zigbee2mqtt/hall_motion", `{"occupancy":false}`, "-r")
	killPipe := m.startPipe()
	m.send("tele/washer/SENSOR", `{"ENERGY":{"Power":0}}`, "-r")
	m.payloads()
	want := m.shell(deadline, rule)

	killPipe()
	m.startPipe()
	m.payloads()
	got := m.shell(deadline, rule)
	if got != want {
		t.Errorf("the repeats moved the deadline from %s to %s", want, got)
	}

	m.shell(m.blocks("A sensor is silent", "2h", "1ms")[0])
	m.wantAlerts(1, "tele/washer/SENSOR has stopped reporting.")
	m.wantAlerts(1, "zigbee2mqtt/hall_motion has stopped reporting.")
	m.wantFirings(2, rule)
	m.wantNoRuleWarnings()
}

func TestMosquittoCommand(t *testing.T) {
	m := startMosquitto(t)
	settings := regexp.MustCompile("(?s)```json\n(.*?)```").FindStringSubmatch(m.section("MQTT"))[1]
	m.restartWithSettings(strings.ReplaceAll(settings, "1883", m.port))

	m.shell(m.blocks("MQTT", "10s", "10m")[1])
	m.background("lamp.log", "mosquitto_sub -h 127.0.0.1 -i lamp -t zigbee2mqtt/lamp/set -p "+m.port)
	m.wantLog("broker.log", 1, "Sending SUBACK to lamp")

	const (
		rule  = "button toggles lamp"
		press = `{"action":"single"}`

		// olderPipe publishes a press that has waited for some seconds, without the field "retained".
		olderPipe = `jq -n --argjson age "$1" '{type: "zigbee2mqtt/button", received: (now - $age | todate), data: {action: "single"}}' |
			hearth publish mqtt -`
	)

	// Neither a retained press nor a late press toggles the lamp.
	m.send("zigbee2mqtt/button", press, "-r")
	m.startPipe()
	m.shell(olderPipe, "3600")
	m.wantPayloads(strings.Repeat(press+"\n", 2))
	m.wantFirings(0, rule)

	// The broker marks only repeats as retained, so a new press counts even if the button retains it.
	m.send("zigbee2mqtt/button", press, "-r")
	m.wantLog("lamp.log", 1, `{"state": "TOGGLE"}`)
	m.shell(olderPipe, "0")
	m.wantLog("lamp.log", 2, `{"state": "TOGGLE"}`)
	m.wantFirings(2, rule)
	m.wantNoRuleWarnings()
}
