package autostart

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestLaunchAgent(t *testing.T) {
	path := filepath.Join(t.TempDir(), "LaunchAgents", "hearth.plist")
	var agent Entry = launchAgent{path}
	want := []string{"/Applications/Hearth.app/Contents/MacOS/hearth", "--data", `/Volumes/<Küche> & "more"`}
	if err := agent.Write(want); err != nil {
		t.Fatal(err)
	}
	if got, err := agent.Read(); err != nil || !slices.Equal(got, want) {
		t.Errorf("Read() = %q, %v; want %q", got, err, want)
	}
	for file, want := range map[string]string{path: "<string>" + bundleID + "</string>", "../../../FyneApp.toml": `ID = "` + bundleID + `"`} {
		if data, err := os.ReadFile(file); err != nil || !strings.Contains(string(data), want) {
			t.Errorf("%s lacks %s: %v", file, want, err)
		}
	}
}

func TestRepairEndsThrottling(t *testing.T) {
	path := filepath.Join(t.TempDir(), "hearth.plist")
	if err := os.WriteFile(path, []byte("<array><string>hearth</string></array>"), 0o600); err != nil {
		t.Fatal(err)
	}

	if err := (&Manager{launchAgent{path}, []string{"hearth"}}).Repair(); err != nil {
		t.Fatal(err)
	}
	if data, _ := os.ReadFile(path); !strings.Contains(string(data), "<key>ProcessType</key>\n\t<string>Interactive</string>") {
		t.Errorf("got %s", data)
	}
}
