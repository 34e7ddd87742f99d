package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/miekg/dns"

	"hearth/app/internal/apptest"
)

// A laptop serves a phone at home and through a VPN, but not in a café.
func TestPhoneNetworks(t *testing.T) {
	t.Parallel()
	home, guest := apptest.NewNamespaces(t)
	laptop := apptest.NewComputer(t, headlessBinary(t), home)
	_, waitFor := laptop.Start("serve")
	waitFor("listening on")

	dir := t.TempDir()
	passphrase := filepath.Join(t.TempDir(), "passphrase")
	if err := os.WriteFile(passphrase, []byte("correct horse battery staple"), 0o600); err != nil {
		t.Fatal(err)
	}
	laptop.Run(0, "", "sync", dir, "--once", "--yes", "--passphrase-file", passphrase)
	_, waitForSync := laptop.Start("sync", "--all")

	var login struct{ URL, User, Password string }
	var localName string
	dial := func(_ context.Context, network, address string) (net.Conn, error) {
		return apptest.InNamespace(guest, func() (net.Conn, error) { return net.DialTimeout(network, address, apptest.Timeout) })
	}
	phone := http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	answers := func(addr string) bool {
		response, err := phone.Get("https://" + login.User + ":" + login.Password + "@" + addr + ":2452/")
		if err != nil {
			return false
		}
		defer response.Body.Close()

		localName = response.TLS.PeerCertificates[0].DNSNames[0]
		if response.StatusCode != http.StatusOK {
			t.Errorf("%s answers with %s", addr, response.Status)
		}
		return true
	}
	wantAnswer := func(addr string) {
		t.Helper()
		apptest.Eventually(t, addr+" answers", func() bool { return answers(addr) })
	}
	join := func(name, laptopAddr, phoneAddr string) {
		for namespace, addr := range map[string]string{home: laptopAddr, guest: phoneAddr} {
			apptest.IP(t, "-n", namespace, "-4", "address", "flush", "dev", name)
			apptest.IP(t, "-n", namespace, "address", "add", addr+"/24", "dev", name)
			apptest.IP(t, "-n", namespace, "link", "set", name, "up")
		}
	}

	apptest.IP(t, "link", "add", "eth9", "netns", home, "type", "veth", "peer", "name", "eth9", "netns", guest)
	join("eth9", "192.168.9.1", "192.168.9.2")
	apptest.AwaitLink(t, home, "eth9") // or the phone is added without that network
	apptest.AwaitLink(t, guest, "eth9")

	if answers(apptest.HomeAddr) {
		t.Error("the port is open without a phone")
	}
	laptop.Run(0, "https://"+apptest.HomeAddr+":2452/.hearth/pair#", "phones", "add", "anna", dir)
	text, err := laptop.Command("phones", "password", "anna", "--json").Output()
	if err != nil || json.Unmarshal(text, &login) != nil {
		t.Fatalf("%v: %s", err, text)
	}
	wantAnswer(apptest.HomeAddr)

	// Each network gets only its own address for the local name.
	var addrs []string
	apptest.Eventually(t, "the local name resolves", func() bool {
		addrs = askNetwork(t, guest, "192.168.9.2", localName)
		return len(addrs) > 0
	})
	if !slices.Equal(addrs, []string{"192.168.9.1"}) {
		t.Errorf("the local name has the addresses %q", addrs)
	}
	apptest.IP(t, "-n", home, "link", "del", "eth9")

	// The local name follows a new address.
	join(apptest.LANInterface, "10.78.0.9", "10.78.0.2")
	wantAnswer("10.78.0.9")
	laptop.Run(0, "https://10.78.0.9:2452/", "phones")
	apptest.Eventually(t, "the local name has the new address", func() bool { return resolvesIn(t, guest, localName) == "10.78.0.9" })

	// A VPN that ends on the router brings an address from another subnet.
	join(apptest.LANInterface, "10.78.0.9", "10.8.0.2")
	apptest.IP(t, "-n", home, "route", "add", "10.8.0.0/24", "dev", apptest.LANInterface)
	apptest.IP(t, "-n", guest, "route", "add", "10.78.0.0/24", "dev", apptest.LANInterface)
	if answers("10.78.0.9") {
		t.Error("another subnet is served")
	}
	waitForSync("A connection from 10.8.0.2 was refused")
	laptop.Run(0, "run the VPN on this computer", "phones")

	join(apptest.LANInterface, "192.168.7.1", "192.168.7.2")
	waitForSync("anna: This computer is not on the network")
	laptop.Run(0, "not on the network on which the phone was added", "phones")
	if answers("192.168.7.1") {
		t.Error("the café is served")
	}

	apptest.IP(t, "link", "add", "wg0", "netns", home, "type", "veth", "peer", "name", "wg0", "netns", guest)
	join("wg0", "10.9.0.1", "10.9.0.2")
	wantAnswer("10.9.0.1")
	laptop.Run(0, "https://10.9.0.1:2452/", "phones")
	laptop.Run(0, "only through the VPN", "phones")

	laptop.Run(0, "also served on the network 192.168.7.0/24", "phones", "add", "anna")
	wantAnswer("192.168.7.1")
	awaitStatus(t, laptop, "phone_unserved", false)
	laptop.Run(0, "https://192.168.7.1:2452/", "phones", "add", "anna", dir)

	wantRefusal := func() {
		t.Helper()
		response, err := phone.Get("https://" + login.User + ":" + login.Password + "@192.168.7.1:2452/")
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()

		if response.StatusCode != http.StatusUnauthorized {
			t.Errorf("a revoked phone's network gets %s", response.Status)
		}
	}
	laptop.Run(0, "Revoked", "phones", "revoke", "anna")
	wantRefusal()

	// That network serves no phone that was added on another network.
	join(apptest.LANInterface, "192.168.8.1", "192.168.8.2")
	laptop.Run(0, "https://192.168.8.1:2452/", "phones", "add", "anna", dir)
	text, err = laptop.Command("phones", "password", "anna", "--json").Output()
	if err != nil || json.Unmarshal(text, &login) != nil {
		t.Fatalf("%v: %s", err, text)
	}
	wantAnswer("192.168.8.1")
	join(apptest.LANInterface, "192.168.7.1", "192.168.7.2")
	wantRefusal()
	laptop.Run(0, "Revoked", "phones", "revoke", "anna")

	apptest.IP(t, "-n", home, "link", "del", "wg0")
	join(apptest.LANInterface, "198.51.100.1", "198.51.100.2")
	laptop.Run(1, "no private network or VPN", "phones", "add", "anna", dir)
}

// resolvesIn asks the laptop for a name, as a plain DNS client may ask an mDNS responder.
func resolvesIn(t *testing.T, namespace, name string) string {
	conn, err := apptest.InNamespace(namespace, func() (net.Conn, error) { return net.Dial("udp", "10.78.0.9:5353") })
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	question := new(dns.Msg).SetQuestion(dns.Fqdn(name), dns.TypeA)
	answer, _, err := new(dns.Client).ExchangeWithConn(question, &dns.Conn{Conn: conn})
	if err != nil || len(answer.Answer) == 0 {
		return ""
	}
	return dns.Field(answer.Answer[0], 1)
}

// askNetwork returns the addresses of a name. It sends the question by multicast from the address source.
func askNetwork(t *testing.T, namespace, source, name string) (addrs []string) {
	conn, err := apptest.InNamespace(namespace, func() (net.PacketConn, error) { return net.ListenPacket("udp4", source+":0") })
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	question, err := new(dns.Msg).SetQuestion(dns.Fqdn(name), dns.TypeA).Pack()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := conn.WriteTo(question, &net.UDPAddr{IP: net.IPv4(224, 0, 0, 251), Port: 5353}); err != nil {
		t.Fatal(err)
	}
	if err := conn.SetReadDeadline(time.Now().Add(time.Second)); err != nil {
		t.Fatal(err)
	}

	var answer dns.Msg
	packet := make([]byte, dns.MaxMsgSize)
	n, _, err := conn.ReadFrom(packet)
	if err != nil || answer.Unpack(packet[:n]) != nil {
		return nil
	}

	for _, record := range answer.Answer {
		if a, ok := record.(*dns.A); ok {
			addrs = append(addrs, a.A.String())
		}
	}
	return addrs
}
