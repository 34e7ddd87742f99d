package compat

import (
	"strings"
	"testing"
)

// link pairs p with a shared relay and runs the link until stop is called or the test ends.
func (p *program) link(t *testing.T, relay *program) (stop func()) {
	t.Helper()
	code := field(t, relay.run(t, "pair", "--json"), "code")
	return p.start(t, "link", code, "--relay", relay.address(), "--listen", "127.0.0.1:0")
}

// address returns the HOST:PORT of a running program.
func (p *program) address() string { return strings.TrimPrefix(p.url, "http://") }

// A link that the release paired works after both computers are upgraded.
func TestReleasedLink(t *testing.T) {
	t.Parallel()
	relay, current := programsAfterFirstRelease(t)
	stopRelay := relay.serve(t, "--share")
	laptop := relay.on(t.TempDir())
	stopLink := laptop.link(t, relay)
	laptop.await(t, `"connected"`, 1, "status", "--json")
	status := laptop.run(t, "status", "--json")
	ca := relay.run(t, "ca")
	stopLink()
	stopRelay()

	relay = current.on(relay.data)
	relay.serve(t, "--share")
	if relay.run(t, "ca") != ca {
		t.Error("the CA certificate differs from the release")
	}

	laptop = current.on(laptop.data)
	laptop.start(t, "link", "--relay", relay.address(), "--listen", "127.0.0.1:0")
	laptop.await(t, `"connected"`, 1, "status", "--json")
	compareJSON(t, "status", status, laptop.run(t, "status", "--json"), "address", "url")

	laptop.run(t, "publish", "house", `{"type":"upgraded"}`)
	relay.await(t, `"upgraded"`, 1, "follow", "house", "--once")
}

func TestLinkAcrossVersions(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, relay, laptop *program) {
		relay.serve(t, "--share")
		laptop.link(t, relay)

		laptop.run(t, "publish", "house", `{"type":"paired"}`)
		relay.await(t, `"paired"`, 1, "follow", "house", "--once")
	})
}
