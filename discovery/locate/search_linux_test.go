package locate

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"hearth/discovery"
	"hearth/internal/connect/certs"
	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/waittest"
)

// namespaceEnv tells the test binary that it runs in a network namespace of its own.
const namespaceEnv = "HEARTH_TEST_NAMESPACE"

// Each browser finds a relay on the second of two interfaces while the first has the
// multicast route. A browser that finds nothing does not hide the other's result.
func TestSearchOnTwoInterfaces(t *testing.T) {
	if os.Getenv(namespaceEnv) == "" {
		rerunInNamespace(t)
		return
	}
	for _, command := range []string{
		"link set lo up",
		"link add name lan0 type veth peer name port0", "address add 10.78.0.1/24 dev lan0", "link set lan0 up", "link set port0 up",
		"link add name lan1 type veth peer name port1", "address add 10.79.0.1/24 dev lan1", "link set lan1 up", "link set port1 up",
		"route add 224.0.0.0/4 dev lan0",
	} {
		if out, err := exec.Command("ip", strings.Fields(command)...).CombinedOutput(); err != nil {
			t.Fatalf("ip %s: %v: %s", command, err, out)
		}
	}
	id, port := serveIdentity(t)
	announcer := discovery.Announce(discovery.Service{Type: ServiceType, Name: "Shelf", ID: id, Port: port}, discovery.Options{Interfaces: []string{"lan1"}})
	defer announcer.Close()

	want := fmt.Sprint("10.79.0.1:", port)
	for name, browse := range map[string]browser{"discovery": browseDiscovery, "zeroconf": browseZeroconf} {
		waittest.Eventually(t, time.Millisecond, name+" finds the relay", func() bool {
			got, _ := search(t.Context(), id, func(context.Context, func(announcement)) {}, browse)
			return got == want
		})
	}
}

func rerunInNamespace(t *testing.T) {
	needtest.Root(t)
	needtest.Program(t, "ip")
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), namespaceEnv+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	out, err := cmd.CombinedOutput()
	if errors.Is(err, syscall.EPERM) {
		needtest.Missing(t, "creating network namespaces is not permitted, as in most containers")
	}
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// serveIdentity proves a new relay identity on all addresses.
func serveIdentity(t *testing.T) (id string, port int) {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := certs.Identity(private)
	if err != nil {
		t.Fatal(err)
	}
	listener, err := tls.Listen("tcp", ":0", &tls.Config{Certificates: []tls.Certificate{*cert}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go http.Serve(listener, http.NotFoundHandler())
	return fmt.Sprintf("%x", sha256.Sum256(public)), listener.Addr().(*net.TCPAddr).Port
}
