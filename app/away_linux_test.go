package main

import (
	"crypto/rand"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/folders/localrelay"
)

const relayVPNAddr = "100.64.0.1"

// connectVPN joins two computers by a route without multicast, addressed as by Tailscale.
func connectVPN(t *testing.T, relay, laptop apptest.Computer) {
	t.Helper()
	apptest.IP(t, "link", "add", "name", "away0", "netns", relay.Namespace, "type", "veth", "peer", "name", "away0", "netns", laptop.Namespace)
	for namespace, addr := range map[string]string{relay.Namespace: relayVPNAddr, laptop.Namespace: "100.64.0.2"} {
		apptest.IP(t, "-n", namespace, "address", "add", addr+"/32", "dev", "away0")
		apptest.IP(t, "-n", namespace, "link", "set", "away0", "multicast", "off", "up")
		apptest.IP(t, "-n", namespace, "route", "add", "100.64.0.0/10", "dev", "away0")
	}
}

func linkState(t *testing.T, c apptest.Computer) attach.LinkState {
	t.Helper()
	var status struct{ Link attach.LinkState }
	if err := json.Unmarshal(c.Run(0, "", "status", "--json"), &status); err != nil {
		t.Fatal(err)
	}
	return status.Link
}

func awaitLinkAt(t *testing.T, c apptest.Computer, host string) {
	t.Helper()
	apptest.Eventually(t, "the link connects to "+host, func() bool {
		s := linkState(t, c)
		return s.Status == "connected" && s.Address == host+":2451"
	})
	if away := localrelay.Away(c.Folder); away != (host == relayVPNAddr) {
		t.Errorf("at %s, away is %v", host, away)
	}
}

// A laptop leaves home during an upload, continues over a VPN, and returns during the same upload.
func TestUploadAwayFromHome(t *testing.T) {
	t.Parallel()
	const laptopAddr = "10.78.0.2"
	lan := apptest.NewSwitch(t)
	home := apptest.NewComputer(t, headlessBinary(t), lan.NewHost(apptest.HomeAddr))
	laptop := apptest.NewComputer(t, headlessBinary(t), lan.NewHost(laptopAddr))
	connectVPN(t, home, laptop)
	startShared(home)
	_, linkPrints := laptop.Start("link", pairingCode(t, home))
	linkPrints("msg=connected")
	awaitLinkAt(t, laptop, apptest.HomeAddr)

	laptopDir, homeDir := t.TempDir(), t.TempDir()
	video, err := os.Create(filepath.Join(laptopDir, "video.mp4"))
	check(t, err)
	_, err = io.CopyN(video, rand.Reader, 60e6)
	check(t, err)
	check(t, video.Close())
	passphrase := filepath.Join(t.TempDir(), "passphrase")
	check(t, os.WriteFile(passphrase, []byte("a passphrase for the test"), 0o600))

	// At 1 MB/s, the upload outlasts both moves.
	for _, name := range []string{apptest.LANInterface, "away0"} {
		apptest.IP(t, "netns", "exec", laptop.Namespace, "tc", "qdisc", "add", "dev", name, "root", "tbf", "rate", "8mbit", "burst", "32k", "limit", "256k")
	}
	awaitUpload := func() {
		t.Helper()
		blobs := filepath.Join(home.Folder, "blobs")
		before := treeSize(blobs)
		apptest.Eventually(t, "the upload advances", func() bool { return treeSize(blobs) > before+2e6 })
	}
	laptop.Start("sync", laptopDir, "--stream", "videos", "--passphrase-file", passphrase)
	awaitUpload()

	apptest.IP(t, "-n", lan.Namespace, "link", "set", laptopAddr, "nomaster")
	awaitLinkAt(t, laptop, relayVPNAddr)
	awaitUpload()

	apptest.IP(t, "-n", lan.Namespace, "link", "set", laptopAddr, "master", "switch")
	awaitLinkAt(t, laptop, apptest.HomeAddr)
	apptest.IP(t, "netns", "exec", laptop.Namespace, "tc", "qdisc", "del", "dev", apptest.LANInterface, "root")
	apptest.Eventually(t, "the video arrives", func() bool {
		home.Run(0, "", "sync", homeDir, "--once", "--stream", "videos", "--passphrase-file", passphrase)
		_, err := os.Stat(filepath.Join(homeDir, "video.mp4"))
		return err == nil
	})
	wantTree(t, homeDir, treeSums(t, laptopDir))

	apptest.Eventually(t, "the laptop shows the missing backup", func() bool {
		return strings.Contains(string(laptop.Run(0, "never", "status")), "The relay's data has no backup.")
	})
	home.Run(0, "", "backup")
	apptest.Eventually(t, "the laptop shows the backup", func() bool {
		r := linkState(t, laptop).Report
		return !r.BackedUp.IsZero() && !slices.Contains(r.Problems, "The relay's data has no backup.")
	})
}

// A laptop that starts in a hotel finds its relay behind a stranger with the same address. It
// outlasts a failure of all routes, and returns to a home address that has changed.
func TestLinkAwayFromHome(t *testing.T) {
	t.Parallel()
	const laptopAddr, newAddr = "10.78.0.2", "10.78.0.11"
	lan := apptest.NewSwitch(t)
	home := apptest.NewComputer(t, headlessBinary(t), lan.NewHost(apptest.HomeAddr))
	laptop := apptest.NewComputer(t, headlessBinary(t), lan.NewHost(laptopAddr))
	connectVPN(t, home, laptop)
	apptest.IP(t, "-n", home.Namespace, "link", "add", "docker0", "type", "veth", "peer", "name", "veth0")
	apptest.IP(t, "-n", home.Namespace, "address", "add", "172.17.0.1/16", "dev", "docker0")
	apptest.IP(t, "-n", home.Namespace, "link", "set", "veth0", "up")
	apptest.IP(t, "-n", home.Namespace, "link", "set", "docker0", "multicast", "off", "up")
	_, relayPrints := home.Start("serve", "--share", "--extra-addresses", "192.0.2.7, 192.0.2.8:443")
	relayPrints("listening on")
	link, linkPrints := laptop.Start("link", pairingCode(t, home))
	linkPrints("msg=connected")
	want := []string{apptest.HomeAddr + ":2451", relayVPNAddr + ":2451", "192.0.2.7:2451", "192.0.2.8:443"}
	apptest.Eventually(t, "the link knows the addresses", func() bool { return slices.Equal(linkState(t, laptop).Report.Addresses, want) })
	stopGracefully(t, link)

	hotel := apptest.NewSwitch(t)
	stranger := apptest.NewComputer(t, headlessBinary(t), hotel.NewHost(apptest.HomeAddr))
	startShared(stranger)
	plug := func(from, to apptest.Switch) {
		apptest.IP(t, "-n", from.Namespace, "link", "set", laptopAddr, "netns", to.Namespace)
		apptest.IP(t, "-n", to.Namespace, "link", "set", laptopAddr, "master", "switch", "up")
	}
	plug(lan, hotel)
	link, linkPrints = laptop.Start("link")
	linkPrints("msg=connected")
	awaitLinkAt(t, laptop, relayVPNAddr)

	apptest.IP(t, "-n", home.Namespace, "address", "del", relayVPNAddr+"/32", "dev", "away0")
	linkPrints("is unreachable at " + relayVPNAddr)
	apptest.IP(t, "-n", home.Namespace, "address", "del", apptest.HomeAddr+"/24", "dev", apptest.LANInterface)
	apptest.IP(t, "-n", home.Namespace, "address", "add", newAddr+"/24", "dev", apptest.LANInterface)
	laptop.Run(0, "network or VPN", "status")

	apptest.IP(t, "-n", home.Namespace, "address", "add", relayVPNAddr+"/32", "dev", "away0")
	apptest.IP(t, "-n", home.Namespace, "route", "replace", "100.64.0.0/10", "dev", "away0")
	awaitLinkAt(t, laptop, relayVPNAddr)
	laptop.Run(0, "", "publish", "door", `{"type":"away"}`)
	stranger.Run(0, "0 since start", "status") // no key was offered

	plug(hotel, lan)
	awaitLinkAt(t, laptop, newAddr)
	stopGracefully(t, link)
	laptop.Run(0, "The relay has revoked it.", "link", "--disconnect")
	relayPrints("change=revoked")
}

// A VPN to the router keeps the relay's home address, even beside a network with the same subnet.
func TestHomeAddressThroughVPNIsAway(t *testing.T) {
	t.Parallel()
	lan := apptest.NewSwitch(t)
	home := apptest.NewComputer(t, headlessBinary(t), lan.NewHost(apptest.HomeAddr))
	laptop := apptest.NewComputer(t, headlessBinary(t), apptest.NewSwitch(t).NewHost("10.78.0.2"))
	connectVPN(t, home, laptop)
	apptest.IP(t, "-n", laptop.Namespace, "route", "add", apptest.HomeAddr, "dev", "away0")
	startShared(home)

	_, linkPrints := laptop.Start("link", pairingCode(t, home), "--relay", apptest.HomeAddr)
	linkPrints("msg=connected")
	if s := linkState(t, laptop); s.Address != apptest.HomeAddr+":2451" || !localrelay.Away(laptop.Folder) {
		t.Errorf("the link at %s is not away at the home address", s.Address)
	}
}
