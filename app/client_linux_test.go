package main

import (
	"encoding/json"
	"errors"
	"os"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/relay/client"
)

// An app discovers a relay, pairs by code, and finds the relay again at a new address. The
// test runs itself in a second namespace to play the app.
func TestClientAcrossNetwork(t *testing.T) {
	const codeEnv, homeEnv = "CLIENT_TEST_CODE", "CLIENT_TEST_HOME"
	if code := os.Getenv(codeEnv); code != "" {
		runClientApp(t, code, os.Getenv(homeEnv))
		return
	}
	t.Parallel()
	homeNet, guestNet := apptest.NewNamespaces(t)
	home := apptest.NewComputer(t, headlessBinary(t), homeNet)
	_, relayPrints := home.Start("serve", "--share", "--name", "Küche 2", "--interface", apptest.LANInterface)
	relayPrints("listening on")
	var pairing struct{ Code string }
	if err := json.Unmarshal(home.Run(0, "code", "pair", "--json"), &pairing); err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	app := apptest.CommandIn(guestNet, self, "-test.run=^"+t.Name()+"$")
	app.Env = append(os.Environ(), codeEnv+"="+pairing.Code, homeEnv+"="+homeNet)
	if out, err := app.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	home.Run(0, "notes", "streams")
}

func runClientApp(t *testing.T, code, homeNet string) {
	retry := func(attempt func() error) {
		t.Helper()
		deadline := time.Now().Add(2 * time.Minute)
		for err := attempt(); err != nil; err = attempt() {
			if time.Now().After(deadline) {
				t.Fatal(err)
			}
			time.Sleep(100 * time.Millisecond)
		}
	}
	var found []client.Relay
	retry(func() (err error) {
		if found, err = client.Discover(t.Context()); err == nil && len(found) == 0 {
			return errors.New("no relay found")
		}
		return err
	})
	o := client.Options{Stream: "notes", Passphrase: "p", Create: true, KDF: client.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1}}
	retry(func() (err error) {
		o.Relay, err = client.Pair(t.Context(), code, found[0].URL)
		return err
	})
	if found[0].ID != o.Relay.ID || found[0].Name != "Küche 2" {
		t.Errorf("found %+v, paired with %s", found, o.Relay.ID)
	}

	apptest.IP(t, "-n", homeNet, "-4", "address", "flush", "dev", apptest.LANInterface)
	apptest.IP(t, "-n", homeNet, "address", "add", "10.78.0.11/24", "dev", apptest.LANInterface)
	retry(func() error {
		stream, err := client.Open(t.Context(), o)
		if err != nil {
			return err
		}
		return stream.Close()
	})
}
