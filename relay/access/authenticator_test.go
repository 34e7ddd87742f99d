package access

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"go.uber.org/goleak"

	"hearth/relay/protocol"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Local clients need no key and may select a space. Remote clients need an open relay.
// Credentials are always checked.
func TestAuthenticateRequest(t *testing.T) {
	token := NewOwnerToken()
	const localAddr, remoteAddr = "127.0.0.1:5000", "198.51.100.9:5000"
	bearer := func(token string) http.Header { return http.Header{"Authorization": {"Bearer " + token}} }
	local := Client{Space: "default", Remote: netip.MustParseAddr("127.0.0.1"), Loopback: true}
	remote := Client{Space: "default", Remote: netip.MustParseAddr("198.51.100.9")}
	with := func(v Client, change func(*Client)) Client {
		change(&v)
		return v
	}
	for name, tt := range map[string]struct {
		remote string
		header http.Header
		open   bool
		want   Client
		err    any // target for errors.As
	}{
		"local":                    {localAddr, nil, false, local, nil},
		"local, IPv6":              {"[::1]:5000", nil, false, with(local, func(v *Client) { v.Remote = netip.IPv6Loopback() }), nil},
		"local, IPv4-mapped":       {"[::ffff:127.0.0.1]:5000", nil, false, local, nil},
		"local, space":             {localAddr, http.Header{SpaceHeader: {"family"}}, false, with(local, func(v *Client) { v.Space = "family" }), nil},
		"local, owner":             {localAddr, bearer(token), false, with(local, func(v *Client) { v.Owner = true }), nil},
		"local, lowercase scheme":  {localAddr, http.Header{"Authorization": {"bearer " + token}}, false, with(local, func(v *Client) { v.Owner = true }), nil},
		"remote, open":             {remoteAddr, nil, true, remote, nil},
		"remote, closed":           {remoteAddr, nil, false, Client{}, new(*ForbiddenError)},
		"remote, space":            {remoteAddr, http.Header{SpaceHeader: {"family"}}, true, Client{}, new(*ForbiddenError)},
		"remote, default space":    {remoteAddr, http.Header{SpaceHeader: {"default"}}, true, Client{}, new(*ForbiddenError)},
		"remote, owner token":      {remoteAddr, bearer(token), true, Client{}, new(*UnauthorizedError)},
		"remote, unknown key":      {remoteAddr, bearer("efema_12"), true, Client{}, new(*UnauthorizedError)},
		"local, unknown key":       {localAddr, bearer("efema_12"), false, Client{}, new(*UnauthorizedError)},
		"local, token with suffix": {localAddr, bearer(token + "0"), false, Client{}, new(*UnauthorizedError)},
		"local, truncated token":   {localAddr, bearer(token[:len(token)-1]), false, Client{}, new(*UnauthorizedError)},
		"local, empty token":       {localAddr, bearer(""), false, Client{}, new(*UnauthorizedError)},
		"local, empty header":      {localAddr, http.Header{"Authorization": {""}}, false, Client{}, new(*UnauthorizedError)},
		"local, wrong scheme":      {localAddr, http.Header{"Authorization": {"Basic " + token}}, false, Client{}, new(*UnauthorizedError)},
		"local, repeated header":   {localAddr, http.Header{"Authorization": {"Bearer " + token, "Bearer " + token}}, false, Client{}, new(*UnauthorizedError)},
		"local, invalid space":     {localAddr, http.Header{SpaceHeader: {"Family"}}, false, Client{}, new(*protocol.NameError)},
		"local, reserved space":    {localAddr, http.Header{SpaceHeader: {"_relay"}}, false, Client{}, new(*protocol.NameError)},
		"local, empty space":       {localAddr, http.Header{SpaceHeader: {""}}, false, Client{}, new(*protocol.NameError)},
		"local, two spaces":        {localAddr, http.Header{SpaceHeader: {"a", "b"}}, false, Client{}, new(*protocol.NameError)},
		"no address":               {"@", nil, false, Client{}, new(*ForbiddenError)},
		"no address, space":        {"@", http.Header{SpaceHeader: {"a"}}, true, Client{}, new(*ForbiddenError)},
	} {
		t.Run(name, func(t *testing.T) {
			auth := Authenticator{Open: func() bool { return tt.open }, OwnerToken: token}
			r := httptest.NewRequest(http.MethodGet, "/", http.NoBody)
			r.RemoteAddr, r.Header = tt.remote, tt.header
			got, err := auth.Authenticate(r)
			if tt.err != nil {
				if !errors.As(err, tt.err) {
					t.Errorf("error %v, want %T", err, tt.err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tt.want, got, cmpopts.EquateComparable(netip.Addr{})); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// An empty bearer token does not match an unset OwnerToken.
func TestNoOwnerToken(t *testing.T) {
	auth := Authenticator{Open: func() bool { return true }}
	r := httptest.NewRequest(http.MethodGet, "/", http.NoBody)
	r.RemoteAddr = "127.0.0.1:5000"
	r.Header.Set("Authorization", "Bearer ")
	if v, err := auth.Authenticate(r); err == nil {
		t.Errorf("Enter = %+v, want error", v)
	}
}

// AuthenticateKey accepts only the owner token, and only from loopback.
func TestAuthenticateKey(t *testing.T) {
	token := NewOwnerToken()
	local := Client{Space: "family", Remote: netip.MustParseAddr("127.0.0.1"), Loopback: true}
	remote := Client{Space: DefaultSpace, Remote: netip.MustParseAddr("198.51.100.9")}
	owner := local
	owner.Owner = true
	for name, tt := range map[string]struct {
		auth   Authenticator
		client Client
		key    string
		want   Client // zero if refused
	}{
		"owner":             {Authenticator{OwnerToken: token}, local, token, owner},
		"remote owner":      {Authenticator{OwnerToken: token}, remote, token, Client{}},
		"token with suffix": {Authenticator{OwnerToken: token}, local, token + "0", Client{}},
		"bearer prefix":     {Authenticator{OwnerToken: token}, local, "Bearer " + token, Client{}},
		"nothing":           {Authenticator{OwnerToken: token}, local, "", Client{}},
		"no owner token":    {Authenticator{}, local, "", Client{}},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := tt.auth.AuthenticateKey(tt.client, tt.key)
			if tt.want == (Client{}) {
				if _, ok := errors.AsType[*UnauthorizedError](err); !ok {
					t.Errorf("Show = %+v, %v; want an *UnauthorizedError", got, err)
				}
				return
			}
			if err != nil || got != tt.want {
				t.Errorf("Show = %+v, %v; want %+v", got, err, tt.want)
			}
		})
	}
}

// Only authenticated requests reach the next handler, with the client in their context.
func TestHandler(t *testing.T) {
	auth := Authenticator{Open: func() bool { return false }}
	var passed []Client
	var refused []error
	h := auth.Handler(
		http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			v, ok := FromContext(r.Context())
			if !ok {
				t.Error("no client in the context")
			}
			passed = append(passed, v)
		}),
		func(_ http.ResponseWriter, _ *http.Request, err error) { refused = append(refused, err) },
	)
	for _, remote := range []string{"127.0.0.1:5000", "198.51.100.9:5000"} {
		r := httptest.NewRequest(http.MethodGet, "/", http.NoBody)
		r.RemoteAddr = remote
		h.ServeHTTP(httptest.NewRecorder(), r)
	}
	if len(passed) != 1 || !passed[0].Loopback || len(refused) != 1 {
		t.Errorf("passed %v, refused %v", passed, refused)
	}
	if _, ok := FromContext(t.Context()); ok {
		t.Error("FromContext found a client in an empty context")
	}
}

func TestNewOwnerToken(t *testing.T) {
	a, b := NewOwnerToken(), NewOwnerToken()
	if a == b || !strings.HasPrefix(a, "hearth_owner_") || len(a) != len("hearth_owner_")+64 {
		t.Errorf("got %q and %q, want distinct tokens with the prefix and 64 digits", a, b)
	}
}
