package windowtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
)

// An alert that its channel cannot deliver stays on Overview across a restart.
func TestUndeliveredAlertStaysOnOverview(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := startDesktop(t, network, "Shelf")
	d.click("Settings")
	d.click("Alerts")
	d.click("Other channel")
	d.waitForText("not shown again")
	d.typeText("phone")
	d.press("Tab", "Tab")
	d.typeText("http://127.0.0.1:1/house")
	d.press("Return")
	d.waitForText("Remove")
	d.click("Send test")
	d.waitForText("did not respond")

	rule := filepath.Join(t.TempDir(), "rule.yaml")
	if err := os.WriteFile(rule, []byte(`{name: bell, streams: [house], start: beginning, when: {filter: {kind: on, types: [bell]}},
  retry: {max_attempts: 1}, then: {action: notify, params: {title: Someone is at the door, text: The front door., channels: [phone]}}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	d.Run(0, "", "rules", "apply", rule)
	d.Run(0, "", "publish", "house", `{"type":"bell"}`)
	d.press("ctrl+1")
	d.waitForText("was not delivered")
	d.stop()

	d.open()
	d.waitForText("Someone is at the door")
	d.click("Dismiss")
	apptest.Eventually(t, "the dismissal is saved", func() bool {
		saved, _ := os.ReadFile(filepath.Join(d.Folder, "alerts.json"))
		return strings.Contains(string(saved), `"alerts":[]`)
	})
}

// With the form's defaults, the alert about a silent job says so, waits for its channel, and
// leaves Overview when the job reports.
func TestSilentJobAlertWaitsAndClears(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := startDesktop(t, network, "Shelf")
	d.Run(0, "", "channels", "add", "smartphone", "http://127.0.0.1:1/house")
	d.Run(0, "", "hooks", "add", "nightly job", "--stream", "jobs")

	d.press("ctrl+6")
	d.waitForText("Schedules")
	d.click("Hooks")
	d.click("Create a rule")
	d.click("An event")
	d.click("No event for a time")
	d.click("25 hours")
	d.press("ctrl+a")
	d.typeText("2 seconds")
	d.click("The rule's name")
	d.press("Tab", "Tab", "space") // the channel
	d.waitForText("smartphone")
	d.click("Save")
	d.waitForText("Schedules")

	d.press("ctrl+1")
	d.waitForText("still trying")
	d.waitForText("Dismiss")
	d.Run(0, "since", "alerts")

	// A longer period keeps the alert from returning during the test.
	rule := filepath.Join(t.TempDir(), "rule.yaml")
	if err := os.WriteFile(rule, []byte(`{name: nightly job, streams: [jobs], then: {action: notify, params: {channels: [smartphone]}},
  when: {filter: {kind: on, types: [nightly job]}, pattern: {kind: absence, within: 25h}}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	d.Run(0, "", "rules", "apply", rule)
	d.Run(0, "", "publish", "jobs", `{"type":"nightly job"}`)
	apptest.Eventually(t, "the window has cleared the alert", func() bool {
		saved, _ := os.ReadFile(filepath.Join(d.Folder, "alerts.json"))
		return strings.Contains(string(saved), `"alerts":[]`)
	})
}
