package localuser

import (
	"errors"
	"net"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/porttest"
	"hearth/internal/testutil/waittest"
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

// fillAcceptQueue makes listener drop the SYN of each later client, which then stays in its handshake.
func fillAcceptQueue(t *testing.T, listener net.Listener) {
	t.Helper()
	file, err := listener.(*net.TCPListener).File()
	check(t, err)
	defer file.Close()
	fd := int(file.Fd())

	// With a backlog of 0, the queue holds one connection.
	check(t, unix.Listen(fd, 0))
	waiting, err := net.Dial("tcp", listener.Addr().String())
	check(t, err)
	t.Cleanup(func() { waiting.Close() })

	// For a listener, Unacked is the length of the queue.
	waittest.Eventually(t, time.Millisecond, "a full accept queue", func() bool {
		info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
		check(t, err)
		return info.Unacked == 1
	})
}

// Once a closed client has timed out, the accepted socket stays half-closed until the port's next
// user has begun its handshake.
func TestConnectingSocketDoesNotAnswerForClient(t *testing.T) {
	p := newPolicy(t)
	listener := listen(t, "127.0.0.1:0")
	conn := dial(t, new(net.Dialer), listener)
	fillAcceptQueue(t, listener)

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
