package main

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/relay/admin"
)

// The self-test passes for a reachable relay. It reports a remote client, a changed
// address and a relay that is closed to the network.
func TestSelfTest(t *testing.T) {
	t.Parallel()
	home, guest := apptest.NewNamespaces(t)
	folder := t.TempDir()
	saved := config.File{Port: new(0), Open: new(true)}
	if err := saved.Write(folder); err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	relay := apptest.CommandIn(home, self)
	relay.Env = append(os.Environ(), selfTestEnv+"="+folder)
	relay.Stderr = t.Output()
	stdin, err := relay.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := relay.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := relay.Start(); err != nil {
		t.Fatal(err)
	}
	other := apptest.CommandIn(guest, headlessBinary(t), "serve", "--data", t.TempDir(), "--open", "--listen", ":0")
	if err := other.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = other.Process.Kill() // its data is temporary
		_ = other.Wait()
	})
	checked := json.NewDecoder(stdout)
	until := func(what, line string, cond func(map[string]admin.Check) bool) {
		t.Helper()
		for deadline := time.Now().Add(apptest.Timeout); ; {
			if _, err := fmt.Fprintln(stdin, line); err != nil {
				t.Fatal(err)
			}
			var checks []admin.Check
			if err := checked.Decode(&checks); err != nil {
				t.Fatal(err)
			}
			byTitle := make(map[string]admin.Check)
			for _, c := range checks {
				byTitle[c.Title] = c
			}
			if cond(byTitle) {
				return
			}
			if time.Now().After(deadline) {
				t.Fatalf("timed out waiting for state %s: %+v", what, checks)
			}
		}
	}
	reached := func(addr string, checks map[string]admin.Check) bool {
		for title, c := range checks {
			if strings.HasPrefix(title, "Listening at "+addr+":") {
				return c.Outcome == admin.OutcomeGood
			}
		}
		return false
	}
	until("healthy", "", func(checks map[string]admin.Check) bool {
		_, moved := checks["Address unchanged"]
		return checks["Multicast on "+apptest.LANInterface].Outcome == admin.OutcomeGood && checks["Other devices respond"].Outcome == admin.OutcomeGood && checks["Announced on the network"].Outcome == admin.OutcomeGood &&
			reached(apptest.HomeAddr, checks) && checks["Firewall"].Outcome == admin.OutcomeUnknown && !moved
	})
	connectFrom(t, guest, folder)
	until("visited", "", func(checks map[string]admin.Check) bool {
		return checks["Firewall"].Outcome == admin.OutcomeGood && strings.Contains(checks["Firewall"].Detail, "10.78.0.2")
	})
	apptest.IP(t, "-n", home, "address", "del", apptest.HomeAddr+"/24", "dev", apptest.LANInterface)
	apptest.IP(t, "-n", home, "address", "add", "10.78.0.9/24", "dev", apptest.LANInterface)
	until("moved", "", func(checks map[string]admin.Check) bool {
		moved, ok := checks["Address unchanged"]
		return ok && moved.Outcome == admin.OutcomeBad && moved.Kind == admin.CheckAddressChange && strings.Contains(moved.Detail, apptest.HomeAddr) && reached("10.78.0.9", checks)
	})
	until("closed", "close", func(checks map[string]admin.Check) bool {
		return len(checks) == 1 && checks["Open to the network"].Outcome == admin.OutcomeBad
	})
	if err := stdin.Close(); err != nil {
		t.Error(err)
	}
	if err := relay.Wait(); err != nil {
		t.Error(err)
	}
}

// connectFrom reads a stream from another namespace. The client is recorded even though
// the stream does not exist.
func connectFrom(t *testing.T, namespace, folder string) {
	t.Helper()
	run, err := attach.ReadRunFile(folder)
	if err != nil || run == nil {
		t.Fatalf("no run file: %v", err)
	}
	httpStatusIn(t, namespace, run.URLs[0]+"/v1/streams/pantry/entries", "", "")
}
