package main

import (
	"regexp"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
)

// A newcomer without a display follows the README, which names a command for each step in the window.
func TestReadmeWithoutDisplay(t *testing.T) {
	t.Parallel()
	homeNet, guestNet := apptest.NewNamespaces(t)
	home := apptest.NewComputer(t, headlessBinary(t), homeNet)
	guest := apptest.NewComputer(t, headlessBinary(t), guestNet)

	var steps []string
	for _, match := range regexp.MustCompile("`(bin/hearth .*?)`|(Ctrl\\+C)").FindAllStringSubmatch(readText(t, "../README.md"), -1) {
		steps = append(steps, strings.TrimPrefix(match[1], "bin/hearth ")+match[2])
	}
	const followed = "serve, Ctrl+C, serve --share, pair, link DIGITS, streams, refusals"
	if got := strings.Join(steps, ", "); got != followed {
		t.Fatalf("the README says %q, but this test follows %q", got, followed)
	}

	relay, relayPrints := home.Start("serve")
	relayPrints("listening on")
	stopGracefully(t, relay)
	startShared(home)
	_, linkPrints := guest.Start("link", startPairing(t, home).ShortCode)
	linkPrints("listening on")

	readme := newReplay(t, "ip netns exec "+homeNet+" "+headlessBinary(t))
	readme.data = home.Folder
	readme.follow("../README.md")
	guest.Run(0, "buy milk", "read", "shopping")
	home.Run(0, "shopping", "streams")
	home.Run(0, "epoch_behind", "refusals")
	home.Run(0, "Nothing was stored.", "refusals")
}
