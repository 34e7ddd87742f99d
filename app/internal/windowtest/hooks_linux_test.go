package windowtest

import (
	"strings"
	"testing"

	"hearth/app/internal/apptest"
)

// A hook is created in the window, shows a refusal and an event, and leads to the rule form.
func TestHookToRule(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := startDesktop(t, network, "Shelf")
	d.click("Automations")
	d.click("Hooks")
	d.click("New hook")
	d.waitForText("More options")
	d.typeText("doorbell")
	d.press("Return")
	d.waitForText("Paste this address")
	d.press("space")
	url := d.waitForClipboard("/hooks/")
	d.press("Tab", "space")
	d.waitForText("Waiting for the first event")

	send := func(body string) {
		t.Helper()
		curl := apptest.CommandIn(network, "curl", "-sS", "--noproxy", "*", "-H", "Content-Type: application/json", "-d", body, url)
		if out, err := curl.CombinedOutput(); err != nil {
			t.Fatalf("curl: %v\n%s", err, out)
		}
	}
	send(`{"door": "garden", "battery": 80}`)
	d.waitForText("Last event: doorbell")
	send(strings.Repeat("[", 100) + strings.Repeat("]", 100)) // nested too deeply
	d.waitForText("Last request refused")
	d.click("Create a rule from this event")
	d.waitForText("Only if")
}
