package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dustin/go-humanize"

	"hearth/app/internal/apptest"
	"hearth/internal/data/diskspace"
	"hearth/internal/testutil/mounttest"
)

const fullDiskRules = `name: quiet
streams: [house]
when: {filter: {kind: on, types: [reading]}, pattern: {kind: absence, within: 1s}}
then: {action: notify, params: {title: Quiet}}
---
name: silent
streams: [house, _relay]
when: {filter: {kind: on, types: [reading, backup_done]}, pattern: {kind: absence, within: 1h, grace: true}}
then: {action: notify, params: {title: Silent}}
---
name: revoked
streams: [_relay]
when: {filter: {kind: on, types: [key_revoked]}}
then: {action: notify, params: {title: Revoked}}
`

// Events fill a disk, and the printed commands lead out of it.
func TestEventsFillDisk(t *testing.T) {
	c, disk := onSmallDisk(t, "52m")
	serve := func() (stop func()) {
		relay, waitFor := c.Start("serve", "--listen", "127.0.0.1:0")
		waitFor("listening on")
		return func() {
			check(t, relay.Process.Signal(os.Interrupt))
			check(t, relay.Wait())
		}
	}
	publish := func(stream string, events, size int) string {
		cmd := c.Command("publish", stream, "-")
		cmd.Stdin = strings.NewReader(strings.Repeat(`{"type":"reading","data":"`+strings.Repeat("1", size)+`"}`, events))
		out, _ := cmd.CombinedOutput()
		return string(out)
	}
	commands := func(out []byte) (list [][]string) {
		for _, match := range regexp.MustCompile(`"hearth (e[^"]*)"`).FindAllSubmatch(out, -1) {
			list = append(list, strings.Fields(strings.Replace(string(match[1]), "FILE", filepath.Join(t.TempDir(), "export"), 1)))
		}
		return list
	}

	const ballastSize = 24 << 20
	ballast := filepath.Join(disk, "ballast")
	check(t, os.WriteFile(ballast, make([]byte, ballastSize), 0o600))
	rules := filepath.Join(t.TempDir(), "rules.yaml")
	check(t, os.WriteFile(rules, []byte(fullDiskRules), 0o600))

	stop := serve()
	c.Run(0, "", "rules", "apply", rules)
	c.Run(0, "", "keys", "add", "phone")
	publish("garden", 10_000, 400)
	for _, size := range []int{400, 0} {
		if !strings.Contains(publish("house", 50_000, size), "disk is full") {
			t.Fatal("the events were not refused")
		}
	}
	if free, _ := diskspace.Of(disk); free < 3<<20 {
		t.Fatalf("only %d bytes are free", free)
	}

	check(t, os.WriteFile(filepath.Join(disk, "more"), make([]byte, 100<<10), 0o600))
	c.Run(0, "Revoked", "keys", "revoke", "phone")
	apptest.Eventually(t, "the alert", func() bool { return strings.Contains(string(c.Run(0, "", "alerts")), "Revoked") })
	status := c.Run(0, "largest stream of events is “house”", "status")
	if strings.Contains(string(status), "repair") {
		t.Errorf("the status advises a repair: %s", status)
	}
	if events := c.Run(0, "key_revoked", "read", "_relay"); strings.Contains(string(events), "rule_due") {
		t.Errorf("refused events have added marks to the system stream:\n%s", events)
	}
	c.Run(0, "is off", "rules", "disable", "quiet")
	stop()

	stop = serve()
	c.Run(0, "reading", "read", "garden", "--last", "1")
	stop()

	export, erase := commands(status)[0], commands(status)[1]
	erase = append(erase, "--yes")
	c.Run(0, "verified", export...)
	refusal := c.Run(1, "nothing was erased", erase...)
	missing, err := humanize.ParseBytes(string(regexp.MustCompile(`free about (.*) more`).FindSubmatch(refusal)[1]))
	check(t, err)
	check(t, os.Truncate(ballast, ballastSize-int64(missing)))
	c.Run(0, "is erased", erase...)

	stop = serve()
	defer stop()
	event := []string{"publish", "house", `{"type":"reading"}`}
	elsewhere := apptest.NewComputer(t, headlessBinary(t), c.Namespace)
	release := commands(c.Run(1, "was erased", event...))[0]
	if advised := commands(status)[2]; !slices.Equal(advised, release) {
		t.Errorf("the status advises %q, want %q", advised, release)
	}
	elsewhere.Run(0, "Released", release...)
	c.Run(0, "", event...)
}

// Only --wait waits for space. The input is then stored once.
func TestWritesWaitForSpace(t *testing.T) {
	c, disk := onSmallDisk(t, "64m")
	_, waitFor := c.Start("serve", "--listen", "127.0.0.1:0")
	waitFor("listening on")

	passphrase := filepath.Join(t.TempDir(), "passphrase")
	check(t, os.WriteFile(passphrase, []byte("maple otter lantern brick"), 0o600))
	ballast := filepath.Join(disk, "ballast")
	for _, write := range [][]string{
		{"publish", "events", `{"type":"patient"}`},
		{"append", "plain", "patient"},
		{"append", "encrypted", "patient", "--passphrase-file", passphrase},
	} {
		check(t, os.WriteFile(ballast, make([]byte, 60<<20), 0o600))
		c.Run(1, "disk is full", write...)
		writer, waitFor := c.Start(append(write, "--wait")...)
		waitFor("disk is full; its owner must free up space; retrying")

		check(t, os.Remove(ballast))
		waitFor("the relay has space again")
		check(t, writer.Wait())
		stored := c.Run(0, "", append([]string{"read", write[1]}, write[3:]...)...)
		if strings.Count(string(stored), "patient") != 1 {
			t.Errorf("%q has stored %q", write, stored)
		}
	}
}

// onSmallDisk returns a computer whose data folder is on a new disk of the given size.
func onSmallDisk(t *testing.T, size string) (c apptest.Computer, disk string) {
	t.Helper()
	disk = t.TempDir()
	mounttest.Tmpfs(t, disk, size)

	network, _ := apptest.NewNamespaces(t)
	c = apptest.NewComputer(t, headlessBinary(t), network)
	c.Folder = filepath.Join(disk, "data")
	return c, disk
}
