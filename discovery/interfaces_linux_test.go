package discovery

import (
	"fmt"
	"os"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"hearth/internal/connect/netkit"
	"hearth/internal/testutil/waittest"
)

func TestDefaultRouteAddressFirst(t *testing.T) {
	l := newLAN(t)
	l.connect(t, l.home, "second")
	ip(t, "-n", l.home, "address", "add", "10.78.0.1/24", "dev", "second")
	ip(t, "-n", l.home, "link", "set", "second", "up")
	ip(t, "-n", l.home, "route", "add", "default", "via", "10.78.0.254")
	ns, err := os.Open("/run/netns/" + l.home)
	if err != nil {
		t.Fatal(err)
	}
	defer ns.Close()
	runtime.LockOSThread() // never unlocked, so the thread ends with the test
	if err := unix.Setns(int(ns.Fd()), unix.CLONE_NEWNET); err != nil {
		t.Fatal(err)
	}
	const want = "[10.78.0.1 10.77.0.1 fd77::1]"
	// An interface needs a moment to report its carrier.
	var got string
	defer func() { t.Log("last addresses:", got) }()
	waittest.Eventually(t, 10*time.Millisecond, "the addresses "+want, func() bool {
		got = fmt.Sprint(Addresses(Options{}))
		return got == want
	})

	// A poll that skips an unchanged network still notices a new route or address.
	var network netkit.Changes
	defer network.Close()
	for _, change := range [][]string{{"route", "delete", "default", "dev", "second"}, {"address", "add", "10.79.0.1/24", "dev", "second"}} {
		waittest.Eventually(t, 10*time.Millisecond, "an unchanged network", func() bool { return !network.Pending() })
		ip(t, append([]string{"-n", l.home}, change...)...)
		if !network.Pending() {
			t.Errorf("ip %v was not noticed", change)
		}
	}
}
