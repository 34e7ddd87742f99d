package procinfo

import (
	"encoding/binary"
	"net/netip"
	"slices"
	"sync/atomic"
)

// sockets are described by a socket_fdinfo.
var sockets = kind{descriptorType: 2, flavor: 3, size: 792}

// The offsets in a socket_fdinfo.
const (
	socketKindOffset = 256 // soi_kind
	remotePortOffset = 264 // insi_fport
	localPortOffset  = 268 // insi_lport
	versionOffset    = 288 // insi_vflag
	remoteAddrOffset = 296 // insi_faddr
	localAddrOffset  = 312 // insi_laddr
	stateOffset      = 344 // tcpsi_state
)

const (
	socketKindTCP = 2 // SOCKINFO_TCP
	versionIPv4   = 1 // INI_IPV4
)

// connectedStates are the states of a client that can receive a response: TSI_S_ESTABLISHED,
// TSI_S_FIN_WAIT_1 and TSI_S_FIN_WAIT_2.
var connectedStates = []uint32{4, 6, 9}

// lastClient is the process that had the last connection found. It often has the next one too.
var lastClient atomic.Int64

// HasConnection reports whether a process of this account has a TCP socket that is connected from
// local to remote. The socket may have shut its sending side. IPv4 addresses must not be mapped.
func HasConnection(local, remote netip.AddrPort) (bool, error) {
	pids, err := processes()
	if err != nil {
		return false, err
	}

	// The last client counts only while it is listed, because another account may have its ID by now.
	if i := slices.Index(pids, int(lastClient.Load())); i > 0 {
		pids[0], pids[i] = pids[i], pids[0]
	}

	for _, pid := range pids {
		for socket := range describe(pid, sockets) {
			if connects(socket, local, remote) {
				lastClient.Store(int64(pid))
				return true, nil
			}
		}
	}
	return false, nil
}

// connects reports whether a socket_fdinfo describes a TCP connection from local to remote.
func connects(socket []byte, local, remote netip.AddrPort) bool {
	socketKind := binary.LittleEndian.Uint32(socket[socketKindOffset:])
	state := binary.LittleEndian.Uint32(socket[stateOffset:])
	if socketKind != socketKindTCP || !slices.Contains(connectedStates, state) {
		return false
	}
	return endpoint(socket, localAddrOffset, localPortOffset) == local &&
		endpoint(socket, remoteAddrOffset, remotePortOffset) == remote
}

// endpoint returns one end of a socket_fdinfo. An IPv4 address is in the last four of 16 bytes.
func endpoint(socket []byte, addrOffset, portOffset int) netip.AddrPort {
	addr := netip.AddrFrom16([16]byte(socket[addrOffset:]))
	if socket[versionOffset]&versionIPv4 != 0 {
		addr = netip.AddrFrom4([4]byte(socket[addrOffset+12:]))
	}
	return netip.AddrPortFrom(addr, binary.BigEndian.Uint16(socket[portOffset:]))
}
