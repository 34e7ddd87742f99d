package guard

import (
	"net/http"
	"slices"
	"strings"
)

// unknownClient is the remote address of a request from a forwarder, which hides the real one.
const unknownClient = "0.0.0.0:0"

// containerHosts are the names under which containers reach the computer that runs them.
var containerHosts = []string{"host.docker.internal", "host.containers.internal"}

// resolveForwarder detects a TCP forwarder on this computer, such as a VPN in userspace mode
// or a container's port mapping. Its connections come from loopback and add no header, so
// only Host tells them from those of local apps. If Rules.Forwarded agrees, the request loses
// its loopback address, and every later check sees a network client.
func (g *Guard) resolveForwarder(r *http.Request) *http.Request {
	if g.forwarded == nil || !addrOf(r.RemoteAddr).IsLoopback() {
		return r
	}

	name, _ := requestHost(r)
	if g.isLocalHost(name) {
		return r
	}

	// A container or script on this computer may send a hook without TLS. It gains no other
	// access. A Compose service name has no dot or colon, and neither has a missing Host.
	if (slices.Contains(containerHosts, name) || !strings.ContainsAny(name, ".:")) && g.allowsAnyHost(r) {
		return r
	}

	if !g.forwarded(name) {
		return r
	}
	resolved := r.Clone(r.Context())
	resolved.RemoteAddr = unknownClient
	return resolved
}
