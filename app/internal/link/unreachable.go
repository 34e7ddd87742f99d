package link

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"syscall"

	"hearth/discovery"
	"hearth/discovery/locate"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/base/macos"
	"hearth/internal/base/wording"
	"hearth/internal/connect/certs"
	"hearth/internal/connect/netkit"
	"hearth/internal/connect/pairing"
	"hearth/relay/admin/computer"
)

const (
	vpnAdvice = "a VPN on this computer takes the route to the relay: allow the local network in that VPN, or turn it off"

	firewallAdvice = "allow Hearth in the firewall of the relay's computer"
)

// blockedError is the failure to reach a relay that has just answered an mDNS query.
type blockedError struct{ error }

func (e blockedError) Unwrap() error { return e.error }

// dialFailed reports whether err is a failure to open a connection.
func dialFailed(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "dial"
}

// divertedByVPN reports whether err is a failure to dial an address in this computer's subnet,
// whose route leaves through a VPN.
func divertedByVPN(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	if !ok || op.Op != "dial" {
		return false
	}
	tcp, _ := op.Addr.(*net.TCPAddr)
	relay := tcp.AddrPort().Addr().Unmap()
	if !discovery.Neighbour(relay, discovery.Options{}) {
		return false
	}

	source := netkit.RouteSource(relay)
	return slices.ContainsFunc(discovery.VPNAddresses(), func(vpn netip.Prefix) bool { return vpn.Addr() == source })
}

// localNetworkDenied reports whether err may mean that the Local Network permission is
// missing. macOS reports that as "no route to host".
func localNetworkDenied(goos string, err error) bool {
	return goos == "darwin" && errors.Is(err, syscall.EHOSTUNREACH)
}

// needsUser reports whether a connection error on the operating system goos is more than an outage.
func needsUser(goos string, err error) bool {
	isOtherRelay := cause.Has[*locate.CopyError](err) || errors.Is(err, certs.ErrWrongRelay)
	return isOtherRelay || cause.Has[blockedError](err) || localNetworkDenied(goos, err)
}

// unreachable returns state after a connection error on the operating system goos.
func unreachable(goos string, state computer.LinkState, err error) computer.LinkState {
	reason := err.Error()
	abandoned := errors.Is(err, context.Canceled) || errors.Is(err, net.ErrClosed)
	if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() || abandoned {
		reason = "no response"
	} else if e, ok := errors.AsType[*os.SyscallError](err); ok {
		reason = e.Err.Error()
	} else if pairing.IsOtherServer(err) {
		reason = pairing.ErrNoRelay.Error()
	}

	advice := []string{
		"check that the relay is running and shared, and that this computer is on its network or VPN",
		"if its address has changed, enter the new one in Settings > Connection",
	}
	command := ` or restart with "hearth link --relay HOST:PORT", and reserve it in your router` // continues the last step
	if cause.Has[blockedError](err) {
		advice = []string{firewallAdvice + ", because the relay is announced on this network but does not answer"}
		command = ""
	}

	switch {
	case cause.Has[*locate.CopyError](err):
		advice = []string{"start the relay again", "if it has moved for good, stop Hearth on the old computer and restart it on the new one"}
		command = ""
	case errors.Is(err, certs.ErrWrongRelay):
		advice[0] = "if Hearth was reinstalled there, pair again with a new code; otherwise " + advice[0]
	case divertedByVPN(err):
		advice = []string{vpnAdvice, "otherwise check that the relay is running and shared"}
		command = ""
	case localNetworkDenied(goos, err):
		advice[0] = macos.LocalNetworkAdvice + "; otherwise " + advice[0]
	}

	failure := fmt.Sprintf("the relay %s"+cause.UnreachableAt+"%s (%s)", escape.Quote(state.Relay), state.Address, reason)
	state.Status = computer.LinkUnreachable
	state.Message = failure + "; " + strings.Join(advice, "; ") + command
	state.Reason = wording.Sentence(failure)

	for i, step := range advice {
		advice[i] = wording.Sentence(step)
	}
	state.Advice = strings.Join(advice, " ")
	return state
}
