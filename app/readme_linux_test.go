package main

import (
	"regexp"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
)

// A newcomer without a display follows the README. Getting started has a command for each step in the window.
func TestReadmeWithoutDisplay(t *testing.T) {
	t.Parallel()
	homeNet, guestNet := apptest.NewNamespaces(t)
	home := apptest.NewComputer(t, headlessBinary(t), homeNet)
	guest := apptest.NewComputer(t, headlessBinary(t), guestNet)

	var steps []string
	for _, match := range regexp.MustCompile("`hearth (.*?)`|(Ctrl\\+C)").FindAllStringSubmatch(gettingStarted(t, "Without a window"), -1) {
		steps = append(steps, match[1]+match[2])
	}
	const followed = "serve, Ctrl+C, serve --share, pair, link DIGITS, streams, refusals"
	if got := strings.Join(steps, ", "); got != followed {
		t.Fatalf("Getting started says %q, but this test follows %q", got, followed)
	}

	relay, relayPrints := home.Start("serve")
	relayPrints("listening on")
	stopGracefully(t, relay)
	startShared(home)
	_, linkPrints := guest.Start("link", startPairing(t, home).ShortCode)
	linkPrints("listening on")

	followReadme(t, home, headlessBinary(t))
	guest.Run(0, "buy milk", "read", "groceries")
	home.Run(0, "groceries", "streams")
	home.Run(0, "epoch_behind", "refusals")
	home.Run(0, "Nothing was stored.", "refusals")
}

// followReadme replays the README's transcripts on a relay's computer, and then the rule from Getting started.
func followReadme(t *testing.T, home apptest.Computer, program string) {
	t.Helper()
	r := newReplay(t, "ip netns exec "+home.Namespace+" "+program)
	r.data = home.Folder

	r.follow(readText(t, "../README.md"))
	r.follow(strings.ReplaceAll(gettingStarted(t, "React to an event"), "$ hearth ", "$ bin/hearth "))
	home.Run(0, "Ding dong", "alerts")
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
