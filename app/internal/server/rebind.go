package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	"hearth/app/internal/config"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/relay/admin"
)

// applyNetwork applies the name and network settings and returns a summary. On error the
// relay keeps its previous address. The caller must hold srv.mu.
func (srv *Server) applyNetwork(ctx context.Context, after config.Settings) (string, error) {
	before := srv.settings
	prev, next := effectiveValues(before), effectiveValues(after)
	if err := srv.checkCA(ctx, next); err != nil {
		return "", err
	}
	if to := after.ListenAddr(); to != before.ListenAddr() {
		if to.Port == 0 && prev.Port == next.Port && len(srv.listeners) > 0 {
			to.Port = config.ListenerAddr(srv.listeners[0]).Port // keep the port that clients already use
		}
		// While rebinding, accept remote clients only if both the old and the new
		// settings allow them.
		srv.relay.SetOpen(prev.Open.Value && next.Open.Value)
		if err := srv.rebind(ctx, to); err != nil {
			srv.relay.SetOpen(prev.Open.Value)
			return "", cause.ReplaceHint(err, "") // flags apply only to a start
		}
	}
	srv.setSettings(after)
	srv.relay.SetName(next.Name.Value)
	srv.relay.SetRequireKeys(next.RequireKeys)
	srv.relay.SetShared(next.Share.Value)
	srv.relay.SetOpen(next.Open.Value)
	if !onNetwork(next) {
		srv.remote.closeAll()
	}
	if err := srv.publishState(); err != nil {
		// The change succeeded; only the command line sees stale data.
		srv.log.Warn("cannot update the run file", "error", err)
	}
	return srv.networkSummary(prev, next), nil
}

// rebind moves the listeners to another address. The caller must hold srv.mu.
func (srv *Server) rebind(ctx context.Context, to config.ListenAddr) error {
	srv.closeIPv6Loopback() // it would block a listener on all addresses
	defer srv.serveIPv6Loopback(ctx)

	old := listenerAddrs(srv.listeners)
	listeners, err := listen(ctx, to)
	if err == nil {
		srv.serve(listeners)
		return nil
	}
	if !usesPort(old, to) {
		return err
	}
	// The port is the same, so the old listeners must be closed before the new address
	// can be bound. In-flight requests still complete.
	closeAll(srv.listeners)
	listeners, err = listen(ctx, to)
	if err == nil {
		srv.serve(listeners)
		return nil
	}
	restored, restoreErr := reopen(ctx, old)
	srv.serve(restored)
	if restoreErr != nil {
		srv.fail(fmt.Errorf("cannot listen on the previous address again: %w", restoreErr))
	}
	return err
}

// usesPort reports whether one of the current addresses has the port of target.
func usesPort(current []config.ListenAddr, target config.ListenAddr) bool {
	return slices.ContainsFunc(current, func(p config.ListenAddr) bool { return p.Port == target.Port })
}

// reopen listens on as many of addrs as possible.
func reopen(ctx context.Context, addrs []config.ListenAddr) (listeners []net.Listener, err error) {
	for _, p := range addrs {
		l, listenErr := ListenAt(ctx, p)
		if listenErr != nil {
			err = errors.Join(err, listenErr)
			continue
		}
		listeners = append(listeners, l)
	}
	return listeners, err
}

// networkSummary describes a change of the name or network settings.
func (srv *Server) networkSummary(prev, next admin.Values) string {
	url := srv.run.URL
	if len(srv.run.URLs) > 0 {
		url = srv.run.URLs[0]
	}
	switch {
	case next.Open.Value && !prev.Open.Value:
		return "Everyone on this network can now reach the relay at " + url + "."
	case next.RequireKeys && !prev.RequireKeys:
		return "Every client now needs a key. Restart Hearth to also close the connections that are open on the relay's computer."
	case prev.RequireKeys && !next.RequireKeys:
		return "Apps on the relay's computer no longer need a key."
	case next.Open.Value && next.Share.Value != prev.Share.Value:
		return "The relay is still open: everyone on this network can use it without a key."
	case next.Share.Value && !next.Open.Value && (prev.Open.Value || !prev.Share.Value):
		return "Devices with a key can now reach the relay at " + url + "."
	case onNetwork(prev) && !onNetwork(next):
		return "Only this computer can now reach the relay, at " + url + "."
	case next.Port != prev.Port:
		return "The relay now listens on " + url + "."
	case next.Name != prev.Name:
		return fmt.Sprintf("Relay renamed to %s.", escape.Quote(next.Name.Value))
	case !slices.Equal(next.Interfaces.Value, prev.Interfaces.Value) || !slices.Equal(next.Advertise.Value, prev.Advertise.Value):
		return "Announcement settings updated."
	case next.ExtraAddresses != prev.ExtraAddresses:
		return "Extra addresses saved. Paired devices learn them while they are connected."
	default:
		return "No changes."
	}
}
