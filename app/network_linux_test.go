package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/commands/devicescmd"
	"hearth/discovery"
)

// Another computer discovers an open relay and can use its addresses and host name without
// a key, but not the owner's routes. A stopped relay is not discovered.
func TestFindAcrossNetwork(t *testing.T) {
	t.Parallel()
	home, guest := apptest.NewNamespaces(t)
	folder := t.TempDir()
	serve := apptest.CommandIn(home, headlessBinary(t), "serve",
		"--data", folder, "--open", "--listen", ":0", "--name", "Küche", "--interface", apptest.LANInterface,
		"--advertise-address", apptest.HomeAddr, "--advertise-address", otherAddr)
	stdout, err := serve.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := serve.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if serve.ProcessState == nil {
			_ = serve.Process.Kill() // it may have exited
			_ = serve.Wait()
		}
	})
	var port string
	lines := bufio.NewScanner(stdout)
	for lines.Scan() {
		if _, external, ok := strings.Cut(lines.Text(), "http://"+apptest.HomeAddr+":"); ok {
			port = external
			break
		}
	}
	url := "http://" + apptest.HomeAddr + ":" + port

	found := findRelays(t, guest, 1)
	if len(found) != 1 {
		t.Fatalf("found %+v, want one relay", found)
	}
	relay := found[0]
	if urls := []string{url, "http://" + otherAddr + ":" + port}; relay.Name != "Küche" || relay.NeedsKey == nil || *relay.NeedsKey || !slices.Equal(relay.URLs, urls) {
		t.Errorf("found %+v, want Küche at %v", relay, urls)
	}
	if relay.Host != discovery.HostName(relay.ID) {
		t.Errorf("host = %s, want %s", relay.Host, discovery.HostName(relay.ID))
	}

	run, err := attach.ReadRunFile(folder)
	if err != nil || run == nil {
		t.Fatalf("no run file: %v", err)
	}
	for _, test := range []struct {
		path, host, auth string
		want             int
	}{
		{path: "/v1/limits", want: http.StatusOK},
		{path: "/v1/limits", host: relay.Host + ":" + port, want: http.StatusOK},
		{path: "/v1/limits", host: otherAddr + ":" + port, want: http.StatusOK},
		{path: "/v1/limits", host: "elsewhere.local", want: http.StatusForbidden},
		{path: "/v1/limits", host: "203.0.113.1", want: http.StatusForbidden},
		{path: "/metrics", want: http.StatusForbidden},
		{path: "/admin/overview", want: http.StatusUnauthorized},
		{path: "/admin/overview", auth: "Bearer " + run.Token, want: http.StatusUnauthorized},
	} {
		if got := httpStatusIn(t, guest, url+test.path, test.host, test.auth); got != test.want {
			t.Errorf("%+v: got status %d", test, got)
		}
	}

	if err := serve.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	for lines.Scan() {
		continue // drain until it exits
	}
	if err := serve.Wait(); err != nil {
		t.Error(err)
	}
	if found := findRelays(t, guest, 0); len(found) > 0 {
		t.Errorf("found %+v after shutdown, want none", found)
	}
}

// otherAddr is an address that the relay's computer does not have, such as a router's.
const otherAddr = "192.0.2.7"

// findRelays repeats "hearth find" until it finds want relays or times out.
func findRelays(t *testing.T, namespace string, want int) []devicescmd.FoundJSON {
	t.Helper()
	for deadline := time.Now().Add(apptest.Timeout); ; {
		cmd := apptest.CommandIn(namespace, headlessBinary(t), "find", "--json", "--timeout", "2s")
		var errs strings.Builder
		cmd.Stderr = &errs
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%v: %s", err, errs.String())
		}
		var found []devicescmd.FoundJSON
		if err := json.Unmarshal(out, &found); err != nil {
			t.Fatalf("%v in %s", err, out)
		}
		if len(found) == want || time.Now().After(deadline) {
			return found
		}
	}
}

// httpStatusIn sends a GET request from a network namespace and returns the status code.
func httpStatusIn(t *testing.T, namespace, url, host, auth string) int {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	get := apptest.CommandIn(namespace, self)
	get.Env = append(os.Environ(), urlEnv+"="+url, hostEnv+"="+host, authEnv+"="+auth)
	out, err := get.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", url, err, out)
	}
	var status int
	if _, err := fmt.Sscan(string(out), &status); err != nil {
		t.Fatalf("%s: %v: %s", url, err, out)
	}
	return status
}
