package apptest

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

const (
	// LANInterface is the name of the interface in each namespace.
	LANInterface = "lan0"

	// HomeAddr is the relay's address on the test network.
	HomeAddr = "10.78.0.1"
)

var namespaceCount atomic.Int64

// NewNamespaces creates two network namespaces joined by a veth pair and returns their
// names.
func NewNamespaces(t *testing.T) (home, guest string) {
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
		t.Cleanup(func() { IP(t, "netns", "del", namespace) })
		IP(t, "-n", namespace, "link", "set", "lo", "up")
	}
	IP(t, "link", "add", LANInterface, "netns", home, "type", "veth", "peer", "name", LANInterface, "netns", guest)
	IP(t, "-n", home, "address", "add", HomeAddr+"/24", "dev", LANInterface)
	IP(t, "-n", guest, "address", "add", "10.78.0.2/24", "dev", LANInterface)
	IP(t, "-n", home, "link", "set", LANInterface, "up")
	IP(t, "-n", guest, "link", "set", LANInterface, "up")
	for _, namespace := range []string{home, guest} {
		// The kernel can take up to a second to report the link state.
		for deadline := time.Now().Add(Timeout); !strings.Contains(IP(t, "-n", namespace, "link", "show", LANInterface), "state UP"); {
			if time.Now().After(deadline) {
				t.Fatal("timed out waiting for the link")
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
	return home, guest
}

// IP runs the ip program and returns its output.
func IP(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.Command("ip", args...).CombinedOutput()
	if err != nil {
		t.Fatalf("ip %s: %v: %s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// CommandIn returns a command that runs in a network namespace.
func CommandIn(namespace string, args ...string) *exec.Cmd {
	return exec.Command("ip", append([]string{"netns", "exec", namespace}, args...)...)
}
