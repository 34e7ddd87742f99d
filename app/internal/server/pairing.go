package server

import "hearth/discovery/locate"

// OwnRelay describes the relay to a pairing of this computer, which must not link to itself.
func (srv *Server) OwnRelay() locate.OwnRelay {
	return locate.OwnRelay{ID: srv.relay.ID(), HasShortCode: srv.relay.HasShortCode}
}
