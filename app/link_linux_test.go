package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"hearth/app/internal/apptest"
)

// computer runs commands on one data folder in a network namespace.
type computer struct {
	t                 *testing.T
	namespace, folder string
}

func (c computer) command(args ...string) *exec.Cmd {
	cmd := commandIn(c.namespace, append([]string{headlessBinary(c.t)}, args...)...)
	cmd.Env = append(os.Environ(), "HEARTH_DATA="+c.folder)
	return cmd
}

// run runs a command, checks its exit code and output, and returns the output.
func (c computer) run(code int, want string, args ...string) []byte {
	c.t.Helper()
	cmd := c.command(args...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code || !strings.Contains(string(out), want) {
		c.t.Fatalf("%v: %v: %s; want exit code %d and %q", args, err, out, code, want)
	}
	return out
}

// start runs a command in the background. The function waits until it has printed a text.
func (c computer) start(args ...string) (cmd *exec.Cmd, waitFor func(string)) {
	c.t.Helper()
	log, err := os.Create(filepath.Join(c.t.TempDir(), "output"))
	if err != nil {
		c.t.Fatal(err)
	}
	defer log.Close()
	output := func() string {
		text, _ := os.ReadFile(log.Name())
		return string(text)
	}
	cmd = c.command(args...)
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() {
		_ = cmd.Process.Kill() // it may have exited
		_ = cmd.Wait()
		c.t.Logf("%s:\n%s", args[0], output())
		if strings.Contains(output(), "efema_") {
			c.t.Errorf("%s printed a key", args[0])
		}
	})
	return cmd, func(text string) {
		c.t.Helper()
		apptest.Eventually(c.t, args[0]+" prints "+text, func() bool { return strings.Contains(output(), text) })
	}
}

// A link finds its relay, resumes, follows address changes, and stops when it is revoked.
func TestLinkAcrossNetwork(t *testing.T) {
	t.Parallel()
	homeNet, guestNet := newNamespaces(t)
	home, guest := computer{t, homeNet, t.TempDir()}, computer{t, guestNet, t.TempDir()}
	_, relayPrints := home.start("serve", "--share", "--name", "Küche 2", "--interface", lanInterface)
	relayPrints("listening on")
	findRelays(t, guestNet, 1)
	var pairing struct{ Code string }
	if err := json.Unmarshal(home.run(0, "code", "pair", "--space", "family", "--json"), &pairing); err != nil {
		t.Fatal(err)
	}

	guest.run(1, "not linked", "link")
	guest.run(1, "anyone on the network", "link", pairing.Code, "--listen", ":0") // must not spend the code
	link, linkPrints := guest.start(strings.Split("link-"+strings.ToLower(pairing.Code), "-")...)
	linkPrints("listening on http://127.0.0.1:2451")
	follow, followPrints := guest.start("follow", "door")
	guest.run(0, "", "publish", "door", `{"type":"paired"}`)
	followPrints("paired")
	home.run(0, "paired", "follow", "door", "--once", "--space", "family")
	guest.run(0, "write access to space family", "status")
	guest.run(0, "efema_", "link", "--print-key")
	guest.run(1, "valid only in space", "publish", "door", `{"type":"x"}`, "--space", "other")
	guest.run(1, `linked to the relay "Küche 2"`, "streams")

	stopLink := func() {
		t.Helper()
		_ = link.Process.Signal(syscall.SIGTERM) // Wait reports an earlier exit
		if err := link.Wait(); err != nil {
			t.Fatal(err)
		}
	}
	stopLink()
	link, linkPrints = guest.start("link")
	sync := func(eventType string) {
		t.Helper()
		home.run(0, "", "publish", "door", `{"type":"`+eventType+`"}`, "--space", "family")
		followPrints(eventType)
	}
	sync("resumed")

	move := func(namespace, addr string) {
		ip(t, "-n", namespace, "-4", "address", "flush", "dev", lanInterface)
		ip(t, "-n", namespace, "address", "add", addr+"/24", "dev", lanInterface)
	}
	move(homeNet, "10.78.0.11")
	sync("relay_moved")
	guest.run(0, "10.78.0.11:2451", "status", "--json")
	move(guestNet, "10.78.0.12")
	sync("device_moved")

	var keys []struct{ ID string }
	if err := json.Unmarshal(home.run(0, "family", "keys", "list", "--json"), &keys); err != nil {
		t.Fatal(err)
	}
	home.run(0, "", "keys", "revoke", keys[0].ID)
	const revoked = "was revoked: pair again with a new code"
	linkPrints(revoked)
	followPrints(revoked)
	if err := follow.Wait(); err == nil {
		t.Error("follow succeeded after the revocation")
	}
	guest.run(1, revoked, "publish", "door", `{"type":"x"}`)
	stopLink()
	guest.run(0, "Deleted", "link", "--disconnect")
	guest.run(1, "not linked", "link", "--print-key")
}
