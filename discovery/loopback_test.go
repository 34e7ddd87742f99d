package discovery

import (
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"
	"golang.org/x/net/ipv4"

	"hearth/internal/testutil/needtest"
)

// ownType returns a service type for one test, because parallel tests and concurrent test
// runs share the loopback interface.
func ownType(t *testing.T) string {
	return fmt.Sprintf("_h%x%08x._tcp", os.Getpid(), crc32.ChecksumIEEE([]byte(t.Name())))
}

// ownID includes the PID for the same reason.
func ownID(prefix string) string { return fmt.Sprintf("%s%04x", prefix, os.Getpid()&0xffff) }

// testTimeout is generous so that tests pass on a loaded machine.
const testTimeout = 40 * time.Second

// loopback returns options that select only the loopback interface.
func loopback(t *testing.T) Options {
	t.Helper()
	o := Options{Logger: slog.New(slog.DiscardHandler)}
	interfaces, err := net.Interfaces()
	if err != nil {
		t.Fatal(err)
	}
	for _, i := range interfaces {
		if i.Flags&net.FlagLoopback != 0 {
			o.Interfaces = []string{i.Name}
		}
	}
	ifaces, _, err := o.listInterfaces()
	if err != nil {
		needtest.Missing(t, "loopback interface is down: %v", err)
	}
	c, err := open(ifaces[0], make(chan packet))
	if err != nil {
		needtest.Missing(t, "loopback interface does not support multicast: %v", err)
	}
	c.close()
	return o
}

// eventually waits until cond is true, checking it after each signal on changes.
func eventually(t *testing.T, changes <-chan struct{}, what string, cond func() bool) {
	t.Helper()
	timeout := time.After(testTimeout)
	for !cond() {
		select {
		case <-changes:
		case <-timeout:
			t.Fatalf("timed out after %v waiting for: %s", testTimeout, what)
		}
	}
}

func announce(t *testing.T, s Service, o Options) *Announcer {
	t.Helper()
	a := Announce(s, o)
	t.Cleanup(func() { a.Close() })
	return a
}

func browse(t *testing.T, o Options) *Browser {
	t.Helper()
	b, err := Browse(t.Context(), ownType(t), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.Close)
	return b
}

func instances(b *Browser) []string {
	var names []string
	for _, f := range b.Found() {
		names = append(names, f.Instance)
	}
	return names
}

func announcedAs(a *Announcer, label string) func() bool {
	return func() bool {
		s := a.Status()
		return len(s.Announced) == 1 && s.Announced[0].Instance == label
	}
}

// An announced service is found with all its data, follows updates and disappears after
// Close.
func TestAnnounceUpdateClose(t *testing.T) {
	t.Parallel()
	o := loopback(t)
	s := Service{Type: ownType(t), Name: `Käthe's "Küche". 1`, ID: ownID("1111"), Port: 2451, TXT: []string{"v=1", `path=C:\x`, "empty"}}
	a := announce(t, s, o)
	eventually(t, a.Changes(), "announced", announcedAs(a, s.Name))

	var found []Found
	var err error
	// The responder's rate limit takes up one second of the first search.
	for deadline := time.Now().Add(testTimeout); len(found) == 0 && err == nil && time.Now().Before(deadline); {
		found, err = Find(t.Context(), ownType(t), 2*time.Second, o)
	}
	if err != nil || len(found) != 1 {
		t.Fatalf("Find: %v, %v; want one", found, err)
	}
	got := found[0]
	if age := time.Since(got.SeenAt); age < 0 || age > time.Minute {
		t.Errorf("SeenAt is %v ago, want within a minute", age)
	}
	got.SeenAt = time.Time{}
	want := Found{
		Instance: s.Name, Host: "hearth-" + ownID("1111") + ".local", Port: 2451, Addresses: a.Status().Announced[0].Addresses,
		TXT: map[string]string{"id": s.ID, "v": "1", "path": `C:\x`, "empty": ""},
	}
	if d := cmp.Diff(want, got, cmp.Comparer(func(x, y netip.Addr) bool { return x == y })); d != "" {
		t.Error(d)
	}

	b := browse(t, o)
	eventually(t, b.Changes(), "browsed", func() bool { return cmp.Equal(instances(b), []string{s.Name}) })
	s.Name = "Flur"
	a.Update(s)
	eventually(t, b.Changes(), "renamed", func() bool { return cmp.Equal(instances(b), []string{"Flur"}) })
	s.Port = 2452
	a.Update(s)
	eventually(t, b.Changes(), "new port", func() bool { return len(b.Found()) == 1 && b.Found()[0].Port == 2452 })
	if err := a.Close(); err != nil {
		t.Fatal(err)
	}
	eventually(t, b.Changes(), "gone", func() bool { return len(b.Found()) == 0 })
	if q := a.Status(); q.Quiet == "" || len(q.Announced) > 0 {
		t.Errorf("after Close: %+v", q)
	}
	a.Update(s) // must not hang
	if err := a.Close(); err != nil {
		t.Error(err)
	}
}

// The later of two services with the same name is renamed, and both are found.
func TestNameInUse(t *testing.T) {
	t.Parallel()
	o := loopback(t)
	first := announce(t, Service{Type: ownType(t), Name: "Home", ID: ownID("bbbb"), Port: 1001}, o)
	eventually(t, first.Changes(), "announced", announcedAs(first, "Home"))
	// A lower ID does not win against an established name.
	second := announce(t, Service{Type: ownType(t), Name: "Home", ID: ownID("aaaa"), Port: 1002}, o)
	eventually(t, second.Changes(), "renamed", announcedAs(second, "Home (2)"))
	b := browse(t, o)
	eventually(t, b.Changes(), "both found", func() bool { return cmp.Equal(instances(b), []string{"Home", "Home (2)"}) })
	if !announcedAs(first, "Home")() {
		t.Errorf("first service lost its name: %+v", first.Status())
	}
}

// Service.Instance preserves a numbered name across restarts, until Name changes.
func TestInstanceNamePersists(t *testing.T) {
	t.Parallel()
	o := loopback(t)
	s := Service{Type: ownType(t), Name: "Kept", ID: ownID("7777"), Port: 1001, Instance: "Kept (2)"}
	a := announce(t, s, o)
	eventually(t, a.Changes(), "previous instance name", announcedAs(a, "Kept (2)"))
	if got := a.Status().Announced[0].Name; got != s.Name {
		t.Errorf("Name = %q, want Kept", got)
	}
	other := announce(t, Service{Type: ownType(t), Name: "Kept", ID: ownID("6666"), Port: 1002}, o)
	eventually(t, other.Changes(), "unnumbered name", announcedAs(other, "Kept"))
	s.Name = "New"
	a.Update(s)
	eventually(t, a.Changes(), "new name", announcedAs(a, "New"))
}

// Simultaneous probes for one name are resolved by ID.
func TestSimultaneousProbes(t *testing.T) {
	t.Parallel()
	o := loopback(t)
	first := announce(t, Service{Type: ownType(t), Name: "Twin", ID: ownID("cccc"), Port: 1001}, o)
	second := announce(t, Service{Type: ownType(t), Name: "Twin", ID: ownID("dddd"), Port: 1002}, o)
	eventually(t, second.Changes(), "higher ID renamed", announcedAs(second, "Twin (2)"))
	eventually(t, first.Changes(), "lower ID announced", announcedAs(first, "Twin"))
	b := browse(t, o)
	eventually(t, b.Changes(), "both found", func() bool { return cmp.Equal(instances(b), []string{"Twin", "Twin (2)"}) })
}

// Records with the service's own ID, as from a second interface, are not a conflict.
func TestNoConflictWithOwnID(t *testing.T) {
	t.Parallel()
	o := loopback(t)
	s := Service{Type: ownType(t), Name: "Echo", ID: ownID("eeee"), Port: 1001}
	first := announce(t, s, o)
	eventually(t, first.Changes(), "announced", announcedAs(first, "Echo"))
	again := announce(t, s, o)
	eventually(t, again.Changes(), "announced under the same name", announcedAs(again, "Echo"))
}

// A legacy resolver gets a unicast reply.
func TestLegacyResolver(t *testing.T) {
	t.Parallel()
	o := loopback(t)
	a := announce(t, Service{Type: ownType(t), Name: "Simple", ID: ownID("9999"), Port: 1001}, o)
	eventually(t, a.Changes(), "announced", announcedAs(a, "Simple"))

	lo, err := net.InterfaceByName(o.Interfaces[0])
	if err != nil {
		t.Fatal(err)
	}
	udp, err := net.ListenUDP("udp4", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer udp.Close()
	if err := ipv4.NewPacketConn(udp).SetMulticastInterface(lo); err != nil {
		t.Fatal(err)
	}
	question, err := newQuery("hearth-"+ownID("9999")+".local.", dns.TypeA).Pack()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := udp.WriteTo(question, group4); err != nil {
		t.Fatal(err)
	}
	if err := udp.SetReadDeadline(time.Now().Add(testTimeout)); err != nil {
		t.Fatal(err)
	}
	b := make([]byte, maxPacketSize)
	n, err := udp.Read(b)
	if err != nil {
		t.Fatal(err)
	}
	answer := new(dns.Msg)
	if err := answer.Unpack(b[:n]); err != nil {
		t.Fatal(err)
	}
	if got, ok := answer.Answer[0].(*dns.A); !ok || got.A.String() != "127.0.0.1" {
		t.Errorf("got %v, want A 127.0.0.1", answer)
	}
}

// Status explains why nothing is announced, and a valid Update recovers.
func TestStatusExplainsFailure(t *testing.T) {
	t.Parallel()
	o := loopback(t)
	good := Service{Type: ownType(t), Name: "Quiet", ID: ownID("ffff"), Port: 1001}
	bad := good
	bad.Port = 0
	a := announce(t, bad, o)
	eventually(t, a.Changes(), "why", func() bool { return a.Status().Quiet == "Invalid port 0." })
	a.Update(good)
	eventually(t, a.Changes(), "announced", announcedAs(a, "Quiet"))
	a.Update(bad)
	eventually(t, a.Changes(), "why", func() bool { return a.Status().Quiet == "Invalid port 0." })

	noNetwork := Options{Interfaces: []string{"hearth-none"}}
	n := announce(t, good, noNetwork)
	eventually(t, n.Changes(), "why", func() bool {
		return n.Status().Quiet == "No network: none of the selected interfaces (hearth-none) is up with an address."
	})
}

// Without a network, Find returns an error rather than an empty result.
func TestFindWithoutNetwork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, err := Find(t.Context(), ownType(t), time.Second, Options{Interfaces: []string{"hearth-none"}})
		if !errors.Is(err, ErrNoNetwork) {
			t.Errorf("got %v, want ErrNoNetwork", err)
		}
	})
	if _, err := Browse(t.Context(), "efema", Options{}); err == nil {
		t.Error("Browse with an invalid type succeeded, want error")
	}
}
