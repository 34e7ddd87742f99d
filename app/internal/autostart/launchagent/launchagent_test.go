package launchagent_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/app/internal/autostart"
	"hearth/app/internal/autostart/launchagent"
)

var command = []string{"/Applications/Hearth.app/Contents/MacOS/hearth", "--data", `/Volumes/<Küche> & "more"`}

// The file as releases wrote it. The earliest lack the keys in laterKeys.
const (
	releasedFile = `<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
<plist version="1.0">
<dict>
	<key>Label</key>
	<string>hearth</string>
	<key>RunAtLoad</key>
	<true/>
` + laterKeys + `	<key>ProgramArguments</key>
	<array>
		<string>/Applications/Hearth.app/Contents/MacOS/hearth</string>
		<string>--data</string>
		<string>/Volumes/&lt;Küche&gt; &amp; &#34;more&#34;</string>
	</array>
</dict>
</plist>
`
	laterKeys = `	<key>AssociatedBundleIdentifiers</key>
	<string>arpa.home.hearth</string>
	<key>ProcessType</key>
	<string>Interactive</string>
`
)

func agentWith(t *testing.T, content string) (agent launchagent.Agent, file string) {
	t.Helper()
	folder := t.TempDir()
	file = filepath.Join(folder, "hearth.plist")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return launchagent.New(folder), file
}

func wantCommand(t *testing.T, agent launchagent.Agent, want []string) {
	t.Helper()
	if got, err := agent.Read(); err != nil || !slices.Equal(got, want) {
		t.Errorf("Read() = %q, %v; want %q", got, err, want)
	}
}

func wantText(t *testing.T, file, want string) {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil || !strings.Contains(strings.ReplaceAll(string(data), "\t", ""), want) {
		t.Errorf("%s lacks %s: %v", file, want, err)
	}
}

func TestWrite(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "LaunchAgents")
	agent := launchagent.New(folder)
	wantCommand(t, agent, nil)

	if err := agent.Write(command); err != nil {
		t.Fatal(err)
	}

	wantCommand(t, agent, command)
	file := filepath.Join(folder, "hearth.plist")
	wantText(t, file, "<key>Label</key>\n<string>hearth</string>")
	wantText(t, file, "<key>RunAtLoad</key>\n<true/>")
	wantText(t, file, "<key>AssociatedBundleIdentifiers</key>\n<string>arpa.home.hearth</string>")
	wantText(t, "../../../../FyneApp.toml", `ID = "arpa.home.hearth"`)
}

func TestReadsReleasedFile(t *testing.T) {
	agent, _ := agentWith(t, releasedFile)

	wantCommand(t, agent, command)
	if agent.IsOutdated() {
		t.Error("a file with a ProcessType is outdated")
	}
}

func TestReadReportsTruncatedFile(t *testing.T) {
	agent, _ := agentWith(t, strings.TrimSuffix(releasedFile, "</dict>\n</plist>\n"))

	if got, err := agent.Read(); err == nil {
		t.Errorf("Read() = %q, want an error", got)
	}
}

func TestRepairEndsThrottling(t *testing.T) {
	agent, file := agentWith(t, strings.Replace(releasedFile, laterKeys, "", 1))

	manager := autostart.Manager{Entry: agent, Command: command}
	if err := manager.Repair(); err != nil {
		t.Fatal(err)
	}

	wantCommand(t, agent, command)
	wantText(t, file, "<key>ProcessType</key>\n<string>Interactive</string>")
}
