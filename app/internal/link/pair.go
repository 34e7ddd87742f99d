package link

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"hearth/app/internal/terminal"
	"hearth/discovery"
	"hearth/internal/certs"
	"hearth/internal/pairing"
)

// pairSearches is the number of searches before pairing fails. Multicast is lossy on Wi-Fi.
const pairSearches = 3

// Pair redeems code at the relay's address or, if that is blank, at the relay that it
// finds on the network. It stores nothing.
func Pair(ctx context.Context, code pairing.Code, address string) (Credentials, error) {
	manual, err := ParseAddress(address)
	if err != nil {
		return Credentials{}, err
	}
	if strings.HasPrefix(manual, discovery.HostName(code.Pin())+":") {
		manual = "" // not every system resolves the relay's .local name, but a search finds it
	}
	addr := manual
	for attempt := 0; addr == "" && attempt < pairSearches; attempt++ {
		addr, err = search(ctx, code.Pin())
	}
	if ctx.Err() != nil {
		return Credentials{}, ctx.Err()
	}
	if err != nil {
		return Credentials{}, terminal.WithHint(
			fmt.Errorf("cannot find the relay for this code: %w", err),
			"check the code, the relay's firewall and that both computers are on the same network, or give the relay's address",
		)
	}
	grant, err := pairing.Pair(ctx, addr, code, deviceName())
	if errors.Is(err, certs.ErrWrongRelay) {
		err = terminal.WithHint(err, "check the code and the address")
	}
	if err != nil {
		return Credentials{}, err
	}
	return Credentials{Grant: grant, Address: addr, Manual: manual}, nil
}

// deviceName returns the name to propose to the relay.
func deviceName() string {
	host, _ := os.Hostname() // empty on error
	if name, _, _ := strings.Cut(host, "."); name != "" {
		return name
	}
	return "computer"
}
