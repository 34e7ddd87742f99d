package server

import (
	"net"
	"strconv"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/internal/testutil/porttest"
	"hearth/relay/admin"
)

func loopbackURL(host string, port int) string {
	return "http://" + net.JoinHostPort(host, strconv.Itoa(port))
}

// occupyPort listens on a new port of host until the test ends.
func occupyPort(t *testing.T, host string) int {
	t.Helper()
	port := porttest.Reserve(t)
	l, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return port
}

func TestIPv6LoopbackFollowsPort(t *testing.T) {
	t.Parallel()
	porttest.NeedIPv6(t)
	first := porttest.Reserve(t)
	srv := startServer(t, config.File{Port: &first})
	apptest.WantReachable(t, loopbackURL("::1", first), true)

	second := porttest.Reserve(t)
	mustChange(t, srv, admin.Change{Port: &second})
	apptest.WantReachable(t, loopbackURL("::1", first), false)
	apptest.WantReachable(t, loopbackURL("::1", second), true)

	taken := occupyPort(t, "127.0.0.1")
	if _, err := srv.Change(t.Context(), admin.Change{Port: &taken}); err == nil {
		t.Fatal("the relay moved to a port that is in use")
	}
	apptest.WantReachable(t, loopbackURL("::1", taken), false)
	apptest.WantReachable(t, loopbackURL("::1", second), true)

	if err := srv.Close(); err != nil {
		t.Fatal(err)
	}
	apptest.WantReachable(t, loopbackURL("::1", second), false)
}

func TestListenFlagKeepsOneAddress(t *testing.T) {
	t.Parallel()
	porttest.NeedIPv6(t)
	port := porttest.Reserve(t)
	o := config.ForFolder(t.TempDir())
	o.Listen.Value = &config.ListenAddr{Addr: config.Loopback, Port: uint16(port)}
	startServerWith(t, o, config.File{})
	apptest.WantReachable(t, loopbackURL("::1", port), false)
}

func TestStartWithoutIPv6Loopback(t *testing.T) {
	t.Parallel()
	porttest.NeedIPv6(t)
	port := occupyPort(t, "::1")
	startServer(t, config.File{Port: &port})
	apptest.WantReachable(t, loopbackURL("127.0.0.1", port), true)
}
