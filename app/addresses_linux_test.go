package main

import (
	"bufio"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/mdns"
	"hearth/internal/testutil/needtest"
)

// The reported URLs follow address changes. They omit container and tunnel interfaces
// unless these are configured.
func TestReportedURLs(t *testing.T) {
	t.Parallel()
	home, _ := apptest.NewNamespaces(t)
	apptest.IP(t, "-n", home, "address", "add", "fd78::1/64", "dev", apptest.LANInterface, "nodad")
	for i, virtual := range []string{"docker0", "tun0"} {
		apptest.IP(t, "-n", home, "link", "add", virtual, "type", "veth", "peer", "name", "veth-"+virtual)
		apptest.IP(t, "-n", home, "link", "set", "veth-"+virtual, "up")
		apptest.IP(t, "-n", home, "address", "add", fmt.Sprintf("172.17.%d.1/24", i), "dev", virtual)
		apptest.IP(t, "-n", home, "link", "set", virtual, "addrgenmode", "none", "up")
	}
	folder := t.TempDir()
	relay := serveIn(t, home, folder, "--open", "--listen", ":0")
	relay.waitForHosts(t, apptest.HomeAddr, "[fd78::1]", "127.0.0.1")

	apptest.IP(t, "-n", home, "address", "del", apptest.HomeAddr+"/24", "dev", apptest.LANInterface)
	apptest.IP(t, "-n", home, "address", "add", "10.78.0.9/24", "dev", apptest.LANInterface)
	apptest.IP(t, "-n", home, "address", "del", "fd78::1/64", "dev", apptest.LANInterface)
	relay.waitForHosts(t, "10.78.0.9", "127.0.0.1")
	if got := statusIn(t, home, folder); !strings.Contains(got, "http://10.78.0.9:") || strings.Contains(got, apptest.HomeAddr) || strings.Contains(got, "172.17.") {
		t.Errorf("unexpected status: %s", got)
	}
	apptest.IP(t, "-n", home, "link", "set", apptest.LANInterface, "down")
	relay.waitForHosts(t, "127.0.0.1")
	apptest.IP(t, "-n", home, "link", "set", apptest.LANInterface, "up")
	relay.waitForHosts(t, "10.78.0.9", "127.0.0.1")
	relay.stop(t)

	relay = serveIn(t, home, folder, "--open", "--listen", ":0", "--interface", "docker0")
	relay.waitForHosts(t, "172.17.0.1", "127.0.0.1")
	relay.stop(t)
	relay = serveIn(t, home, folder, "--open", "--listen", ":0", "--advertise-address", otherAddr)
	relay.waitForHosts(t, otherAddr, "127.0.0.1")
	relay.stop(t)
}

// Two relays with the same name get distinct instance names and keep them across restarts
// until one is renamed.
func TestNameConflict(t *testing.T) {
	t.Parallel()
	home, guest := apptest.NewNamespaces(t)
	first, second := t.TempDir(), t.TempDir()
	start := func(namespace, folder, name string) *namespaceRelay {
		return serveIn(t, namespace, folder, "--open", "--listen", ":0", "--name", name)
	}
	one := start(home, first, "Küche")
	one.waitForRelays(t, "Küche")
	two := start(guest, second, "Küche")
	one.waitForRelays(t, "Küche", "Küche (2)")
	apptest.Eventually(t, "the status has the new name", func() bool { return strings.Contains(statusIn(t, guest, second), "Küche (2)") })
	if got := statusIn(t, home, first); strings.Contains(got, "(2)") {
		t.Errorf("unexpected status of the first relay: %s", got)
	}
	one.stop(t)
	one.waitForRelays(t, "Küche (2)")
	two.stop(t)
	one.waitForRelays(t)

	two = start(guest, second, "Küche")
	one.waitForRelays(t, "Küche (2)")
	one = start(home, first, "Küche")
	one.waitForRelays(t, "Küche", "Küche (2)")
	two.stop(t)
	two = start(guest, second, "Flur")
	one.waitForRelays(t, "Flur", "Küche")
	two.stop(t)
	one.stop(t)
	one.waitForRelays(t)
}

// Another implementation is discovered even with special characters in its name. Its
// missing key record is shown as unknown.
func TestFindOtherImplementation(t *testing.T) {
	t.Parallel()
	python := needtest.Python(t)
	home, guest := apptest.NewNamespaces(t)
	const name = `Oma's "Küche" \ 2`
	other := apptest.CommandIn(home, python, "../discovery/testdata/zeroconf_peer.py", "announce", apptest.HomeAddr, mdns.ServiceType+".local.", name, "120")
	end, err := other.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := other.Start(); err != nil {
		t.Fatal(err)
	}
	found := findRelays(t, guest, 1)
	if len(found) != 1 || found[0].Name != name || found[0].NeedsKey != nil || !slices.Equal(found[0].URLs, []string{"http://" + apptest.HomeAddr + ":2451"}) {
		t.Errorf("found %+v", found)
	}
	apptest.Eventually(t, "the table lists the relay", func() bool {
		out, err := apptest.CommandIn(guest, headlessBinary(t), "find", "--timeout", "2s").Output()
		t.Logf("find: %s, %v", out, err)
		return err == nil && strings.Contains(string(out), name) && strings.Contains(string(out), "unknown")
	})
	if err := end.Close(); err != nil {
		t.Error(err)
	}
	if err := other.Wait(); err != nil {
		t.Error(err)
	}
	if found := findRelays(t, guest, 0); len(found) > 0 {
		t.Errorf("found %+v after shutdown, want none", found)
	}
}

// namespaceRelay is a "hearth serve" process in a network namespace.
type namespaceRelay struct {
	namespace, folder string
	command           *exec.Cmd
}

// serveIn starts a relay in a network namespace and waits until it listens.
func serveIn(t *testing.T, namespace, folder string, args ...string) *namespaceRelay {
	t.Helper()
	s := &namespaceRelay{namespace, folder, apptest.CommandIn(namespace, append([]string{headlessBinary(t), "serve", "--data", folder}, args...)...)}
	stdout, err := s.command.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := s.command.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if s.command.ProcessState == nil {
			_ = s.command.Process.Kill() // it may have exited
			_ = s.command.Wait()
		}
	})
	if !bufio.NewScanner(stdout).Scan() {
		t.Fatal("serve exited without output")
	}
	return s
}

func (s *namespaceRelay) stop(t *testing.T) {
	t.Helper()
	if err := s.command.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := s.command.Wait(); err != nil {
		t.Error(err)
	}
}

// waitForHosts waits until the run file lists exactly these hosts.
func (s *namespaceRelay) waitForHosts(t *testing.T, hosts ...string) {
	t.Helper()
	for deadline := time.Now().Add(apptest.Timeout); ; time.Sleep(50 * time.Millisecond) {
		run, err := attach.ReadRunFile(s.folder)
		if err != nil || run == nil {
			t.Fatalf("no run file: %v", err)
		}
		_, port, _ := strings.Cut(strings.TrimPrefix(run.URL, "http://"), ":")
		want := make([]string, 0, len(hosts))
		for _, host := range hosts {
			want = append(want, "http://"+host+":"+port)
		}
		if slices.Equal(run.URLs, want) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("URLs = %v, want %v", run.URLs, want)
		}
	}
}

// waitForRelays waits until "hearth find" in the relay's namespace lists exactly names.
func (s *namespaceRelay) waitForRelays(t *testing.T, names ...string) {
	t.Helper()
	for deadline := time.Now().Add(apptest.Timeout); ; {
		var got []string
		for _, f := range findRelays(t, s.namespace, len(names)) {
			got = append(got, f.Name)
		}
		if cmp.Equal(got, names) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("found %q, want %q", got, names)
		}
	}
}

// statusIn returns the output of "hearth status" in a network namespace.
func statusIn(t *testing.T, namespace, folder string) string {
	t.Helper()
	out, err := apptest.CommandIn(namespace, headlessBinary(t), "status", "--data", folder).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return string(out)
}
