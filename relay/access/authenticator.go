package access

import (
	"fmt"
	"net/http"
	"strings"

	"hearth/relay/protocol"
)

// SpaceHeader is the header with which a loopback client selects a space.
const SpaceHeader = "Hearth-Space"

// Authenticator authenticates requests.
type Authenticator = Door

// Door authenticates requests; new code uses the name [Authenticator]. Loopback clients
// need no key. Remote clients are accepted only while Open returns true.
type Door struct {
	// Open reports whether remote clients are accepted without a key.
	Open func() bool

	// OwnerToken grants owner rights to a loopback client. If it is empty, no client can
	// be the owner.
	OwnerToken string
}

// Enter authenticates r. The error is an [*UnauthorizedError], a [*ForbiddenError], or
// wraps a [*protocol.NameError] if the space name is invalid.
func (d *Door) Enter(r *http.Request) (Client, error) {
	v := Anonymous(r)
	v.Space = DefaultSpace
	// Check credentials even when none are required, so that a client notices a wrong
	// key.
	if credentials := r.Header.Values("Authorization"); len(credentials) > 0 {
		if _, _, basic := r.BasicAuth(); basic {
			return v, errBasicPassword
		}
		if len(credentials) > 1 || !v.Loopback || !d.isOwner(credentials[0]) {
			return v, errUnknownKey
		}
		v.Owner = true
	}
	if !v.Loopback && !d.Open() {
		return v, &ForbiddenError{"this relay accepts local clients only: its owner can open it to the network"}
	}
	spaces := r.Header.Values(SpaceHeader)
	if len(spaces) == 0 {
		return v, nil
	}
	if !v.Loopback {
		return v, &ForbiddenError{"only local clients may select a space"}
	}
	// Repeated headers combine into a list (RFC 9110, section 5.3), which is an invalid
	// name.
	space, err := protocol.ParseName(strings.Join(spaces, ", "))
	if err != nil {
		return v, fmt.Errorf("invalid %s header: %w", SpaceHeader, err)
	}
	v.Space = string(space)
	return v, nil
}

// Show authenticates a key sent after the request, for browser WebSockets, which cannot
// set headers. Its result replaces that of Enter. The error is an [*UnauthorizedError].
func (d *Door) Show(v Client, key string) (Client, error) {
	if !v.Loopback || !d.isOwnerToken(key) {
		return v, errUnknownKey
	}
	v.Owner = true
	return v, nil
}

// Handler passes authenticated requests to next with the [Client] in their context.
// Otherwise it calls refuse with the error from Enter.
func (d *Door) Handler(next http.Handler, refuse func(w http.ResponseWriter, r *http.Request, err error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		v, err := d.Enter(r)
		if err != nil {
			refuse(w, r, err)
			return
		}
		next.ServeHTTP(w, r.WithContext(NewContext(r.Context(), v)))
	})
}
