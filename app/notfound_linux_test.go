package main

import (
	"encoding/json"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/commands/statuscmd"
	"hearth/internal/connect/netkit"
	"hearth/internal/testutil/waittest"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

// A VPN with a kill switch starts after the relay. The notice ends when the VPN allows the LAN.
func TestBlockedAnnouncement(t *testing.T) {
	t.Parallel()
	home, laptop := newHomeAndLaptop(t)
	_, logs := startShared(home)
	findRelays(t, laptop.Namespace, 1)

	blockMDNS(t, home, "out")
	addVPN(t, home)
	_, prints := home.Start("pair")
	prints("“Multicast on lan0” failed")

	status := awaitProblem(t, home, problem.NotAnnounced, true)
	if len(status.Warnings) > 0 {
		t.Errorf("an administrator with 0.5 would show the warnings %v", status.Warnings)
	}
	home.Run(0, "operation not permitted", "status", "--check")
	_, prints = home.Start("pair")
	prints("enter the address " + apptest.HomeAddr + ":2451")
	logs("code=not_announced")

	ipOn(t, home, "xfrm policy flush")
	awaitProblem(t, home, problem.NotAnnounced, false)
	laptop.Run(0, apptest.HomeAddr, "find")
}

// A firewall closes the port of a relay that stays announced.
func TestLinkNamesFirewall(t *testing.T) {
	t.Parallel()
	home, laptop := newHomeAndLaptop(t)
	startShared(home)
	_, linkPrints := laptop.Start("link", pairingCode(t, home))
	linkPrints("msg=connected")

	ipOn(t, home, "xfrm policy add src 0.0.0.0/0 dst 0.0.0.0/0 proto tcp dport 2451 dir in action block")
	ipOn(t, home, "xfrm policy add src ::/0 dst ::/0 proto tcp dport 2451 dir in action block")
	linkPrints("allow Hearth in the firewall")
	if linkState(t, laptop).Offline {
		t.Error("a blocked relay counts as an ordinary outage")
	}

	ipOn(t, home, "xfrm policy flush")
	linkPrints("msg=connected")
}

// Only a relay that is meant to be announced reports that the port is taken.
func TestMDNSPortTaken(t *testing.T) {
	t.Parallel()
	home, _ := newHomeAndLaptop(t)
	addVPN(t, home)
	other, err := apptest.InNamespace(home.Namespace, func() (*net.UDPConn, error) {
		return net.ListenUDP("udp", &net.UDPAddr{Port: netkit.MDNSPort})
	})
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()

	var unannounced []apptest.Computer
	for _, flags := range []string{
		"--port 0",
		"--share --listen " + vpnAddr + ":0",
		"--share --listen " + apptest.HomeAddr + ":0 --interface !lan0",
	} {
		c := apptest.NewComputer(t, headlessBinary(t), home.Namespace)
		_, prints := c.Start(strings.Fields("serve " + flags)...)
		prints("listening on")
		unannounced = append(unannounced, c)
	}

	startShared(home)
	awaitProblem(t, home, problem.NotAnnounced, true)
	home.Run(0, "UDP port 5353. Stop that program", "status", "--check")
	for _, c := range unannounced {
		awaitProblem(t, c, problem.NotAnnounced, false)
	}

	other.Close()
	awaitProblem(t, home, problem.NotAnnounced, false)
}

func TestPairPrintsFirewallRule(t *testing.T) {
	t.Parallel()
	home, _ := newHomeAndLaptop(t)
	withUFW := apptest.NewComputer(t, "unshare", home.Namespace)
	withUFW.Folder = home.Folder
	const script = `mount -t tmpfs etc /etc; mkdir /etc/ufw; echo ENABLED=yes >/etc/ufw/ufw.conf; exec "$0" serve --share`
	_, logs := withUFW.Start("--mount", "sh", "-ec", script, headlessBinary(t))
	logs("listening on")

	_, prints := home.Start("pair")
	prints("Waiting for the device...\n\nThe relay's computer uses ufw.")
	prints("sudo ufw allow from 10.78.0.0/24 to any port 2451 proto tcp")
}

func TestSkippedInterfaceIsNamed(t *testing.T) {
	t.Parallel()
	home, _ := newHomeAndLaptop(t)
	ipOn(t, home, "link del lan0")
	apptest.NewSwitch(t).Connect(home.Namespace, "lxcbr0", apptest.HomeAddr)

	relay, _ := startShared(home)
	_, prints := home.Start("pair")
	prints("Hearth skips lxcbr0 (it is a container network).")
	home.Run(0, "--interface NAME", "status", "--check")
	stopGracefully(t, relay)

	_, prints = home.Start("serve", "--share", "--interface", "lxcbr0")
	prints("listening on")
	awaitProblem(t, home, problem.NoLANAddress, false)
}

// The LAN is on a bridge that is younger than a container network, and a VPN leads to the internet.
func TestLANBesideVPN(t *testing.T) {
	t.Parallel()
	home, _ := newHomeAndLaptop(t)
	ipOn(t, home, "link del lan0")
	apptest.NewSwitch(t).Connect(home.Namespace, "hassio", "172.30.32.1")
	apptest.NewSwitch(t).Connect(home.Namespace, "apps0", "172.30.40.1") // no name reveals this one
	apptest.NewSwitch(t).Connect(home.Namespace, "br-lan", apptest.HomeAddr)
	ipOn(t, home, "route add default via 10.78.0.254")
	addVPN(t, home)

	startShared(home)
	_, prints := home.Start("pair")
	prints("open http://" + apptest.HomeAddr + ":2451/")
}

func TestVPNTakesRouteToRelay(t *testing.T) {
	t.Parallel()
	home, laptop := newHomeAndLaptop(t)
	ipOn(t, home, "-6 address flush dev lan0")
	startShared(home)
	addVPN(t, laptop)
	const route = apptest.HomeAddr + " dev tun0"
	const advice = "allow the local network in that VPN"

	ipOn(t, laptop, "route add "+route)
	code := startPairing(t, home).ShortCode
	laptop.Run(1, advice, "link", code)

	ipOn(t, laptop, "route del "+route)
	link, prints := laptop.Start("link", code)
	prints("msg=connected")
	stopGracefully(t, link)

	ipOn(t, laptop, "route add "+route)
	_, prints = laptop.Start("link")
	prints(advice)
}

// The laptop's firewall drops mDNS, so it pairs by address. Then the relay gets another address.
func TestRelayMovesWithoutMDNS(t *testing.T) {
	t.Parallel()
	home, laptop := newHomeAndLaptop(t)
	blockMDNS(t, laptop, "in")
	startShared(home)

	code := startPairing(t, home).ShortCode
	laptop.Run(0, "firewalls of this computer", "find", "--timeout", "1s")
	laptop.Run(0, "hearth link CODE --relay HOST:PORT", "find", "--timeout", "100ms")
	laptop.Run(1, "this computer's firewall", "link", code)
	link, prints := laptop.Start("link", code, "--relay", apptest.HomeAddr)
	prints("msg=connected")

	ipOn(t, home, "address flush dev lan0")
	ipOn(t, home, "address add 10.78.0.44/24 dev lan0")
	down := awaitProblem(t, laptop, problem.LinkDown, true).Details[0]
	if !strings.Contains(down.Advice, "hearth link --relay HOST:PORT") {
		t.Errorf("the advice is %q", down.Advice)
	}
	stopGracefully(t, link)

	_, prints = laptop.Start("link", "--relay", "10.78.0.44:2451")
	prints("msg=connected")
	laptop.Run(0, "10.78.0.44", "status", "--check")
}

func newHomeAndLaptop(t *testing.T) (home, laptop apptest.Computer) {
	t.Helper()
	homeNet, laptopNet := apptest.NewNamespaces(t)
	return apptest.NewComputer(t, headlessBinary(t), homeNet), apptest.NewComputer(t, headlessBinary(t), laptopNet)
}

// ipOn runs the ip program in a computer's namespace.
func ipOn(t *testing.T, c apptest.Computer, args string) {
	t.Helper()
	apptest.IP(t, slices.Concat([]string{"-n", c.Namespace}, strings.Fields(args))...)
}

// blockMDNS drops mDNS in the direction "in" or "out", also the unicast answers to a random port.
// It needs no nftables in the kernel.
func blockMDNS(t *testing.T, c apptest.Computer, direction string) {
	t.Helper()
	for _, all := range []string{"0.0.0.0/0", "::/0"} {
		for _, port := range []string{"dport", "sport"} {
			ipOn(t, c, "xfrm policy add src "+all+" dst "+all+" proto udp "+port+" 5353 dir "+direction+" action block")
		}
	}
}

const vpnAddr = "10.8.0.2"

// addVPN adds an interface that takes the routes to the internet, and leads nowhere.
func addVPN(t *testing.T, c apptest.Computer) {
	t.Helper()
	apptest.NewSwitch(t).Connect(c.Namespace, "tun0", vpnAddr)
	ipOn(t, c, "route add 0.0.0.0/1 via 10.8.0.1")
	ipOn(t, c, "route add 128.0.0.0/1 via 10.8.0.1")
}

// awaitProblem waits until "hearth status" has or lacks a problem, and returns that status.
func awaitProblem(t *testing.T, c apptest.Computer, code admin.ProblemCode, want bool) (status statuscmd.StatusJSON) {
	t.Helper()
	waittest.Eventually(t, 500*time.Millisecond, "a change of the problem "+string(code), func() bool {
		status = statuscmd.StatusJSON{}
		if err := json.Unmarshal(c.Run(0, "", "status", "--json"), &status); err != nil {
			t.Fatal(err)
		}
		return status.Details.Has(code) == want
	})
	return status
}
