package localuser

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"hearth/internal/base/cause"
)

// refusalLifetime is how long a connection keeps a refusal. An app that retries on one connection
// gets in this long after its account has joined a group.
const refusalLifetime = 2 * time.Second

// errNoSocket is the failure of a lookup for a client that has closed its socket, or whose socket
// is in another system, such as a virtual machine.
var errNoSocket = cause.With(cause.NoSocket, errors.New("its socket is closed, or in another system"))

// RefusedError reports an account that a [Policy] does not admit.
type RefusedError struct {
	Name string // of the account, or else its ID
}

func (e *RefusedError) Error() string {
	return "user " + e.Name + " of this computer needs an access key, or an entry in local_users"
}

// CauseCode returns [cause.OtherUser].
func (*RefusedError) CauseCode() cause.Code { return cause.OtherUser }

// A verdict caches the result of [Policy.Check] for one connection.
type verdict struct {
	conn net.Conn // the accepted connection, below any TLS

	mu      sync.Mutex
	checked time.Time // zero before the first check
	err     error
}

type verdictKey struct{}

// ConnContext prepares the context of a new connection, so that [Policy.Check] looks its account
// up once. Call it from [http.Server.ConnContext]. Below any TLS, conn must pass an empty write
// on to its socket.
func ConnContext(ctx context.Context, conn net.Conn) context.Context {
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn()
	}
	return context.WithValue(ctx, verdictKey{}, &verdict{conn: conn})
}

// Check returns nil if p admits the account that has sent r over loopback. A failed lookup is a
// refusal. The error is a message for the client. Without [ConnContext], each call makes a lookup,
// and cannot notice that the client's port has passed to another connection.
func (p *Policy) Check(r *http.Request) error {
	if p.AdmitsAll() {
		return nil
	}
	v, ok := r.Context().Value(verdictKey{}).(*verdict)
	if !ok {
		return p.check(r, nil)
	}

	v.mu.Lock()
	defer v.mu.Unlock()
	expired := v.err != nil && time.Since(v.checked) > refusalLifetime
	if v.checked.IsZero() || expired {
		v.err = p.check(r, v.conn)
		v.checked = time.Now()
	}
	return v.err
}

// check looks up the account of r, which has arrived on conn. conn is nil if it is unknown.
func (p *Policy) check(r *http.Request, conn net.Conn) error {
	server, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	if !ok {
		return nil // no socket has carried the request, so this process has made it
	}
	client, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return UnknownUser(err)
	}

	id, err := lookUp(unmap(client), unmap(server.AddrPort()))
	if err != nil {
		return UnknownUser(err)
	}
	if !p.admits(id) {
		return &RefusedError{Name: nameOf(id)}
	}

	// A request stays readable after its client has gone, and the lookup may have found the port's
	// next user. That user cannot complete a handshake while conn is connected. So the socket is
	// the sender's if it was past its handshake, as lookUp demands, and conn is connected afterwards.
	if conn != nil && !isConnected(conn) {
		return UnknownUser(errNoSocket)
	}
	return nil
}

// isConnected reports whether conn can still send. An empty write sends nothing. It fails after a
// reset, and succeeds if the client has only shut its sending side.
func isConnected(conn net.Conn) bool {
	_, err := conn.Write(nil)
	return err == nil
}

// UnknownUser returns the refusal of a client whose account is unknown because of err.
func UnknownUser(err error) error {
	code := cmp.Or(cause.Of(err), cause.UnknownUser)
	return cause.With(code, fmt.Errorf("an unknown user of this computer needs an access key: %w", err))
}

// unmap returns an address in the form that the lookups compare.
func unmap(a netip.AddrPort) netip.AddrPort {
	return netip.AddrPortFrom(a.Addr().Unmap().WithZone(""), a.Port())
}
