package porttest

import (
	"errors"
	"net"
	"syscall"
	"testing"

	"hearth/internal/testutil/needtest"
)

// DialerOf returns a dialer whose sockets belong to another user. It needs root.
func DialerOf(t testing.TB, uid int) *net.Dialer {
	t.Helper()
	needtest.Root(t)

	return &net.Dialer{Control: func(_, _ string, socket syscall.RawConn) error {
		var chownErr error
		err := socket.Control(func(fd uintptr) { chownErr = syscall.Fchown(int(fd), uid, -1) })
		return errors.Join(err, chownErr)
	}}
}
