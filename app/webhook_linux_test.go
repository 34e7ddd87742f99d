package main

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
)

// A webhook reaches a host that only mDNS knows, but only on the allowed port.
func TestWebhookToLocalName(t *testing.T) {
	t.Parallel()
	home, guest := apptest.NewNamespaces(t)
	start := func(namespace string, args ...string) {
		cmd := apptest.CommandIn(namespace, append([]string{headlessBinary(t), "serve"}, args...)...)
		out, err := cmd.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			cmd.Process.Kill()
			cmd.Wait()
		})
		if !bufio.NewScanner(out).Scan() {
			t.Fatal("the relay did not start")
		}
	}
	start(home, "--data", t.TempDir(), "--open", "--port", "8080")
	found := findRelays(t, guest, 1)
	if len(found) != 1 {
		t.Fatalf("found %+v, want one relay", found)
	}
	host, folder := found[0].Host, t.TempDir()
	settings := fmt.Appendf(nil, `{"automations":{"webhooks":["%s:8080"]}}`, host)
	if err := os.WriteFile(filepath.Join(folder, config.FileName), settings, 0o600); err != nil {
		t.Fatal(err)
	}
	start(guest, "--data", folder)
	hearth := func(stdin, args string) string {
		cmd := apptest.CommandIn(guest, headlessBinary(t))
		cmd.Args = append(append(cmd.Args, strings.Fields(args)...), "--data", folder)
		cmd.Stdin = strings.NewReader(stdin)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v: %s", args, err, out)
		}
		return string(out)
	}

	const rule = `{name: call, when: {filter: {kind: on, types: [t]}}, then: {action: webhook, params: {method: GET, url: "http://%s:%s/health"}}}`
	for port, want := range map[string]string{"8080": "run_succeeded", "8081": "address_refused"} {
		hearth(fmt.Sprintf(rule, host, port), "rules apply - --stream s")
		hearth(`{"type":"t"}`, "publish s -")
		for deadline := time.Now().Add(apptest.Timeout); ; time.Sleep(100 * time.Millisecond) {
			events := hearth("", "follow s --once")
			if strings.Contains(events, want) {
				break
			}
			if time.Now().After(deadline) {
				t.Fatalf("port %s: no %s in %s", port, want, events)
			}
		}
	}
}
