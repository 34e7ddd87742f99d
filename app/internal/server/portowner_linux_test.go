package server

import (
	"fmt"
	"net"
	"os"
	"strings"
	"testing"

	"hearth/app/internal/config"
)

// portOwner finds the listening process over IPv4 and IPv6, and none for a free port.
func TestPortOwner(t *testing.T) {
	for _, address := range []string{"127.0.0.1:0", "[::1]:0"} {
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
