package eventhttp

import (
	"bufio"
	"bytes"
	"fmt"
	"net"
	"net/http"
	"strings"

	"github.com/coder/websocket"

	"hearth/internal/base/cause"
	"hearth/internal/connect/netkit"
	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/guard"
	"hearth/relay/httpkit"
	"hearth/relay/store"
)

// live opens a WebSocket that follows a stream (docs/protocol/events.md, "Following").
func (x *request) live() error { return x.upgrade(nil) }

// upgradeUnauthenticated upgrades a request that failed authentication, and reports
// whether it responded. Browsers cannot read the HTTP error of a handshake and can send a
// key only in the first frame. Requests that the guard refused are never upgraded, nor
// are those that would then send their key unencrypted.
func (x *request) upgradeUnauthenticated(refusal error) bool {
	if cause.Has[*guard.RefusedError](refusal) || cause.Has[*access.HTTPSRequiredError](refusal) || !isUpgrade(x.r) {
		return false
	}
	if err := x.upgrade(refusal); err != nil {
		x.refuse(err)
	}
	return true
}

func isUpgrade(r *http.Request) bool {
	return r.Method == http.MethodGet && strings.EqualFold(r.Header.Get("Upgrade"), "websocket")
}

// mayAuthenticateInHello reports whether the client sent no credential headers. A client
// that can set headers gets no second attempt.
func mayAuthenticateInHello(r *http.Request) bool {
	return r.Header.Get("Authorization") == "" && r.Header.Get(access.SpaceHeader) == ""
}

// upgrade opens a WebSocket. If refusal is not nil, the socket closes with it unless a
// key in the hello resolves it.
func (x *request) upgrade(refusal error) error {
	if !isUpgrade(x.r) {
		x.w.Header().Set("Upgrade", "websocket")
		return invalid("this route requires a WebSocket", automation.FieldError{
			Loc: []string{"header", "Upgrade"}, Msg: "must be websocket", Type: "websocket",
		})
	}
	q := parseQuery(x.r.URL.RawQuery, paramData)
	withoutData := q.withoutData()
	if refusal == nil {
		refusal = q.rejection()
	}
	if !x.handler.gate.Enter() {
		return store.ErrClosed
	}
	s := &socket{
		handler: x.handler, client: x.client, stream: x.stream, upgradePath: x.r.URL.EscapedPath(), withoutData: withoutData,
		bodies: x.handler.options.Bodies.Share(x.r), sending: x.handler.options.Sending.Share(x.r),
		refusal: refusal, final: q.rejection() != nil || !mayAuthenticateInHello(x.r),
	}
	if s.client.Space == "" {
		s.client.Space = access.DefaultSpace // not authenticated yet
	}
	if err := s.accept(x.w, x.r); err != nil {
		x.handler.gate.Leave()
		return err
	}
	x.headerSent = true
	go s.serve() // returning frees the buffers and stack that net/http holds
	return nil
}

// accept performs the WebSocket handshake.
func (s *socket) accept(w http.ResponseWriter, r *http.Request) (err error) {
	writer := &upgradeWriter{ResponseWriter: w, socket: s}
	s.ws, err = websocket.Accept(writer, r, &websocket.AcceptOptions{
		Subprotocols:       []string{automation.Protocol},
		InsecureSkipVerify: true, // the guard has checked the origin
		OnPingReceived:     s.onPing,
		OnPongReceived:     s.onPong,
	})
	if err == nil {
		s.ws.SetReadLimit(maxBody)
		return nil
	}
	if writer.status == 0 {
		return fmt.Errorf("accept WebSocket: %w", err)
	}
	return invalid(fmt.Sprintf("invalid WebSocket handshake: %.200s", bytes.TrimSpace(writer.text)), automation.FieldError{
		Loc: []string{"header"}, Msg: "does not conform to RFC 6455", Type: "websocket",
	})
}

// upgradeWriter intercepts the library's handshake. It captures the hijacked connection,
// or the error text so that it can be sent as JSON.
type upgradeWriter struct {
	http.ResponseWriter
	socket *socket
	status int // HTTP status of a failed handshake
	text   []byte
}

// WriteHeader implements [http.ResponseWriter].
func (h *upgradeWriter) WriteHeader(status int) {
	if status == http.StatusSwitchingProtocols {
		h.ResponseWriter.WriteHeader(status)
		return
	}
	h.status = status
}

// Write implements [http.ResponseWriter].
func (h *upgradeWriter) Write(b []byte) (int, error) {
	h.text = append(h.text, b...)
	return len(b), nil
}

// Buffer sizes in bytes. Most client messages are short, and the library writes only
// control frames.
const (
	readBuffer  = 512
	writeBuffer = 2 + 125
)

// Hijack implements [http.Hijacker]. It gives the library a readConn.
func (h *upgradeWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, err := httpkit.Hijack(h.ResponseWriter)
	if err != nil {
		return nil, nil, err
	}
	c := &readConn{PrefixConn: conn, socket: h.socket}
	h.socket.conn, h.socket.reader = httpkit.Resumable(conn.Conn), c
	return c, bufio.NewReadWriter(bufio.NewReaderSize(c, readBuffer), bufio.NewWriterSize(c, writeBuffer)), nil
}

// readConn is the connection as given to the WebSocket library, which only reads. Its
// writes, all close frames, are queued; Close is a no-op.
type readConn struct {
	netkit.PrefixConn
	socket *socket
	err    error // result of the last read
}

// Read implements [net.Conn].
func (c *readConn) Read(b []byte) (int, error) {
	n, err := c.PrefixConn.Read(b)
	c.err = err
	return n, err
}

// Write implements [net.Conn].
func (c *readConn) Write(b []byte) (int, error) {
	c.socket.closeWith(bytes.Clone(b))
	return len(b), nil
}

// Close implements [net.Conn].
func (c *readConn) Close() error { return nil }
