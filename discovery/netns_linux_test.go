package discovery

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/base/wake"
	"hearth/internal/testutil/needtest"
)

// nic is the interface name on each host. It does not match any virtual prefix.
const nic = "hearth0"

// A lan is three network namespaces connected by veth pairs to a bridge in a fourth, the
// hub. Addresses end in 1 for home, 2 for attic and 3 for guest.
type lan struct {
	hub                string
	home, attic, guest string
	homePort           string // bridge port of home
}

var lans atomic.Int64

func newLAN(t *testing.T) lan {
	t.Helper()
	needtest.Root(t)
	needtest.Program(t, "ip")
	n := lans.Add(1)
	name := func(what string) string { return fmt.Sprintf("hearth-%s-%d-%d", what, os.Getpid(), n) }
	l := lan{hub: name("hub"), home: name("home"), attic: name("attic"), guest: name("guest")}
	newNamespace(t, l.hub)
	ip(t, "-n", l.hub, "link", "add", "switch", "type", "bridge", "mcast_snooping", "0")
	ip(t, "-n", l.hub, "link", "set", "switch", "up")
	for i, ns := range []string{l.home, l.attic, l.guest} {
		newNamespace(t, ns)
		if bridgePort := l.connect(t, ns, nic); ns == l.home {
			l.homePort = bridgePort
		}
		ip(t, "-n", ns, "address", "add", fmt.Sprintf("10.77.0.%d/24", i+1), "dev", nic)
		ip(t, "-n", ns, "address", "add", fmt.Sprintf("fd77::%d/64", i+1), "dev", nic, "nodad")
		ip(t, "-n", ns, "link", "set", nic, "up")
	}
	return l
}

// newNamespace creates a network namespace with only a loopback interface.
func newNamespace(t *testing.T, name string) {
	t.Helper()
	if out, err := exec.Command("ip", "netns", "add", name).CombinedOutput(); strings.Contains(string(out), "not permitted") {
		needtest.Missing(t, "not permitted to create network namespaces (typical in containers)")
	} else if err != nil {
		t.Fatalf("ip netns add: %v: %s", err, out)
	}
	t.Cleanup(func() { ip(t, "netns", "del", name) })
	ip(t, "-n", name, "link", "set", "lo", "up")
}

var bridgePorts atomic.Int64 // makes bridge port names unique

// connect adds an interface to a namespace, attaches it to the bridge and returns the
// bridge port.
func (l lan) connect(t *testing.T, ns, name string) (bridgePort string) {
	t.Helper()
	bridgePort = fmt.Sprintf("socket%d", bridgePorts.Add(1))
	ip(t, "link", "add", bridgePort, "netns", l.hub, "type", "veth", "peer", "name", name, "netns", ns)
	ip(t, "-n", l.hub, "link", "set", bridgePort, "master", "switch", "up")
	return bridgePort
}

func ip(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command("ip", args...).CombinedOutput(); err != nil {
		t.Errorf("ip %s: %v: %s", strings.Join(args, " "), err, out)
	}
}

// A process runs in a namespace and prints its view of the network as JSON lines.
type process struct {
	cmd     *exec.Cmd
	in      io.WriteCloser
	changes chan struct{}
	stop    func()
	killed  atomic.Bool

	mu    sync.Mutex
	known []serviceView
}

// start runs a command until stop is called or the test ends. The command must exit
// cleanly when its stdin is closed.
func start(t *testing.T, ns string, env []string, command ...string) *process {
	t.Helper()
	p := &process{changes: make(chan struct{}, 1)}
	p.cmd = exec.Command("ip", append([]string{"netns", "exec", ns}, command...)...)
	p.cmd.Env = append(append(os.Environ(), "GORACE=atexit_sleep_ms=0"), env...) // the default adds a second to each exit
	p.cmd.Stderr = t.Output()
	p.cmd.WaitDelay = testTimeout // in case a child outlives the process
	var err error
	if p.in, err = p.cmd.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	out, err := p.cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	read := make(chan struct{})
	go func() {
		defer close(read)
		for lines := bufio.NewScanner(out); lines.Scan(); {
			var known []serviceView
			if err := json.Unmarshal(lines.Bytes(), &known); err != nil {
				t.Errorf("%s: %v", lines.Text(), err)
			}
			p.mu.Lock()
			p.known = known
			p.mu.Unlock()
			wake.Signal(p.changes)
		}
	}()
	p.stop = sync.OnceFunc(func() {
		p.in.Close()
		kill := time.AfterFunc(testTimeout, func() { p.cmd.Process.Kill() })
		defer kill.Stop()
		<-read
		if err := p.cmd.Wait(); err != nil && !p.killed.Load() {
			t.Errorf("%s: %v", strings.Join(command, " "), err)
		}
	})
	t.Cleanup(p.stop)
	return p
}

// kill simulates a crash: no goodbye is sent.
func (p *process) kill() {
	p.killed.Store(true)
	_ = p.cmd.Process.Kill() // it may already have exited
	p.stop()
}

func (p *process) view() []serviceView {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.known
}

// update sends a service definition to an announcer.
func (p *process) update(t *testing.T, s Service) {
	t.Helper()
	if err := json.NewEncoder(p.in).Encode(s); err != nil {
		t.Fatal(err)
	}
}

// waitFor waits until the process reports exactly want.
func (p *process) waitFor(t *testing.T, what string, want ...serviceView) {
	t.Helper()
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%s: last seen %+v", what, p.view())
		}
	})
	since := time.Now()
	eventually(t, p.changes, what, func() bool { return cmp.Equal(want, p.view()) || len(want)+len(p.view()) == 0 })
	t.Logf("%s after %v", what, time.Since(since).Round(time.Millisecond))
}

// startRole runs the test binary in ns with the given role; see runRole.
func startRole(t *testing.T, ns, what string, o Options) *process {
	t.Helper()
	options, err := json.Marshal(o)
	if err != nil {
		t.Fatal(err)
	}
	return start(t, ns, []string{roleEnv + "=" + what, optionsEnv + "=" + string(options)}, os.Args[0])
}

func startAnnouncer(t *testing.T, ns string, s Service, o Options) *process {
	t.Helper()
	p := startRole(t, ns, "announce", o)
	p.update(t, s)
	return p
}

func startBrowser(t *testing.T, ns string) *process {
	t.Helper()
	return startRole(t, ns, "browse", Options{})
}
