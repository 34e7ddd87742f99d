package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/commands/devicescmd"
	"hearth/relay/admin"
)

// Digits find their relay beside another relay that also waits for a device. A typo in either
// form is called wrong, and pairing again replaces the key.
func TestDigitsAmongTwoRelays(t *testing.T) {
	t.Parallel()
	lan := apptest.NewSwitch(t)
	home := apptest.NewComputer(t, headlessBinary(t), lan.NewHost(apptest.HomeAddr))
	attic := apptest.NewComputer(t, headlessBinary(t), lan.NewHost("10.78.0.3"))
	laptop := apptest.NewComputer(t, headlessBinary(t), lan.NewHost("10.78.0.2"))
	for name, computer := range map[string]apptest.Computer{"Küche": home, "Attic": attic} {
		_, prints := computer.Start("serve", "--share", "--name", name)
		prints("listening on")
	}
	findRelays(t, laptop.Namespace, 2)
	startPairing(t, attic)

	offer := startPairing(t, home)
	laptop.Run(1, "code is wrong for the relay", "link", mistype(offer.ShortCode))
	laptop.Run(1, "code is wrong for the relay", "link", mistype(offer.Code))
	laptop.Run(1, "code is wrong for the relay", "link", mistype(offer.Code), "--relay", apptest.HomeAddr)

	for range 2 {
		first, second, _ := strings.Cut(startPairing(t, home).ShortCode, "-")
		link, prints := laptop.Start("link", first, second)
		prints("msg=connected")
		laptop.Run(0, "Küche", "status")
		stopGracefully(t, link)
	}

	var keys []struct{ Name string }
	if err := json.Unmarshal(home.Run(0, "", "keys", "list", "--json"), &keys); err != nil || len(keys) != 1 {
		t.Errorf("got the keys %v, %v; want one key", keys, err)
	}
}

func TestPairReportsEndOfDigits(t *testing.T) {
	t.Parallel()
	homeNet, _ := apptest.NewNamespaces(t)
	home := apptest.NewComputer(t, headlessBinary(t), homeNet)
	startShared(home)
	_, prints := home.Start("pair")
	prints("Waiting for the device")

	startPairing(t, home)
	prints("A newer pairing code has replaced the digits. The long code still works")
}

func TestConnectionAdvice(t *testing.T) {
	for page, want := range map[string]string{"http://127.0.0.1:2451/": "no LAN address", "http://192.0.2.7:2451/": "open http://192.0.2.7:2451/"} {
		if got := devicescmd.ConnectionAdvice(page); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", page, got, want)
		}
	}
}

func startPairing(t *testing.T, c apptest.Computer) (offer admin.Pairing) {
	t.Helper()
	if err := json.Unmarshal(c.Run(0, "code", "pair", "--json"), &offer); err != nil {
		t.Fatal(err)
	}
	return offer
}

// mistype changes the first symbol of a code.
func mistype(code string) string {
	if code[0] == '2' {
		return "3" + code[1:]
	}
	return "2" + code[1:]
}

// A shared relay does not start with a corrupt CA, but an open relay does.
func TestPairWithCorruptCA(t *testing.T) {
	t.Parallel()
	nasNet, laptopNet := apptest.NewNamespaces(t)
	nas, laptop := apptest.NewComputer(t, headlessBinary(t), nasNet), apptest.NewComputer(t, headlessBinary(t), laptopNet)
	if err := os.WriteFile(filepath.Join(nas.Folder, "ca-key.pem"), []byte("corrupt"), 0o600); err != nil {
		t.Fatal(err)
	}
	_, relayPrints := nas.Start("serve", "--open")
	relayPrints("listening on")

	code := jsonField(nas.Run(0, "warning: cannot use the local CA", "pair", "--json"), "code")
	_, linkPrints := laptop.Start("link", code, "--relay", apptest.HomeAddr)
	linkPrints("msg=connected")
}
