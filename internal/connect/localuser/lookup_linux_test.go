package localuser

import (
	"errors"
	"net"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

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

// Once a closed client has timed out, the accepted socket stays half-closed until the port's next
// user has begun its handshake.
func TestConnectingSocketDoesNotAnswerForClient(t *testing.T) {
	p := newPolicy(t)
	listener := listen(t, "127.0.0.1:0")
	conn := dial(t, new(net.Dialer), listener)

	// A listener that drops all packets keeps the next client in its handshake.
	raw, err := listener.(*net.TCPListener).SyscallConn()
	check(t, err)
	dropAll := &unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}}
	check(t, raw.Control(func(fd uintptr) {
		check(t, unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, dropAll))
	}))

	next, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	check(t, err)
	defer unix.Close(next)
	server := &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: listener.Addr().(*net.TCPAddr).Port}
	if err := unix.Connect(next, server); !errors.Is(err, unix.EINPROGRESS) {
		t.Fatalf("connect: got %v", err)
	}
	client, err := unix.Getsockname(next)
	check(t, err)

	r := requestFrom(conn)
	r.RemoteAddr = "127.0.0.1:" + strconv.Itoa(client.(*unix.SockaddrInet4).Port)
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
