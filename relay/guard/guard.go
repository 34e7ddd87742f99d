// Package guard provides HTTP admission control: Host, Origin and proxy checks,
// connection limits, memory budgets and transfer deadlines. It runs before
// authentication. [Completion] wraps every server, so a handler must write its status or a body.
package guard

import (
	"fmt"
	"net/http"
	"net/netip"
	"time"
)

// Rules extends the default policy, which accepts only direct, same-origin requests for
// this computer's names and addresses.
type Rules struct {
	// Hosts lists additional allowed host names and addresses, without ports.
	Hosts []string

	// HostNames, if not nil, returns the names and addresses that the relay currently
	// announces. It is called for each request whose Host is otherwise unknown.
	HostNames func() []string

	// OnNetwork, if not nil, reports whether the relay serves the home network. If so,
	// private addresses and this computer's name under a private domain are allowed hosts.
	OnNetwork func() bool

	// AnyHost, if not nil, reports whether a request may have any Host or none, because it
	// carries a secret that a rebinding page lacks. It is not asked about a request with an
	// Origin, whose check relies on Host.
	AnyHost func(*http.Request) bool

	// Forwarded, if not nil, is called for each loopback request whose Host is not a loopback
	// name or address, this computer's host name, or in Hosts. It reports whether to treat the
	// request as a network client's, with the address 0.0.0.0. The host is untrusted text.
	Forwarded func(host string) bool

	// Origins lists allowed web origins as scheme://host[:port].
	Origins []string

	// AdmitForeign passes other origins on to /v1, /blobs/v1 and live sockets, with CORS
	// headers. Any website can then reach the next handler, which must demand an access key
	// if [IsForeign] reports true.
	AdmitForeign bool

	// TrustedProxies lists the peers whose X-Forwarded-For is honored. Requests with
	// forwarding headers from other peers are refused.
	TrustedProxies []netip.Prefix
}

// Guard checks requests against [Rules]. It is safe for concurrent use.
type Guard struct {
	hosts     map[string]struct{}
	hostNames func() []string
	onNetwork func() bool
	anyHost   func(*http.Request) bool
	forwarded func(host string) bool
	origins   map[origin]struct{}
	trusted   []netip.Prefix
	local     localNames

	admitForeign bool
}

// New returns a guard, or an error if a host or origin is invalid.
func New(rules Rules) (*Guard, error) {
	g := &Guard{
		hosts:     make(map[string]struct{}),
		hostNames: rules.HostNames,
		onNetwork: rules.OnNetwork,
		anyHost:   rules.AnyHost,
		forwarded: rules.Forwarded,
		origins:   make(map[origin]struct{}),
		trusted:   rules.TrustedProxies,

		admitForeign: rules.AdmitForeign,
	}
	for _, text := range rules.Hosts {
		name, ok := canonicalHost(text)
		if !ok {
			return nil, fmt.Errorf("%q is not a valid host name or address", text)
		}
		g.hosts[name] = struct{}{}
	}
	for _, text := range rules.Origins {
		o, ok := parseOrigin(text)
		if !ok {
			return nil, fmt.Errorf("%q is not a web origin: use the form https://notes.example", text)
		}
		g.origins[o] = struct{}{}
	}
	return g, nil
}

// Refuser writes the response to a refused request.
type Refuser func(w http.ResponseWriter, r *http.Request, refusal error)

// responseTimeout is the default write deadline: one minute for the longest long
// poll, and another for a slow client to read a short response.
const responseTimeout = 2 * time.Minute

// Handler passes allowed requests to next and calls refuse with a [*RefusedError] for the
// rest. Behind a trusted proxy, RemoteAddr is set to the client's address. Every request
// gets deadlines, so a stalled client cannot hold a connection.
func (g *Guard) Handler(next http.Handler, refuse Refuser) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		setDeadlines(w, r)
		header := w.Header()
		header.Set("X-Content-Type-Options", "nosniff")
		header.Set("Cross-Origin-Resource-Policy", "same-origin")
		if refusal := g.checkHost(r); refusal != nil && !g.allowsAnyHost(r) {
			// Report a forwarder before the owner lists its name, which makes it pass as local.
			if forwardingHeader(r.Header) == "" {
				if resolved := g.resolveForwarder(r); resolved != r {
					r = resolved
					refusal.Message += "; turn on require_keys first, because a listed name counts as this computer"
				}
			}
			refuse(w, r, refusal)
			return
		}
		resolved, secure, refusal := g.resolveClient(r)
		if refusal != nil {
			refuse(w, r, refusal)
			return
		}
		resolved = g.resolveForwarder(resolved)
		kind, refusal := g.checkOrigin(r, secure)
		if refusal != nil {
			refuse(w, r, refusal)
			return
		}

		answered := false
		switch kind {
		case listedOrigin:
			answered = listedPolicy.apply(w, r)
		case foreignOrigin:
			answered = foreignPolicy.apply(w, r)
			resolved = markForeign(resolved)
		case ownOrigin:
		}
		if !answered {
			next.ServeHTTP(w, resolved)
		}
	})
}

// setDeadlines sets default deadlines, which handlers may override.
func setDeadlines(w http.ResponseWriter, r *http.Request) {
	now := time.Now()
	control := http.NewResponseController(w)
	// A writer without deadline support has no connection to protect.
	_ = control.SetWriteDeadline(now.Add(responseTimeout))
	if r.ContentLength != 0 {
		_ = control.SetReadDeadline(now.Add(drainTimeout))
	}
}
