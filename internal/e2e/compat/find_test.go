package compat

import (
	"os/exec"
	"slices"
	"strconv"
	"testing"

	"hearth/internal/testutil/needtest"
)

// Both programs find a released relay, in a network namespace without other relays.
func TestFindOutput(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
	isolate := []string{"unshare", "--map-root-user", "--net", "sh", "-ec", `
		ip link set lo up
		ip link add eth0 up type veth peer name eth1
		ip link set eth1 up
		ip address add 10.78.0.1/24 dev eth0
		exec "$@"`, "sh"}
	if out, err := exec.Command(isolate[0], slices.Concat(isolate[1:], []string{"true"})...).CombinedOutput(); err != nil {
		needtest.Missing(t, "needs user namespaces and iproute2: %v: %s", err, out)
	}

	relay := released.on(t.TempDir())
	relay.wrapper = isolate
	relay.start(t, "serve", "--share", "--name", "Küche", "--interface", "eth0", "--log-level", "warn")

	released.wrapper = []string{"nsenter", "--target", strconv.Itoa(relay.pid), "--user", "--net", "--preserve-credentials"}
	current.wrapper = released.wrapper
	find := []string{"find", "--timeout", "1s", "--json"}
	want := released.await(t, `"Küche"`, 1, find...)
	got := current.await(t, `"Küche"`, 1, find...)
	compareJSON(t, "find", want, got, "seen_at")
}
