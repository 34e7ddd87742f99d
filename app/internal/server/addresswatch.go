package server

import (
	"net/netip"
	"slices"
	"time"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/discovery"
	"hearth/internal/base/cause"
	"hearth/internal/base/wake"
	"hearth/internal/connect/netkit"
)

// addressPollInterval is short enough for an address change to show within five seconds.
const addressPollInterval = 2 * time.Second

// maxOwnAddresses limits the addresses of this computer that devices try at once.
const maxOwnAddresses = 24

// watchAddresses tracks changes to the computer's addresses and to the announcement until the server stops.
// It fails the server if the path of the database has changed its target, so that a service restarts on the real data.
func (srv *Server) watchAddresses() {
	var network netkit.Changes
	defer network.Close()
	for {
		select {
		case <-wake.Aligned(addressPollInterval):
			if err := srv.relay.CheckPath(); err != nil {
				srv.fail(cause.WithHint(err, "start Hearth again once its data is in place; what this relay has stored stays in the database that it had opened"))
				return
			}
			srv.refreshState(network.Pending())
			srv.pollAnnouncement()
		case <-srv.quit:
			return
		}
	}
}

// refreshState updates the addresses for devices. It updates the run file and the window if the
// name or URLs have changed.
func (srv *Server) refreshState(networkChanged bool) {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	if !networkChanged && srv.refreshedName != "" && srv.node.DisplayName(srv.refreshedName) == srv.run.Name {
		return
	}

	srv.refreshedName = effectiveValues(srv.settings).Name.Value
	srv.relay.SetAddresses(srv.deviceAddresses())

	state := srv.currentState()
	if state.Name == srv.run.Name && slices.Equal(state.URLs, srv.run.URLs) {
		return
	}
	srv.run = state
	srv.log.Info("address or name changed", "urls", state.URLs, "name", state.Name)
	if err := state.Write(srv.settings.Folder.Value); err != nil {
		srv.log.Warn("cannot update the run file", "error", err)
	}
	srv.changes.send()
}

// setSettings replaces the settings, and makes the next poll refresh the state. The caller must hold srv.mu.
func (srv *Server) setSettings(s config.Settings) {
	srv.settings = s
	srv.refreshedName = ""
}

// currentState returns the run file contents for the announced name and the computer's
// current addresses. The caller must hold srv.mu once srv is shared.
func (srv *Server) currentState() attach.RunFile {
	addrs, values := listenerAddrs(srv.listeners), effectiveValues(srv.settings)
	r := srv.run
	r.Name = srv.node.DisplayName(values.Name.Value)
	r.Open = values.Open.Value
	r.Shared = values.Share.Value
	r.URLs = srv.plainURLs()
	if reachable(addrs) && !r.Open {
		r.URLs = sharedURLs(srv.namedURL(), r.URLs)
	}
	if n := len(r.URLs); n > 0 {
		r.URL = r.URLs[n-1]
	}
	return r
}

// deviceAddresses returns the addresses that the relay reports to devices: those on the home
// network, those on VPNs, and the owner's extra ones. The caller must hold srv.mu once srv is shared.
func (srv *Server) deviceAddresses() (list []string) {
	if len(srv.listeners) == 0 {
		return nil
	}
	p := config.ListenerAddr(srv.listeners[0]) // any other is on loopback
	v := srv.settings.Values()

	var addrs []netip.Addr
	if !p.IsLoopback() {
		addrs = externalAddrs(p, v.Advertise.Value, config.DiscoveryOptions(v.Interfaces.Value))
	}
	if p.IsWildcard() {
		for _, vpn := range discovery.VPNAddresses() {
			if vpn.Addr().Is4() || !p.Addr.Is4() {
				addrs = append(addrs, vpn.Addr())
			}
		}
	}
	for _, addr := range addrs {
		if addr.IsGlobalUnicast() && len(list) < maxOwnAddresses {
			list = append(list, netip.AddrPortFrom(addr, p.Port).String())
		}
	}

	extra, _ := config.ExtraAddresses(v.ExtraAddresses.Value, p.Port) // validated with the settings
	return append(list, extra...)
}
