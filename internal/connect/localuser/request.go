package localuser

import (
	"cmp"
	"context"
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
	mu      sync.Mutex
	checked time.Time // zero before the first check
	err     error
}

type verdictKey struct{}

// ConnContext prepares the context of a new connection, so that [Policy.Check] looks its account
// up once. Call it from [http.Server.ConnContext].
func ConnContext(ctx context.Context) context.Context {
	return context.WithValue(ctx, verdictKey{}, new(verdict))
}

// Check returns nil if p admits the account that has sent r over loopback. A failed lookup is a
// refusal. The error is a message for the client. Without [ConnContext], each call makes a lookup.
func (p *Policy) Check(r *http.Request) error {
	if p.AdmitsAll() {
		return nil
	}
	v, ok := r.Context().Value(verdictKey{}).(*verdict)
	if !ok {
		return p.check(r)
	}

	v.mu.Lock()
	defer v.mu.Unlock()
	expired := v.err != nil && time.Since(v.checked) > refusalLifetime
	if v.checked.IsZero() || expired {
		v.err = p.check(r)
		v.checked = time.Now()
	}
	return v.err
}

func (p *Policy) check(r *http.Request) error {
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
	return nil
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
