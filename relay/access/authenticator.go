package access

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"hearth/internal/base/cause"
	"hearth/internal/connect/certs"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// SpaceHeader is the header with which a loopback client or an administrator selects a space.
const SpaceHeader = "Hearth-Space"

// Authenticator authenticates requests. By default it
// accepts only loopback clients, and they need no key. All fields but Open are optional.
type Authenticator struct {
	// Open reports whether remote clients are accepted without a key and without TLS.
	Open func() bool

	// OpenGrant returns the grant of remote clients without a key. Ending it disconnects
	// them.
	OpenGrant func() *Grant

	// Shared reports whether remote clients are accepted with a key over TLS. Behind a
	// trusted proxy, they always are.
	Shared func() bool

	// RequireKeys refuses all clients without a key, even if Open returns true.
	RequireKeys bool

	// KeysRequired is like RequireKeys, for a setting that can change.
	KeysRequired func() bool

	// LocalUser returns why the account behind a loopback request needs a key, or nil. An open
	// relay treats such a request as a network client's.
	LocalUser func(*http.Request) error

	// OwnerToken grants owner rights to a loopback client. If it is empty, only
	// administrators have them.
	OwnerToken string

	// Lookup returns the grant of a key, or nil if the key is unknown.
	Lookup func(Digest) *Grant

	// Transport reports whether the client uses TLS, and whether it came through a trusted
	// proxy.
	Transport func(*http.Request) (secure, proxied bool)

	// Foreign reports whether the client is a web page of an unlisted origin. It always needs
	// an access key, and is never the owner.
	Foreign func(*http.Request) bool
}

// Authenticate authenticates r. The error is an [*UnauthorizedError], a [*ForbiddenError], an
// [*HTTPSRequiredError], a [*RateLimitError], or wraps a [*protocol.NameError] if the
// space name is invalid.
func (d *Authenticator) Authenticate(r *http.Request) (Client, error) {
	v := Anonymous(r)
	v.Space = DefaultSpace
	if d.Transport != nil {
		v.Secure, v.Proxied = d.Transport(r)
	}
	v.Foreign = d.Foreign != nil && d.Foreign(r)
	direct := !v.Proxied && !v.Foreign // a link forwards pages over its pinned connection
	v.Pinned = direct && r.TLS != nil && r.TLS.ServerName == certs.IdentityName
	if user, password, basic := r.BasicAuth(); basic {
		if containsKey(user) || containsKey(password) {
			return v, errMisplacedKey
		}
		return v, errBasicPassword
	}
	v.Command = r.UserAgent() == admin.CommandUserAgent

	var err error
	// Check credentials even when none are required, so that a client notices a wrong
	// key.
	if credentials := r.Header.Values("Authorization"); len(credentials) > 0 {
		token := bearerToken(credentials)
		v, err = d.AuthenticateKey(v, token)
		if token == "" && errors.Is(err, errUnknownKey) {
			err = errNotBearer
		}
	} else {
		v, err = d.admitKeyless(v, r)
	}
	if err != nil {
		return v, err
	}
	return selectSpace(v, r.Header.Values(SpaceHeader))
}

// bearerToken returns the token of a single Authorization header (RFC 6750, section 2.1),
// or "".
func bearerToken(headers []string) string {
	scheme, token, _ := strings.Cut(headers[0], " ")
	if len(headers) > 1 || !strings.EqualFold(scheme, "Bearer") {
		return ""
	}
	return token
}

// AuthenticateKey authenticates a key or the owner token. Browser WebSockets, which cannot set
// headers, send it after the request; the result then replaces that of Authenticate. The errors
// are those of Authenticate.
func (d *Authenticator) AuthenticateKey(v Client, key string) (Client, error) {
	v.Key, v.Grant = "", nil
	v.Owner = v.Loopback && !v.Foreign && d.isOwnerToken(key)
	if v.Owner {
		return v, nil
	}
	if d.needsTLS(v) {
		return v, &HTTPSRequiredError{}
	}
	digest, ok := DigestOf(key)
	if ok && d.Lookup != nil {
		v.Grant = d.Lookup(digest)
	}
	if v.Grant == nil {
		return v, errUnknownKey
	}

	device := v.Grant.permissions.AdminOf
	v.Key, v.Space = cmp.Or(device, digest.ID()), v.Grant.permissions.Space
	switch {
	case !d.reachable(v):
		return v, errLocalOnly
	case device != "" && !v.Pinned:
		return v, errNotPinned
	}

	err := v.Grant.Admit()
	v.Owner = device != "" && err == nil
	return v, err
}

func (d *Authenticator) admitKeyless(v Client, r *http.Request) (Client, error) {
	switch {
	case !d.reachable(v):
		return v, errLocalOnly
	case d.needsTLS(v):
		return v, &HTTPSRequiredError{}
	case v.Foreign:
		return v, errForeignNoKey
	case r.URL.Path == "/health":
		return v, nil
	case v.Loopback && !d.requiresKeys():
		return d.admitLocal(v, r)
	case !d.isOpen() && hasMisplacedKey(r):
		return v, errMisplacedKey
	case !d.isOpen():
		return v, errNoKey
	}
	return d.admitOpen(v)
}

// admitLocal admits a loopback client without a key by its account. Every account gets the
// metrics, because a monitor runs under its own.
func (d *Authenticator) admitLocal(v Client, r *http.Request) (Client, error) {
	if d.LocalUser == nil || r.URL.Path == "/metrics" {
		return v, nil
	}

	err := d.LocalUser(r)
	switch {
	case err == nil:
		return v, nil
	case d.isOpen():
		v.Loopback = false
		return d.admitOpen(v)
	case hasMisplacedKey(r):
		return v, errMisplacedKey
	}
	return v, cause.With(cause.Of(err), &UnauthorizedError{err.Error()})
}

// admitOpen admits a network client of an open relay.
func (d *Authenticator) admitOpen(v Client) (Client, error) {
	if d.OpenGrant != nil {
		v.Grant = d.OpenGrant()
	}
	return v, v.Grant.Err()
}

// hasMisplacedKey reports whether a request without Authorization has a key in another header or in its query.
func hasMisplacedKey(r *http.Request) bool {
	for _, values := range r.Header {
		if slices.ContainsFunc(values, containsKey) {
			return true
		}
	}
	return r.Header.Get("X-Api-Key") != "" || containsKey(r.URL.RawQuery)
}

// containsKey checks only for the prefix of a key or an owner token, so a refusal does not reveal whether a key is valid.
func containsKey(text string) bool {
	return strings.Contains(text, keyPrefix) || strings.Contains(text, ownerPrefix)
}

func (d *Authenticator) requiresKeys() bool { return d.RequireKeys || isSet(d.KeysRequired) }

func (d *Authenticator) isOpen() bool { return !d.requiresKeys() && isSet(d.Open) }

// reachable reports whether the relay serves the client's address at all.
func (d *Authenticator) reachable(v Client) bool {
	return v.Loopback || v.Proxied || isSet(d.Shared) || isSet(d.Open)
}

// needsTLS reports whether the client must retry over TLS.
func (d *Authenticator) needsTLS(v Client) bool {
	return !v.Loopback && !v.Secure && !d.isOpen() && d.reachable(v)
}

func isSet(setting func() bool) bool { return setting != nil && setting() }

// selectSpace applies the values of SpaceHeader.
func selectSpace(v Client, headers []string) (Client, error) {
	// Repeated headers combine into a list (RFC 9110, section 5.3), which is an invalid
	// name.
	name := strings.Join(headers, ", ")
	switch {
	case len(headers) == 0, v.Key != "" && name == v.Space:
		return v, nil
	case v.Owner:
	case v.Key != "":
		return v, cause.With(cause.WrongSpace, &ForbiddenError{fmt.Sprintf("this key is valid only in space %q", v.Space)})
	case !v.Loopback:
		return v, &ForbiddenError{"only local clients may select a space"}
	}
	if _, err := protocol.ParseName(name); err != nil {
		return v, fmt.Errorf("invalid %s header: %w", SpaceHeader, err)
	}
	v.Space = name
	return v, nil
}

// Handler passes authenticated requests to next with the [Client] in their context, which
// is cancelled when the client's grant ends. Otherwise it calls refuse with the error from
// Authenticate. Appends are too frequent to watch: next must check [Grant.Err] after the upload.
func (d *Authenticator) Handler(next http.Handler, refuse func(w http.ResponseWriter, r *http.Request, err error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r, release, err := d.admit(r)
		if err != nil {
			refuse(w, r, err)
			return
		}

		defer release()
		next.ServeHTTP(w, r)
	})
}

// admit returns r with its client in the context, also with an error. Without an error, the caller
// must call release when the request ends.
func (d *Authenticator) admit(r *http.Request) (_ *http.Request, release func(), _ error) {
	ctx := r.Context()
	v, err := d.Authenticate(r)
	if err != nil {
		return r.WithContext(withRefused(ctx, v)), nil, err
	}
	if v.Grant == nil || isAppend(r) {
		return r.WithContext(NewContext(ctx, v)), func() {}, nil
	}

	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(v.Grant.life(), cancel)
	release = func() {
		stop()
		cancel()
	}
	return r.WithContext(NewContext(ctx, v)), release, nil
}

func isAppend(r *http.Request) bool {
	return r.Method == http.MethodPost && strings.HasPrefix(r.URL.Path, "/v1/streams/")
}
