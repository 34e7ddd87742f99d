package localuser

import (
	"net"
	"os"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/waittest"
)

func TestHandOver(t *testing.T) {
	needtest.Platform(t, "linux", "darwin")
	p := newPolicy(t)
	if _, err := os.Stat(holderProgram); err != nil {
		needtest.Missing(t, "needs %s: %v", holderProgram, err)
	}
	conn := connect(t, new(net.Dialer), "127.0.0.1:0")

	stop, err := handOver(conn.TCPConn)
	check(t, err)
	if _, err := conn.Write(nil); err == nil {
		t.Error("this process still has the connection")
	}
	if err := p.Check(requestFrom(conn)); err != nil {
		t.Errorf("while the child has the socket: %v", err)
	}

	stop()
	waittest.Eventually(t, time.Millisecond, "no process has the socket", func() bool {
		return p.Check(requestFrom(conn)) != nil
	})
}
