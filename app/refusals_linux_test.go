package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/commands/statuscmd"
	"hearth/internal/connect/certs"
	"hearth/internal/testutil/needtest"
)

// Each mistake on a second computer gives one row with the device, the request and the cure.
func TestTenMistakes(t *testing.T) {
	t.Parallel()
	curl := needtest.Program(t, "curl")
	nasNet, laptopNet := apptest.NewNamespaces(t)
	nas, laptop := apptest.NewComputer(t, headlessBinary(t), nasNet), apptest.NewComputer(t, headlessBinary(t), laptopNet)
	relay, _ := startShared(nas)
	nas.Run(0, "No refusals.", "refusals")
	nas.Run(0, "[]", "refusals", "--json")

	var pairing struct{ Code string }
	if err := json.Unmarshal(nas.Run(0, "", "pair", "--admin", "--json"), &pairing); err != nil {
		t.Fatal(err)
	}
	_, linkPrints := laptop.Start("link", pairing.Code, "--relay", apptest.HomeAddr)
	linkPrints("msg=connected")
	follower, followerPrints := laptop.Start("refusals", "--follow")

	var keys []struct{ Name, Address string }
	if err := json.Unmarshal(nas.Run(0, "", "keys", "--json"), &keys); err != nil || keys[0].Address == "" {
		t.Fatalf("got %+v, %v", keys, err)
	}
	device := keys[0]
	nas.Run(0, device.Address, "keys")

	var status struct{ ID string }
	if err := json.Unmarshal(nas.Run(0, "", "status", "--json"), &status); err != nil {
		t.Fatal(err)
	}
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, nas.Run(0, "", "ca"), 0o600); err != nil {
		t.Fatal(err)
	}

	const events = "/reflex/v1/streams/house/events"
	const linked = "http://127.0.0.1:2451"
	const asJSON = "-H Content-Type:application/json "
	untrusted := "--connect-to ::" + apptest.HomeAddr + ":2451 https://" + certs.HostName(status.ID)
	direct := "--cacert " + ca + " " + untrusted
	mistakes := []struct{ curl, request, cure string }{
		{asJSON + "-d {} " + linked + "/reflex/v1/streams/house/event", "POST /reflex/v1/streams/house/event", "Correct the URL"},
		{asJSON + "-d {} " + linked + events, "POST " + events, "correct the request"},
		{"-d {} " + linked + events, "POST " + events, "Content-Type"},
		{"-X DELETE " + linked + events, "DELETE " + events, "allowed method"},
		{"http://" + apptest.HomeAddr + ":2451/v1/limits", "GET /v1/limits", "https address"},
		{direct + "/v1/limits", "GET /v1/limits", "requires a key"},
		{"--oauth2-bearer wrong " + direct + "/v1/limits", "GET /v1/limits", "unknown key"},
		{"-d on " + direct + "/hooks/hook_0123456789abcdef", "POST /hooks/hook_…", "Correct the URL"},
		{untrusted + "/health", "TLS handshake", "hearth ca"},
		{"--tls-max 1.2 --ciphers AES128-SHA " + direct + "/health", "TLS handshake", "Update the device"},
	}
	for i, m := range mistakes {
		for range 2 {
			_ = apptest.CommandIn(laptopNet, append([]string{curl, "--noproxy", "*"}, strings.Fields(m.curl)...)...).Run() // some fail
		}

		var list []statuscmd.RefusalJSON
		apptest.Eventually(t, "a row for "+m.curl, func() bool {
			return json.Unmarshal(laptop.Run(0, "", "refusals", "--json"), &list) == nil && len(list) == i+1 && list[0].Times == 2
		})
		for _, want := range []string{device.Name, device.Address, m.request + " · 2 times since ", m.cure} {
			if !strings.Contains(list[0].String()+list[0].Cause, want) || list[0].Routine {
				t.Errorf("%s: got %s, want %q", m.curl, list[0], want)
			}
		}
	}

	text := string(nas.Run(0, "", "refusals"))
	laptop.Run(0, text, "refusals")
	newest, _, _ := strings.Cut(text, "\n")
	followerPrints(newest)

	stopGracefully(t, relay)
	followerPrints("waiting for the relay")
	nas.Run(0, text, "refusals")
	nas.Run(1, "no relay is running", "refusals", "--follow")

	startShared(nas)
	apptest.Eventually(t, "the link reconnects", func() bool { return laptop.Command("refusals").Run() == nil })
	local, localPrints := nas.Start("refusals", "--follow", "--json")
	_ = apptest.CommandIn(laptopNet, curl, "--noproxy", "*", linked+"/v1/streams/typo/entries").Run() // the row is the result
	followerPrints("typo")
	localPrints(`"stream":"typo"`)
	_ = local.Process.Signal(syscall.SIGINT) // Wait reports an earlier exit
	if err := local.Wait(); err != nil {
		t.Errorf("after an interrupt: %v", err)
	}

	nas.Run(0, "", "keys", "admin", device.Name, "--off")
	if err := follower.Wait(); follower.ProcessState.ExitCode() != exitError {
		t.Errorf("without the permission: %v", err)
	}
	laptop.Run(1, "hearth keys admin", "refusals")
}

func TestFullQuotaIsReported(t *testing.T) {
	t.Parallel()
	home, _ := apptest.NewNamespaces(t)
	nas := apptest.NewComputer(t, headlessBinary(t), home)
	if err := os.WriteFile(filepath.Join(nas.Folder, "settings.json"), []byte(`{"quotas": {"notes": "1 kB"}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	startShared(nas)

	nas.Run(1, "quota_exceeded", "append", "s", strings.Repeat("0", 1001), "--space", "notes")
	nas.Run(1, "quota_full", "status", "--check")
	nas.Run(0, "“notes” uses 0 B of its quota of 1.0 kB", "alerts")
	nas.Run(0, "of the space “notes”", "refusals")
}
