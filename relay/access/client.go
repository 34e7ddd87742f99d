// Package access handles authentication: it maps a request to a client and a space, and
// manages the relay's identity key.
package access

import (
	"context"
	"net/http"
	"net/netip"
)

// DefaultSpace is used when a client does not select a space.
const DefaultSpace = "default"

// Client describes the sender of a request.
type Client struct {
	Space    string     // space that the client works in
	Key      string     // ID of the client's key; empty if none
	Remote   netip.Addr // client address
	Loopback bool       // Remote is a loopback address, and the client does not count as a network client
	Owner    bool       // the client sent the owner token or a valid administrator key
	Secure   bool       // the client uses TLS
	Proxied  bool       // the request came through a trusted proxy
	Pinned   bool       // the client's own TLS connection uses the relay's identity certificate
	Foreign  bool       // the client is a web page of an unlisted origin, and has only its key's rights
	Command  bool       // the client calls itself one of Hearth's commands
	Grant    *Grant     // limits the client; nil for the owner token and keyless local clients
}

// Browses reports whether the client only looks at streams, so that its reads change no device's state.
func (v Client) Browses() bool { return v.Owner || v.Command }

type clientKey struct{}

// NewContext returns a copy of ctx that carries v.
func NewContext(ctx context.Context, v Client) context.Context {
	return context.WithValue(ctx, clientKey{}, v)
}

// FromContext returns the client stored in ctx, if any.
func FromContext(ctx context.Context) (v Client, ok bool) {
	v, ok = ctx.Value(clientKey{}).(Client)
	return v, ok
}

type refusedKey struct{}

// withRefused returns a copy of ctx that carries a refused client for [Anonymous].
func withRefused(ctx context.Context, v Client) context.Context {
	v.Owner = false
	if v.Key == "" {
		v.Space = ""
	}
	return context.WithValue(ctx, refusedKey{}, v)
}

// Anonymous describes the sender of an unauthenticated request. Key and Space are set only
// if a known key was refused, so that the refusal can name the device.
func Anonymous(r *http.Request) Client {
	if v, ok := r.Context().Value(refusedKey{}).(Client); ok {
		return v
	}
	remote, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return Client{} // not TCP; treat as remote
	}
	addr := remote.Addr().Unmap()
	return Client{Remote: addr, Loopback: addr.IsLoopback()}
}
