package main

import (
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/connect/certs"
	"hearth/internal/testutil/needtest"
)

const sensorExample = "../docs/examples/sensor.py"

func TestManualShowsSensor(t *testing.T) {
	block := "```python\n" + readText(t, sensorExample) + "```\n"
	if !strings.Contains(readText(t, "../docs/apps/micropython.md"), block) {
		t.Errorf("docs/apps/micropython.md differs from %s", sensorExample)
	}
}

// sensor holds the settings and the CA file of a board.
type sensor struct {
	host, key string
	ca        []byte // PEM
}

// run runs the example in a network namespace, and returns its output.
func (s sensor) run(t *testing.T, micropython, namespace string) (string, error) {
	edit := strings.NewReplacer("hearth-0c52b959.local", s.host, "efema_...", s.key, "ADDRESS = HOST", `ADDRESS = "`+apptest.HomeAddr+`"`)
	ca, _ := pem.Decode(s.ca)
	files := map[string][]byte{"sensor.py": []byte(edit.Replace(readText(t, sensorExample))), "hearth-ca.der": ca.Bytes}

	dir := t.TempDir()
	for name, data := range files {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	cmd := apptest.CommandIn(namespace, micropython, "sensor.py")
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// The manual's sensor verifies the relay with Mbed TLS, and publishes from another computer.
func TestMicroPythonSensor(t *testing.T) {
	micropython := os.Getenv("HEARTH_MICROPYTHON")
	needtest.Target(t, "interop", micropython)
	home, board := apptest.NewNamespaces(t)
	relay := apptest.NewComputer(t, headlessBinary(t), home)
	startShared(relay)

	key, err := relay.Command("keys", "add", "greenhouse").Output()
	if err != nil {
		t.Fatal(err)
	}
	url := jsonField(relay.Run(0, "", "pair", "--json"), "url")
	host := strings.TrimSuffix(strings.TrimPrefix(url, "https://"), ":2451")
	s := sensor{host: host, key: strings.TrimSpace(string(key)), ca: relay.Run(0, "", "ca")}

	want := func(s sensor, text string) {
		t.Helper()
		out, err := s.run(t, micropython, board)
		if !strings.Contains(out, text) || (err == nil) != strings.HasPrefix(text, "published") {
			t.Errorf("got %q and the error %v, want %q", out, err, text)
		}
	}

	want(sensor{host: s.host, key: "wrong", ca: s.ca}, "HTTP 401")
	want(sensor{host: certs.HostName("00000000"), key: s.key, ca: s.ca}, "does not match with the expected CN")
	want(s, "published event 1")
	relay.Run(0, `{"type":"temperature","celsius":21.5}`, "follow", "greenhouse", "--once")

	relay.Run(0, "new CA", "ca", "--replace", "--yes")
	want(s, "not correctly signed by the trusted CA")
	apptest.Eventually(t, "a refusal names the cause", func() bool {
		return strings.Contains(string(relay.Run(0, "", "refusals")), "has an earlier CA")
	})
	s.ca = relay.Run(0, "", "ca")
	want(s, "published event 2")
}
