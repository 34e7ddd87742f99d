package streamhttp

import (
	"io"
	"net"
	"net/http"
	"time"

	"hearth/relay/internal/httpkit"
)

// resume returns a hijacked connection to the server. early holds the first bytes of the
// next request.
func resume(server *http.Server, conn net.Conn, early []byte) {
	_ = conn.SetDeadline(time.Time{}) // the server sets its own deadlines
	l := &singleConnListener{conn: httpkit.WithPrefix(conn, early)}
	_ = server.Serve(l) // returns at the second Accept
	if !l.accepted {
		_ = conn.Close() // the server is shut down
	}
}

// singleConnListener accepts one connection.
type singleConnListener struct {
	conn     net.Conn
	accepted bool
}

func (l *singleConnListener) Accept() (net.Conn, error) {
	if l.accepted {
		return nil, io.EOF
	}
	l.accepted = true
	return l.conn, nil
}

func (*singleConnListener) Close() error { return nil }

func (l *singleConnListener) Addr() net.Addr { return l.conn.LocalAddr() }
