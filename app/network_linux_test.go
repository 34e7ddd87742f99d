package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/remote"
	"hearth/discovery"
)

// Another machine discovers an open relay and can use its addresses and host name without
// a key, but not the owner's routes. A stopped relay is not discovered.
func TestFindAcrossNetwork(t *testing.T) {
	t.Parallel()
	home, guest := newNamespaces(t)
	folder := t.TempDir()
	serve := commandIn(home, headlessBinary(t), "serve",
		"--data", folder, "--open", "--listen", ":0", "--name", "Küche", "--interface", lanInterface,
		"--advertise-address", homeAddr, "--advertise-address", otherAddr)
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
		if _, external, ok := strings.Cut(lines.Text(), "http://"+homeAddr+":"); ok {
			port = external
			break
		}
	}
	url := "http://" + homeAddr + ":" + port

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

	run, err := remote.ReadRunFile(folder)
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

const (
	lanInterface = "lan0" // in each namespace

	// homeAddr is the relay's address on the test network.
	homeAddr = "10.78.0.1"

	// otherAddr is an address that the relay's machine does not have, such as a router's.
	otherAddr = "192.0.2.7"
)

var namespaceCount atomic.Int64

// newNamespaces creates two network namespaces joined by a veth pair and returns their
// names.
func newNamespaces(t *testing.T) (home, guest string) {
	t.Helper()
	if testing.Short() {
		t.Skip("skipping network namespaces in short mode")
	}
	if os.Getuid() != 0 {
		t.Skip("network namespaces need root")
	}
	if _, err := exec.LookPath("ip"); err != nil {
		t.Skip("network namespaces need iproute2: ", err)
	}
	n := namespaceCount.Add(1)
	home, guest = fmt.Sprintf("app-home-%d-%d", os.Getpid(), n), fmt.Sprintf("app-guest-%d-%d", os.Getpid(), n)
	for _, namespace := range []string{home, guest} {
		if out, err := exec.Command("ip", "netns", "add", namespace).CombinedOutput(); err != nil {
			if strings.Contains(string(out), "not permitted") {
				t.Skip("creating network namespaces is not permitted, as in most containers")
			}
			t.Fatalf("%v: %s", err, out)
		}
		t.Cleanup(func() { ip(t, "netns", "del", namespace) })
		ip(t, "-n", namespace, "link", "set", "lo", "up")
	}
	ip(t, "link", "add", lanInterface, "netns", home, "type", "veth", "peer", "name", lanInterface, "netns", guest)
	ip(t, "-n", home, "address", "add", homeAddr+"/24", "dev", lanInterface)
	ip(t, "-n", guest, "address", "add", "10.78.0.2/24", "dev", lanInterface)
	ip(t, "-n", home, "link", "set", lanInterface, "up")
	ip(t, "-n", guest, "link", "set", lanInterface, "up")
	for _, namespace := range []string{home, guest} {
		// The kernel can take up to a second to report the link state.
		for deadline := time.Now().Add(apptest.Timeout); !strings.Contains(ip(t, "-n", namespace, "link", "show", lanInterface), "state UP"); {
			if time.Now().After(deadline) {
				t.Fatal("timed out waiting for the link")
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
	return home, guest
}

func ip(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.Command("ip", args...).CombinedOutput()
	if err != nil {
		t.Fatalf("ip %s: %v: %s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// commandIn returns a command that runs in a network namespace.
func commandIn(namespace string, args ...string) *exec.Cmd {
	return exec.Command("ip", append([]string{"netns", "exec", namespace}, args...)...)
}

// findRelays repeats "hearth find" until it finds want relays or times out.
func findRelays(t *testing.T, namespace string, want int) []foundJSON {
	t.Helper()
	for deadline := time.Now().Add(apptest.Timeout); ; {
		cmd := commandIn(namespace, headlessBinary(t), "find", "--json", "--timeout", "2s")
		var errs strings.Builder
		cmd.Stderr = &errs
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%v: %s", err, errs.String())
		}
		var found []foundJSON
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
	get := commandIn(namespace, self)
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
