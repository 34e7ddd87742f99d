package link

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"syscall"

	"hearth/discovery"
	"hearth/discovery/locate"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/base/macos"
	"hearth/internal/connect/certs"
	"hearth/internal/connect/netkit"
	"hearth/internal/connect/pairing"
	"hearth/relay/admin/computer"
)

const (
	vpnAdvice = "a VPN on this computer takes the route to the relay: allow the local network in that VPN, or turn it off"

	movedAdvice = `if its address has changed, enter the new one in Settings > Connection or restart with "hearth link --relay HOST:PORT", and reserve it in your router`
)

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
	return cause.Has[*locate.CopyError](err) || errors.Is(err, certs.ErrWrongRelay) || localNetworkDenied(goos, err)
}

// unreachable returns the message for a connection error on the operating system goos.
func unreachable(goos string, state computer.LinkState, err error) string {
	reason := err.Error()
	abandoned := errors.Is(err, context.Canceled) || errors.Is(err, net.ErrClosed)
	if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() || abandoned {
		reason = "no response"
	} else if e, ok := errors.AsType[*os.SyscallError](err); ok {
		reason = e.Err.Error()
	} else if pairing.IsOtherServer(err) {
		reason = pairing.ErrNoRelay.Error()
	}

	advice := "check that it is running and shared, and that this computer is on its network or VPN; " + movedAdvice
	_, hasCopy := errors.AsType[*locate.CopyError](err)
	switch {
	case hasCopy:
		advice = "start it again; if it has moved for good, stop Hearth on the old computer and restart it on the new one"
	case errors.Is(err, certs.ErrWrongRelay):
		advice = "if Hearth was reinstalled there, pair again with a new code; otherwise " + advice
	case divertedByVPN(err):
		advice = vpnAdvice + "; otherwise check that the relay is running and shared"
	case localNetworkDenied(goos, err):
		advice = macos.LocalNetworkAdvice + "; otherwise " + advice
	}
	return fmt.Sprintf("the relay %s"+cause.UnreachableAt+"%s (%s); %s", escape.Quote(state.Relay), state.Address, reason, advice)
}
