package discovery

import (
	"cmp"
	"slices"
	"syscall"
	"testing"
	"time"
)

// A host that resumes on another network probes again and yields to the existing owner of
// its name.
func TestResumeOnOtherNetwork(t *testing.T) {
	t.Parallel()
	l, elsewhere := newLAN(t), newLAN(t)
	other := hearth
	other.ID = "fedcba9876543210"
	startAnnouncer(t, elsewhere.attic, other, Options{}).waitFor(t, "existing owner announced", announced(hearth.Name, "10.77.0.2", "fd77::2"))
	home := startAnnouncer(t, l.home, hearth, Options{})
	home.waitFor(t, "announced", announced(hearth.Name, "10.77.0.1", "fd77::1"))

	if err := home.cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	ip(t, "-n", elsewhere.hub, "link", "del", elsewhere.homePort)
	ip(t, "-n", l.hub, "link", "set", l.homePort, "netns", elsewhere.hub)
	ip(t, "-n", elsewhere.hub, "link", "set", l.homePort, "master", "switch", "up")
	time.Sleep(pollInterval + suspendGap + time.Second)
	if err := home.cmd.Process.Signal(syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	home.waitFor(t, "renamed on the new network", announced(hearth.Name+" (2)", "10.77.0.1", "fd77::1"))
	zeroconf(t, elsewhere.guest, "10.77.0.3", "watch", testTypeFQDN).waitFor(t, "both",
		resolvedAs(other, hearth.Name, "10.77.0.2", "fd77::2"), resolvedAs(hearth, hearth.Name+" (2)", "10.77.0.1", "fd77::1"))
}

// Two services that start with the same name are both visible, and each goodbye removes
// only its own service.
func TestNameConflict(t *testing.T) {
	t.Parallel()
	l := newLAN(t)
	resolvers := peers{zeroconf(t, l.guest, "10.77.0.3,fd77::3", "watch", testTypeFQDN), avahi(t, l.guest)}
	other := hearth
	other.ID = "fedcba9876543210"
	first, second := startAnnouncer(t, l.home, hearth, Options{}), startAnnouncer(t, l.attic, other, Options{})
	name := func(m *process) (instance string) {
		eventually(t, m.changes, "announced", func() bool {
			known := m.view()
			if len(known) == 1 {
				instance = known[0].Instance
			}
			return instance != ""
		})
		return instance
	}
	// If a host answers the probes too late, both announce the name until the greater ID yields.
	eventually(t, second.changes, "distinct names", func() bool { return name(first) != name(second) })
	ours := resolvedAs(hearth, name(first), "10.77.0.1", "fd77::1")
	theirs := resolvedAs(other, name(second), "10.77.0.2", "fd77::2")
	both := []serviceView{ours, theirs}
	slices.SortFunc(both, func(a, b serviceView) int { return cmp.Compare(a.Instance, b.Instance) })
	if both[0].Instance != hearth.Name || both[1].Instance != hearth.Name+" (2)" {
		t.Errorf("announced as %q and %q", both[0].Instance, both[1].Instance)
	}
	resolvers.waitFor(t, "both", both...)
	first.stop()
	resolvers.waitFor(t, "one", theirs)
	second.stop()
	resolvers.waitFor(t, "none")
}

// When two networks merge, one of two services with the same name is renamed.
func TestNetworkMerge(t *testing.T) {
	t.Parallel()
	one, two := newLAN(t), newLAN(t)
	other := hearth
	other.ID = "fedcba9876543210"
	first, second := startAnnouncer(t, one.home, hearth, Options{}), startAnnouncer(t, two.attic, other, Options{})
	first.waitFor(t, "first announced", announced(hearth.Name, "10.77.0.1", "fd77::1"))
	second.waitFor(t, "second announced", announced(hearth.Name, "10.77.0.2", "fd77::2"))
	ip(t, "link", "add", "cable", "netns", one.hub, "type", "veth", "peer", "name", "cable", "netns", two.hub)
	for _, hub := range []string{one.hub, two.hub} {
		ip(t, "-n", hub, "link", "set", "cable", "master", "switch", "up")
	}
	resolvers := zeroconf(t, one.guest, "10.77.0.3,fd77::3", "watch", testTypeFQDN)
	resolvers.waitFor(t, "both", resolvedAs(hearth, hearth.Name, "10.77.0.1", "fd77::1"), resolvedAs(other, hearth.Name+" (2)", "10.77.0.2", "fd77::2"))
	second.stop()
	resolvers.waitFor(t, "one", resolvedAs(hearth, hearth.Name, "10.77.0.1", "fd77::1"))
}
