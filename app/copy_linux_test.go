package main

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/relay/admin/problem"
)

// A relay and a copy of its data folder run on two computers.
func TestCopyOfRelay(t *testing.T) {
	t.Parallel()
	const warning = "another computer runs a copy of this relay"
	lan := apptest.NewSwitch(t)
	newComputer := func(addr string) apptest.Computer {
		return apptest.NewComputer(t, headlessBinary(t), lan.NewHost(addr))
	}
	home := newComputer(apptest.HomeAddr)
	laptop := newComputer("10.78.0.2")
	attic := newComputer("10.78.0.3")
	relay, _ := startShared(home)
	_, linkPrints := laptop.Start("link", pairingCode(t, home))
	linkPrints("msg=connected")

	stopGracefully(t, relay)
	copyFiles(t, home.Folder+"/.", attic.Folder)
	relay, homePrints := startShared(home)
	other, atticPrints := startShared(attic)
	homePrints(warning)
	atticPrints(warning)
	home.Run(0, "copy of this relay at 10.78.0.3:2451", "status")
	attic.Run(0, "copy of this relay at 10.78.0.1:2451", "status")

	var urls []string
	for _, r := range findRelays(t, laptop.Namespace, 2) {
		urls = append(urls, strings.Join(r.URLs[1:], " "))
	}
	slices.Sort(urls)
	if want := []string{"https://10.78.0.1:2451", "https://10.78.0.3:2451"}; !slices.Equal(urls, want) {
		t.Errorf("found %q, want %q", urls, want)
	}

	// A code works whichever computer made it. At the other's address, the refusal says why.
	for _, maker := range []apptest.Computer{home, attic} {
		guest := apptest.NewComputer(t, headlessBinary(t), laptop.Namespace)
		_, guestPrints := guest.Start("link", pairingCode(t, maker), "--listen", "127.0.0.1:0")
		guestPrints("msg=connected")
	}
	guest := apptest.NewComputer(t, headlessBinary(t), laptop.Namespace)
	guest.Run(1, "may have reached a copy", "link", pairingCode(t, home), "--listen", "127.0.0.1:0", "--relay", "10.78.0.3")

	// The link waits for its relay to restart.
	stopGracefully(t, relay)
	linkPrints("a copy of the relay may be running at 10.78.0.3:2451")
	awaitStatus(t, attic, string(problem.DuplicateID), false)
	laptop.Run(0, `"unreachable"`, "status", "--json")
	relay, _ = startShared(home)
	awaitStatus(t, laptop, `"connected"`, true)
	laptop.Run(0, "10.78.0.1:2451", "status")
	awaitStatus(t, attic, string(problem.DuplicateID), true)

	// The link follows a move that the owner completes as advised.
	stopGracefully(t, relay)
	stopGracefully(t, other)
	startShared(attic)
	linkPrints("from=10.78.0.1:2451 to=10.78.0.3:2451")
}

// A relay hears its own announcements through a second interface, also after an address
// change and a crash.
func TestRelayIsNoCopyOfItself(t *testing.T) {
	t.Parallel()
	lan := apptest.NewSwitch(t)
	home := apptest.NewComputer(t, headlessBinary(t), lan.NewHost(apptest.HomeAddr))
	lan.Connect(home.Namespace, "lan1", "10.78.0.4")
	laptop := apptest.NewComputer(t, headlessBinary(t), lan.NewHost("10.78.0.2"))
	wantAlone := func(addr string) {
		t.Helper()
		apptest.Eventually(t, "the relay is found at "+addr, func() bool {
			found := findRelays(t, laptop.Namespace, 1)
			return len(found) == 1 && slices.Contains(found[0].URLs, "https://"+addr+":2451")
		})
		if out := home.Run(0, "", "status", "--json"); strings.Contains(string(out), string(problem.DuplicateID)) {
			t.Fatalf("false alarm: %s", out)
		}
	}
	relay, _ := startShared(home)
	wantAlone("10.78.0.4")

	apptest.IP(t, "-n", home.Namespace, "-4", "address", "flush", "dev", "lan1")
	apptest.IP(t, "-n", home.Namespace, "address", "add", "10.78.0.5/24", "dev", "lan1")
	wantAlone("10.78.0.5")

	_ = relay.Process.Signal(os.Kill) // a relay that still runs makes the next start fail
	_ = relay.Wait()
	startShared(home)
	wantAlone("10.78.0.5")
}

// startShared starts a shared relay and waits until it listens.
func startShared(c apptest.Computer) (relay *exec.Cmd, prints func(string)) {
	relay, prints = c.Start("serve", "--share")
	prints("listening on")
	return relay, prints
}

func stopGracefully(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	_ = cmd.Process.Signal(syscall.SIGTERM) // Wait reports an earlier exit
	if err := cmd.Wait(); err != nil {
		t.Fatal(err)
	}
}

func pairingCode(t *testing.T, c apptest.Computer) string {
	t.Helper()
	return startPairing(t, c).Code
}

// awaitStatus waits until the JSON status contains text, or until it does not.
func awaitStatus(t *testing.T, c apptest.Computer, text string, want bool) {
	t.Helper()
	apptest.Eventually(t, "the status changes: "+text, func() bool {
		return strings.Contains(string(c.Run(0, "", "status", "--json")), text) == want
	})
}
