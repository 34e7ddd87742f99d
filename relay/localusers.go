package relay

import (
	"errors"
	"net/http"

	"hearth/internal/connect/localuser"
	"hearth/relay/guard"
)

var errProxiedUser = localuser.UnknownUser(errors.New("the request came through a proxy"))

// checkLocalUser returns why the account behind a loopback request needs a key, or nil. Any account
// can connect to a proxy, so the proxy's own account does not count.
func (r *Relay) checkLocalUser(req *http.Request) error {
	_, proxied := guard.Transport(req)
	if proxied && !r.localUsers.AdmitsAll() {
		return errProxiedUser
	}
	return r.localUsers.Check(req)
}

// admitsEveryAccount reports whether accounts outside [Options.LocalUsers] need no key, because
// this system cannot tell them apart.
func (r *Relay) admitsEveryAccount() bool { return r.localUsers.Unenforced() && !r.requireKeys.Load() }
