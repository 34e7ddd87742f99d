package link

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"

	"hearth/discovery/locate"
	"hearth/internal/base/cause"
	"hearth/internal/base/macos"
	"hearth/internal/connect/certs"
	"hearth/internal/connect/netkit"
	"hearth/internal/connect/pairing"
	"hearth/relay/datafolder"
	"hearth/relay/protocol"
)

// Pair redeems a code of either form and returns the credentials. It stores nothing. If the data
// folder is already linked to the same relay, the new key replaces the old one and keeps its name.
// The last three arguments are those of [locate.Resolve].
func Pair(ctx context.Context, folder, code, address string, own locate.OwnRelay) (Credentials, error) {
	target, err := locate.Resolve(ctx, code, address, own)
	if err != nil {
		return Credentials{}, withPairingHint(runtime.GOOS, err)
	}

	request := pairing.Request{Link: true}
	old, err := Load(folder)
	isCopy := datafolder.Original(folder) != "" // the original still needs the old key
	if err == nil && !isCopy && target.Code.Matches(old.RelayID) {
		request.Previous = cmp.Or(old.AdminKey, old.Key)
	}

	var c Credentials
	c.Grant, c.Address, err = target.Pair(ctx, request)
	if refused, ok := errors.AsType[*pairing.RefusedError](err); ok && refused.Code == string(protocol.Unauthorized) {
		err = explainRefusal(ctx, target.Code, address, err)
	}
	if err != nil {
		return Credentials{}, withPairingHint(runtime.GOOS, err)
	}

	c.CA = "" // a link pins the identity, and a saved CA would outlast its replacement
	if manual, err := locate.ParseAddress(address); err == nil && manual == c.Address {
		c.Manual = manual
	}
	return c, nil
}

// explainRefusal returns the error for a refused code, which may have reached a copy of the
// relay that made it.
func explainRefusal(ctx context.Context, code pairing.Code, address string, refusal error) error {
	addr, _ := locate.ParseAddress(address) // pairing has checked it
	if locate.IsLoopback(addr) {
		return refusal
	}

	_, err := locate.Search(ctx, code.Pin())
	copies, ok := errors.AsType[*locate.CopyError](err)
	if !ok {
		return refusal
	}
	return cause.WithHint(
		fmt.Errorf("the code was refused, but it may have reached a copy of the relay: its ID answers at %s", strings.Join(copies.Addrs, ", ")),
		"stop Hearth on the computer that you no longer use, then pair with a new code from the other one",
	)
}

// withPairingHint adds advice to a pairing error on the operating system goos.
func withPairingHint(goos string, err error) error {
	switch {
	case divertedByVPN(err):
		return cause.WithHint(err, vpnAdvice)
	case errors.Is(err, locate.ErrNotFound):
		hint := fmt.Sprintf("check that the relay is shared, that both computers are on the same network, "+
			"and that its firewall and this computer's firewall allow mDNS (UDP port %d); or give the relay's address", netkit.MDNSPort)
		if dialFailed(err) { // the relay is announced
			hint = firewallAdvice
		}
		if goos == "darwin" { // without the permission, a search finds nothing
			hint = macos.LocalNetworkAdvice + "; otherwise " + hint
		}
		return cause.WithHint(err, hint)
	case localNetworkDenied(goos, err):
		return cause.WithHint(err, macos.LocalNetworkAdvice+"; otherwise check the address")
	case errors.Is(err, certs.ErrWrongRelay):
		return cause.WithHint(err, "check the address")
	case dialFailed(err), errors.Is(err, pairing.ErrNoRelay):
		return cause.WithHint(err, "check the address, that the relay is shared, and that its firewall allows Hearth")
	default:
		return err
	}
}
