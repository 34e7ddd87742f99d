package server

import (
	"hearth/internal/connect/locate"
	"hearth/internal/connect/pairing"
)

// OwnRelay describes the relay to a pairing of this computer, which must not link to itself.
func (srv *Server) OwnRelay() locate.OwnRelay {
	sharing := srv.relay.Sharing().(interface{ HasShortCode(pairing.ShortCode) bool })
	return locate.OwnRelay{ID: srv.relay.ID(), HasShortCode: sharing.HasShortCode}
}
