package server

import (
	"fmt"
	"net/netip"
	"runtime"
	"slices"
	"strings"
	"time"

	"hearth/app/internal/config"
	"hearth/discovery"
	"hearth/internal/base/macos"
	"hearth/internal/connect/netkit"
	"hearth/relay/admin/problem"
)

const (
	// gracePolls is how long the announcement may be missing, as after a start or a change of
	// the network. Counting polls leaves out the time in which the computer sleeps.
	gracePolls = int(20 * time.Second / addressPollInterval)

	// maxSkipped limits the interfaces that a notice names.
	maxSkipped = 3
)

// pollAnnouncement counts how long the announcement is missing, and reports when that becomes a notice.
func (srv *Server) pollAnnouncement() {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	if srv.announcementFailure() == "" {
		srv.unannouncedPolls = 0
		return
	}

	srv.unannouncedPolls++
	if srv.unannouncedPolls != gracePolls {
		return
	}

	for _, n := range srv.notices() { // the relay's own check for problems can be 30 seconds away
		srv.log.Warn("devices cannot find the relay", "code", string(n.Code), "advice", n.Advice)
	}
	srv.changes.send()
}

// announcementFailure returns why the relay is announced nowhere, or "". It is no failure if the
// relay listens on no selected interface, as on a VPN alone. The caller must hold srv.mu.
func (srv *Server) announcementFailure() string {
	state := srv.node.Snapshot()
	if state.Status.Quiet == "" || !srv.listensOn(state.Options) {
		return ""
	}
	return state.Status.Quiet
}

// listensOn reports whether devices may connect through an interface that o selects. The caller
// must hold srv.mu.
func (srv *Server) listensOn(o discovery.Options) bool {
	if !onNetwork(srv.settings.Values()) || len(srv.listeners) == 0 {
		return false
	}

	listen := config.ListenerAddr(srv.listeners[0]) // any other is on loopback
	return slices.ContainsFunc(discovery.Addresses(o), func(addr netip.Addr) bool {
		byWildcard := listen.IsWildcard() && (addr.Is4() || !listen.Addr.Is4())
		return !addr.IsLoopback() && (byWildcard || addr == listen.Addr)
	})
}

// notices explains why devices cannot find the relay. The caller must hold srv.mu.
func (srv *Server) notices() problem.List {
	lan := netkit.LANAddress(srv.run.URLs)
	if lan == "" {
		return srv.skippedNotice()
	}
	if srv.unannouncedPolls < gracePolls {
		return nil
	}

	failure := srv.announcementFailure()
	if failure == "" {
		return nil
	}
	advice := notAnnouncedAdvice(runtime.GOOS, failure, lan, srv.node.Snapshot().PortTaken)
	return problem.List{problem.New(problem.NotAnnounced, "", advice)}
}

// skippedNotice names the skipped interfaces that would give the relay a LAN address. It returns
// nil if there are none. The caller must hold srv.mu.
func (srv *Server) skippedNotice() problem.List {
	var skipped []string
	for _, u := range srv.node.Snapshot().Status.Unused {
		if len(skipped) < maxSkipped && srv.listensOn(discovery.Options{Interfaces: []string{u.Interface}}) {
			skipped = append(skipped, fmt.Sprintf("%s (%s)", u.Interface, u.Reason))
		}
	}
	if len(skipped) == 0 {
		return nil
	}

	advice := "Hearth skips " + strings.Join(skipped, ", ") + ". If your LAN is on a skipped interface, enter its name under " +
		"“Discovery interfaces” in Settings > Advanced, or start the relay with --interface NAME. Otherwise connect the relay to your network."
	return problem.List{problem.New(problem.NoLANAddress, "", advice)}
}

// notAnnouncedAdvice returns the cause and the cure for a relay with the LAN address lan.
func notAnnouncedAdvice(goos, failure, lan string, portTaken bool) string {
	cure := multicastAdvice(goos)
	if portTaken {
		cure = "Stop that program, or configure it to share the port."
	}
	return failure + " " + cure + " Until then, enter the address " + lan + " on the other device."
}

// multicastAdvice says how to unblock multicast on the operating system goos.
func multicastAdvice(goos string) string {
	const unblock = "the local network in the VPN or firewall of the relay's computer."
	if goos == "darwin" {
		return "First " + macos.LocalNetworkAdvice + ". Otherwise allow " + unblock
	}
	return "Allow " + unblock
}
