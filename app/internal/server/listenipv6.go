package server

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/netip"

	"hearth/app/internal/config"
)

// ListenIPv6Loopback listens on ::1, for apps that resolve localhost to that address alone.
// Hearth works without it, so a failure is only logged, and the result is nil.
func ListenIPv6Loopback(ctx context.Context, port uint16, log *slog.Logger) net.Listener {
	l, err := ListenAt(ctx, config.ListenAddr{Addr: netip.IPv6Loopback(), Port: port})
	switch {
	case errors.Is(err, errAddrInUse):
		log.Warn("not listening on IPv6: apps that use localhost may reach another program, so give them 127.0.0.1", "error", err)
	case err != nil:
		log.Debug("not listening on IPv6", "error", err)
	}
	return l
}

// isTakenOnIPv6Loopback reports whether a listener has the port on ::1.
func isTakenOnIPv6Loopback(ctx context.Context, port uint16) bool {
	l, err := ListenAt(ctx, config.ListenAddr{Addr: netip.IPv6Loopback(), Port: port})
	if err == nil {
		_ = l.Close()
	}
	return errors.Is(err, errAddrInUse)
}

// serveIPv6Loopback adds ::1 to a relay that listens on IPv4 alone, unless --listen names an
// address. The caller must hold srv.mu.
func (srv *Server) serveIPv6Loopback(ctx context.Context) {
	chosen := srv.settings.Listen.Value
	if chosen != nil && chosen.Addr.IsValid() || len(srv.listeners) == 0 {
		return
	}

	addr := config.ListenerAddr(srv.listeners[0])
	if !addr.Addr.Is4() {
		return
	}

	srv.ipv6Loopback = ListenIPv6Loopback(ctx, addr.Port, srv.log)
	if srv.ipv6Loopback != nil {
		srv.accept(srv.ipv6Loopback)
	}
}

// closeIPv6Loopback frees the port on ::1. The caller must hold srv.mu.
func (srv *Server) closeIPv6Loopback() {
	if srv.ipv6Loopback != nil {
		_ = srv.ipv6Loopback.Close() // an error means that it is already closed
		srv.ipv6Loopback = nil
	}
}
