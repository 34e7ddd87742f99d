package link

import (
	"net"
	"net/http"
	"slices"
	"testing"

	"hearth/app/internal/config"
	"hearth/internal/testutil/needtest"
)

// The link listens on loopback, so a request for a network address came through a forwarder.
func TestProxyKeepsKeyFromForwardedClients(t *testing.T) {
	t.Parallel()
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(addrs, func(a net.Addr) bool { return a.(*net.IPNet).IP.IsGlobalUnicast() })
	if i < 0 {
		needtest.Missing(t, "this computer has no network address")
	}
	host := net.JoinHostPort(addrs[i].(*net.IPNet).IP.String(), "2451")

	l := startLink(t, startServer(t, echo), config.File{})
	do(t, l, "/v1/limits", "", "Host", host).want(t, http.StatusForbidden, "local apps only")
	do(t, l, "/v1/limits", "", "Host", host, "Authorization", "Bearer app-key").want(t, http.StatusOK, "app-key")
}
