package server

import (
	"fmt"
	"net"
	"os"
	"strings"
	"testing"

	"hearth/app/internal/config"
	"hearth/internal/testutil/porttest"
)

// portOwner finds the listening process over IPv4 and IPv6, and none for a free port.
func TestPortOwner(t *testing.T) {
	for _, host := range []string{"127.0.0.1", "[::1]"} {
		address := fmt.Sprintf("%s:%d", host, porttest.Reserve(t))
		l, err := net.Listen("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		port := config.ListenerAddr(l).Port
		if got, want := portOwner(port), fmt.Sprintf("(process %d)", os.Getpid()); !strings.HasSuffix(got, want) {
			t.Errorf("%s: got owner %q, want %s", address, got, want)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		if got := portOwner(port); got != "" {
			t.Errorf("%s after close: got owner %q, want none", address, got)
		}
	}
}
