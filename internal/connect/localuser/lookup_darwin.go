package localuser

import (
	"errors"
	"net/netip"

	"hearth/internal/base/procinfo"
)

var errNotOwn = errors.New("macOS shows Hearth only the open sockets of its own account, and this one is not among them")

// lookUp returns the ID of this process's account if one of that account's processes has connected
// from client to server. It cannot tell another account from a client that has closed its socket.
func lookUp(client, server netip.AddrPort) (string, error) {
	found, err := procinfo.HasConnection(client, server)
	if err != nil {
		return "", err
	}
	if !found {
		return "", errNotOwn
	}
	return processID()
}
