package server

import (
	"slices"
	"time"

	"hearth/app/internal/remote"
)

// addressPollInterval is short enough for an address change to show within five seconds.
// A poll takes well under a millisecond.
const addressPollInterval = 2 * time.Second

// watchAddresses tracks changes to the computer's addresses until the server stops.
func (srv *Server) watchAddresses() {
	tick := time.NewTicker(addressPollInterval)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			srv.refreshState()
		case <-srv.quit:
			return
		}
	}
}

// refreshState updates the run file and the window if the name or URLs have changed.
func (srv *Server) refreshState() {
	srv.mu.Lock()
	defer srv.mu.Unlock()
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

// currentState returns the run file contents for the announced name and the computer's
// current addresses. The caller must hold srv.mu once srv is shared.
func (srv *Server) currentState() remote.RunFile {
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
