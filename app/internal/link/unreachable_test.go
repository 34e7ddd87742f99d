package link

import (
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"

	"hearth/app/internal/terminal"
	"hearth/discovery/locate"
	"hearth/internal/base/cause"
	"hearth/internal/connect/certs"
	"hearth/internal/testutil/porttest"
	"hearth/relay/admin"
)

func TestLocalNetworkAdvice(t *testing.T) {
	failure := func(errno syscall.Errno) error {
		return dialError{&net.OpError{Op: "dial", Net: "tcp", Err: os.NewSyscallError("connect", errno)}}
	}
	notFound := fmt.Errorf("%w for this code", locate.ErrNotFound)
	for _, test := range []struct {
		goos          string
		err           error
		link, pairing bool
	}{
		{"darwin", failure(syscall.EHOSTUNREACH), true, true},
		{"darwin", failure(syscall.ECONNREFUSED), false, false},
		{"darwin", notFound, false, true},
		{"linux", failure(syscall.EHOSTUNREACH), false, false},
		{"linux", notFound, false, false},
	} {
		const permission = "Privacy & Security, Local Network"
		if got := unreachable(test.goos, admin.LinkState{}, test.err); strings.Contains(got, permission) != test.link {
			t.Errorf("%s, %v: link says %q", test.goos, test.err, got)
		}
		if needsUser(test.goos, test.err) != test.link {
			t.Errorf("%s, %v: needsUser is not %t", test.goos, test.err, test.link)
		}
		if got := terminal.Hint(withPairingHint(test.goos, test.err)); strings.Contains(got, permission) != test.pairing {
			t.Errorf("%s, %v: pairing says %q", test.goos, test.err, got)
		}
	}
}

func TestOutage(t *testing.T) {
	for _, err := range []error{certs.ErrWrongRelay, new(locate.CopyError)} {
		if !needsUser("linux", err) {
			t.Errorf("%T counts as an ordinary outage", err)
		}
	}

	refusal := unreachable("linux", admin.LinkState{Relay: "Shelf"}, syscall.ENETUNREACH)
	if cause.OfMessage(refusal) != cause.Unreachable || cause.OfMessage("the bucket is unreachable at its address") != "" {
		t.Error("OfMessage does not recognize the link's message alone")
	}
}

func TestPairingWithClosedPortNamesFirewall(t *testing.T) {
	_, err := Pair(t.Context(), t.TempDir(), "1234-5678", porttest.ReserveAddr(t).String(), locate.OwnRelay{})
	if hint := terminal.Hint(err); !strings.Contains(hint, "firewall") {
		t.Errorf("got %v with the hint %q", err, hint)
	}
}
