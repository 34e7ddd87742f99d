package server

import (
	"context"

	"hearth/app/internal/config"
	"hearth/relay/admin"
)

// AddHook creates a hook and completes its URL.
func (srv *Server) AddHook(ctx context.Context, spec admin.HookSpec) (admin.NewHook, error) {
	hook, err := srv.Service.AddHook(ctx, spec)
	if err != nil {
		return hook, err
	}
	srv.mu.Lock()
	defer srv.mu.Unlock()
	addrs := listenerAddrs(srv.listeners)
	if len(addrs) == 0 { // stopping
		addrs = configuredAddrs(srv.settings)
	}
	return withHookURLs(hook, srv.settings, addrs, srv.relay.ServerName()), nil
}

// configuredAddrs returns the addresses that listen binds.
func configuredAddrs(s config.Settings) []config.ListenAddr {
	addr := s.ListenAddr()
	if addr.IsLoopback() || addr.IsWildcard() {
		return []config.ListenAddr{addr}
	}
	return []config.ListenAddr{addr, {Addr: config.Loopback, Port: addr.Port}}
}

// withHookURLs expands the path of a new hook to URLs. Plain HTTP gets an IP address, because
// small devices do not resolve .local names. HTTPS needs the name in the certificate.
func withHookURLs(hook admin.NewHook, s config.Settings, addrs []config.ListenAddr, serverName string) admin.NewHook {
	v, path := effectiveValues(s), hook.URL
	plain := clientURLs(addrs, v.Advertise.Value, config.DiscoveryOptions(v.Interfaces.Value))
	hook.LocalURL = plain[len(plain)-1] + path
	switch {
	case !onNetwork(v) || !reachable(addrs):
		hook.URL = hook.LocalURL
		hook.Notes = append(hook.Notes, "Only this computer can use the URL. For other senders, share the relay (Devices, or --share), then replace this hook.")
	case v.Open.Value || hook.AllowHTTP:
		hook.URL = plain[0] + path
	default:
		hook.URL = config.NamedURL(serverName, addrs[0].Port) + path
		if cert, _ := s.TLSFiles(); cert == "" {
			hook.Notes = append(hook.Notes, `The sender must resolve .local names and trust the relay's CA certificate ("hearth ca"). `+
				"If it cannot, create a hook that allows plain HTTP (--allow-http).")
		}
	}
	if hook.AllowHTTP {
		hook.Notes = append(hook.Notes, admin.HookHTTPWarning)
	}
	return hook
}
