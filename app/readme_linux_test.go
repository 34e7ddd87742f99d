package main

import (
	"regexp"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/needtest"
)

// A newcomer without a display follows the README. Getting started has a command for each step in the window.
func TestReadmeWithoutDisplay(t *testing.T) {
	t.Parallel()
	needtest.Disk(t) // or the stick would be on the system's disk
	homeNet, guestNet := apptest.NewNamespaces(t)
	home := apptest.NewComputer(t, headlessBinary(t), homeNet)
	guest := apptest.NewComputer(t, headlessBinary(t), guestNet)

	section := gettingStarted(t, "Without a window")
	var steps []string
	for _, match := range regexp.MustCompile("`hearth (.*?)`").FindAllStringSubmatch(section, -1) {
		steps = append(steps, match[1])
	}
	const followed = "serve --share, pair, link DIGITS, sync ~/Documents --stream documents, status, streams, refusals"
	if got := strings.Join(steps, ", "); got != followed {
		t.Fatalf("Getting started says %q, but this test follows %q", got, followed)
	}

	relay, relayPrints := home.Start("serve") // as the README's make run does
	relayPrints("listening on")
	stopGracefully(t, relay)
	startShared(home)
	_, linkPrints := guest.Start("link", startPairing(t, home).ShortCode)
	linkPrints("listening on")

	passphrase := putFile(t, t.TempDir(), "passphrase", []byte("maple otter lantern brick"))
	documents := t.TempDir()
	joined := t.TempDir()
	putFile(t, documents, "todo.md", []byte("milk"))
	home.Run(0, "", "sync", documents, "--stream", "documents", "--passphrase-file", passphrase, "--once", "--yes")
	guest.Run(0, "", "sync", joined, "--stream", "documents", "--passphrase-file", passphrase, "--once", "--yes")
	wantTree(t, joined, treeSums(t, documents))

	r := followReadme(t, home, headlessBinary(t))
	r.follow(strings.ReplaceAll(section, "$ hearth ", "$ bin/hearth "))
	home.Run(0, "Protected: the last backup", "status")

	guest.Run(0, "buy milk", "read", "groceries")
	home.Run(0, "groceries", "streams")
	home.Run(0, "epoch_behind", "refusals")
	home.Run(0, "Nothing was stored.", "refusals")
}

// followReadme replays the README's transcripts on a relay's computer, and then runs the commands of its rule.
func followReadme(t *testing.T, home apptest.Computer, program string) *replay {
	t.Helper()
	r := newReplay(t, "ip netns exec "+home.Namespace+" "+program)
	r.data = home.Folder

	readme := readText(t, "../README.md")
	r.follow(readme)

	for _, command := range regexp.MustCompile(`(?m)^bin/hearth .*`).FindAllString(readme, -1) {
		r.compare(command, "…\n")
	}
	r.compare("bin/hearth alerts", "…  Ding dong (rule doorbell)\n…\n")
	return r
}

// gettingStarted returns the section of that page below a heading.
func gettingStarted(t *testing.T, heading string) string {
	t.Helper()
	_, rest, found := strings.Cut(readText(t, "../docs/getting-started.md"), "\n## "+heading+"\n")
	if !found {
		t.Fatalf("Getting started has no section %q", heading)
	}

	section, _, _ := strings.Cut(rest, "\n## ")
	return section
}
