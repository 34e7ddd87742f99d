package apptest

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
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
	home = newNamespace(t, "home")
	guest = newNamespace(t, "guest")
	IP(t, "link", "add", LANInterface, "netns", home, "type", "veth", "peer", "name", LANInterface, "netns", guest)
	IP(t, "-n", home, "address", "add", HomeAddr+"/24", "dev", LANInterface)
	IP(t, "-n", guest, "address", "add", "10.78.0.2/24", "dev", LANInterface)
	IP(t, "-n", home, "link", "set", LANInterface, "up")
	IP(t, "-n", guest, "link", "set", LANInterface, "up")
	AwaitLink(t, home, LANInterface)
	AwaitLink(t, guest, LANInterface)
	return home, guest
}

// Switch is a network namespace with a bridge that joins other namespaces.
type Switch struct {
	t         *testing.T
	Namespace string
}

// NewSwitch creates a switch with nothing connected.
func NewSwitch(t *testing.T) Switch {
	t.Helper()
	s := Switch{t, newNamespace(t, "switch")}
	IP(t, "-n", s.Namespace, "link", "add", "name", "switch", "type", "bridge", "mcast_snooping", "0")
	IP(t, "-n", s.Namespace, "link", "set", "switch", "up")
	return s
}

// NewHost creates a namespace whose [LANInterface] is connected with the address addr.
func (s Switch) NewHost(addr string) string {
	s.t.Helper()
	namespace := newNamespace(s.t, "host")
	s.Connect(namespace, LANInterface, addr)
	return namespace
}

// Connect adds an interface with the IPv4 address addr to a namespace. The switch's port is
// named after addr.
func (s Switch) Connect(namespace, name, addr string) {
	s.t.Helper()
	IP(s.t, "link", "add", "name", name, "netns", namespace, "type", "veth", "peer", "name", addr, "netns", s.Namespace)
	IP(s.t, "-n", s.Namespace, "link", "set", addr, "master", "switch", "up")
	IP(s.t, "-n", namespace, "address", "add", addr+"/24", "dev", name)
	IP(s.t, "-n", namespace, "link", "set", name, "up")
	AwaitLink(s.t, namespace, name)
	AwaitLink(s.t, s.Namespace, addr)
}

// newNamespace creates a network namespace, or skips the test if that is not possible.
func newNamespace(t *testing.T, role string) string {
	t.Helper()
	needtest.Root(t)
	needtest.Program(t, "ip")

	namespace := fmt.Sprintf("app-%s-%d-%d", role, os.Getpid(), namespaceCount.Add(1))
	if out, err := exec.Command("ip", "netns", "add", namespace).CombinedOutput(); err != nil {
		if strings.Contains(string(out), "not permitted") {
			needtest.Missing(t, "creating network namespaces is not permitted, as in most containers")
		}
		t.Fatalf("%v: %s", err, out)
	}
	t.Cleanup(func() { IP(t, "netns", "del", namespace) })
	IP(t, "-n", namespace, "link", "set", "lo", "up")
	return namespace
}

// AwaitLink waits until an interface is up, which the kernel can take a second to report.
func AwaitLink(t *testing.T, namespace, name string) {
	t.Helper()
	for deadline := time.Now().Add(Timeout); !strings.Contains(IP(t, "-n", namespace, "link", "show", name), "state UP"); {
		if time.Now().After(deadline) {
			t.Fatal("timed out waiting for the link")
		}
		time.Sleep(10 * time.Millisecond)
	}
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
