package localuser

import (
	"errors"
	"net"
	"strings"
	"syscall"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/porttest"
)

func TestOtherAccount(t *testing.T) {
	for _, address := range []string{"127.0.0.1:0", "[::1]:0"} {
		t.Run(address, func(t *testing.T) {
			conn := connect(t, porttest.DialerOf(t, 4242), address)
			err := newPolicy(t).Check(requestFrom(conn))
			if err == nil || !strings.HasPrefix(err.Error(), "user 4242 of this computer needs an access key") {
				t.Errorf("got %v", err)
			}
			check(t, newPolicy(t, "4242").Check(requestFrom(conn)))
		})
	}
}

func TestClosedSocketIsNotRoot(t *testing.T) {
	p := newPolicy(t)
	conn := connect(t, new(net.Dialer), "127.0.0.1:0")
	check(t, conn.CloseWrite())
	check(t, p.Check(requestFrom(conn)))

	check(t, conn.Close())
	if err := p.Check(requestFrom(conn)); !errors.Is(err, errNoSocket) {
		t.Errorf("got %v", err)
	}
}

func TestListenerDoesNotAnswerForClient(t *testing.T) {
	p := newPolicy(t)
	conn := connect(t, new(net.Dialer), "127.0.0.1:0")
	r := requestFrom(conn)
	r.RemoteAddr = conn.RemoteAddr().String() // this process listens there

	if err := p.Check(r); !errors.Is(err, errNoSocket) {
		t.Errorf("got %v", err)
	}
}

// As "curl --interface lo" does.
func TestSocketBoundToInterface(t *testing.T) {
	p := newPolicy(t)
	needtest.Root(t)
	dialer := new(net.Dialer)
	dialer.Control = func(_, _ string, socket syscall.RawConn) error {
		return socket.Control(func(fd uintptr) { check(t, syscall.BindToDevice(int(fd), "lo")) })
	}
	check(t, p.Check(requestFrom(connect(t, dialer, "127.0.0.1:0"))))
}
