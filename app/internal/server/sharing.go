package server

import (
	"context"
	"slices"

	"hearth/app/internal/config"
	"hearth/relay/admin"
)

// ShareInfo adds the relay's addresses to its CA. The welcome page gets an IP address,
// because not every phone resolves .local names.
func (srv *Server) ShareInfo(ctx context.Context) (admin.ShareInfo, error) {
	info, err := srv.Service.ShareInfo(ctx)
	srv.mu.Lock()
	defer srv.mu.Unlock()
	if urls := srv.plainURLs(); len(urls) > 0 {
		info.URL, info.PageURL = srv.namedURL(), urls[0]+"/"
	}
	return info, err
}

func onNetwork(v admin.Values) bool { return v.Share.Value || v.Open.Value }

// effectiveValues returns the settings as clients experience them: an open relay that
// requires keys is shared.
func effectiveValues(s config.Settings) admin.Values {
	v := s.Values()
	if v.Open.Value && s.RequireKeys() {
		v.Open.Value, v.Share.Value = false, true
	}
	return v
}

// checkCA loads or creates the CA of a shared relay, so that the owner sees a failure
// before a device does.
func (srv *Server) checkCA(ctx context.Context, v admin.Values) error {
	if !v.Share.Value {
		return nil
	}
	_, err := srv.Service.ShareInfo(ctx)
	return err
}

// plainURLs returns the relay's HTTP URLs, with loopback last. The caller must hold srv.mu.
func (srv *Server) plainURLs() []string {
	v := srv.settings.Values()
	return clientURLs(listenerAddrs(srv.listeners), v.Advertise.Value, config.DiscoveryOptions(v.Interfaces.Value))
}

// namedURL returns the URL that matches the relay's certificate. The caller must hold
// srv.mu, and the relay must be listening.
func (srv *Server) namedURL() string {
	return config.NamedURL(srv.relay.ServerName(), config.ListenerAddr(srv.listeners[0]).Port)
}

// sharedURLs returns named followed by plain, with HTTPS for all but the loopback URL.
func sharedURLs(named string, plain []string) []string {
	urls := []string{named}
	for i, url := range plain {
		if i < len(plain)-1 {
			url = config.SecureURL(url)
		}
		urls = append(urls, url)
	}
	return slices.Compact(urls)
}
