package link

import (
	"fmt"
	"net"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/internal/testutil/porttest"
)

func TestIPv6Loopback(t *testing.T) {
	t.Parallel()
	porttest.NeedIPv6(t)
	port := porttest.Reserve(t)
	addr := fmt.Sprintf("[::1]:%d", port)
	start := func(ipv6 bool) *Link {
		o := options(t.TempDir(), config.File{})
		o.Listen.Port = uint16(port)
		o.IPv6 = ipv6
		l, err := Open(t.Context(), o)
		check(t, err)
		check(t, l.Start(startServer(t, echo)))
		apptest.WantReachable(t, l.State().URL, true)
		return l
	}

	for _, ipv6 := range []bool{true, false} {
		l := start(ipv6)
		apptest.WantReachable(t, "http://"+addr, ipv6)
		check(t, l.Close())
	}

	other, err := net.Listen("tcp", addr)
	check(t, err)
	defer other.Close()
	check(t, start(true).Close())
}
