package localuser

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// loopbackIndex is the interface lo in every network namespace. A request that names it also finds
// a socket that is bound to it.
const loopbackIndex = 1

// socketID is inet_diag_sockid of sock_diag(7). Ports and addresses are in network byte order.
type socketID struct {
	LocalPort, RemotePort [2]byte
	Local, Remote         [16]byte
	Interface             uint32
	Cookie                uint64
}

// diagRequest is a netlink message with an inet_diag_req_v2.
type diagRequest struct {
	Header           unix.NlMsghdr
	Family, Protocol uint8
	_                [2]byte
	States           uint32
	ID               socketID
}

// diagReply is a netlink message with an inet_diag_msg.
type diagReply struct {
	Header     unix.NlMsghdr
	_          uint8 // the family
	State      uint8
	_          [2]byte // timers
	ID         socketID
	_          [12]byte // a timer and the queues
	UID, Inode uint32
}

// connectedStates are the states of a client that can receive a response. BPF shares their numbers with TCP.
var connectedStates = []uint8{unix.BPF_TCP_ESTABLISHED, unix.BPF_TCP_FIN_WAIT1, unix.BPF_TCP_FIN_WAIT2}

var errUnmapped = errors.New("the user is outside Hearth's user namespace, as with PrivateUsers=yes or in a rootless container")

// lookUp returns the ID of the account whose socket is connected from client to server.
func lookUp(client, server netip.AddrPort) (string, error) {
	reply, err := exchange(newRequest(client, server))
	if errors.Is(err, unix.ENOENT) {
		return "", errNoSocket
	}
	if err != nil {
		return "", fmt.Errorf("sock_diag: %w", err)
	}

	// A closed socket has no inode, and may report root as its user. Once it is gone, the kernel
	// answers with the port's next user, which may be listening or connecting.
	if reply.Inode == 0 || !slices.Contains(connectedStates, reply.State) {
		return "", errNoSocket
	}

	id := strconv.FormatUint(uint64(reply.UID), 10)
	if id == unmappedID() {
		return "", errUnmapped
	}
	return id, nil
}

// newRequest returns the request for exactly one socket, which the kernel finds without a scan.
func newRequest(client, server netip.AddrPort) diagRequest {
	r := diagRequest{
		Header:   unix.NlMsghdr{Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST},
		Family:   unix.AF_INET6,
		Protocol: unix.IPPROTO_TCP,
		States:   math.MaxUint32,
		ID:       socketID{Interface: loopbackIndex, Cookie: math.MaxUint64}, // any cookie
	}
	r.Header.Len = uint32(binary.Size(r))
	if client.Addr().Is4() {
		r.Family = unix.AF_INET
	}

	binary.BigEndian.PutUint16(r.ID.LocalPort[:], client.Port())
	binary.BigEndian.PutUint16(r.ID.RemotePort[:], server.Port())
	copy(r.ID.Local[:], client.Addr().AsSlice())
	copy(r.ID.Remote[:], server.Addr().AsSlice())
	return r
}

// exchange sends a request to the kernel, which queues its reply before the call returns.
func exchange(request diagRequest) (reply diagReply, err error) {
	message, err := binary.Append(nil, binary.NativeEndian, request)
	if err != nil {
		return reply, err
	}

	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return reply, err
	}
	defer unix.Close(fd) //nolint:errcheck // nothing is left to send

	if err := unix.Sendto(fd, message, 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}); err != nil {
		return reply, err
	}
	message = make([]byte, binary.Size(reply)) // the kernel drops the attributes that follow
	n, _, err := unix.Recvfrom(fd, message, unix.MSG_DONTWAIT)
	if err != nil {
		return reply, err
	}

	// An error quotes the request, so it is as long as a reply.
	if _, err := binary.Decode(message[:n], binary.NativeEndian, &reply); err != nil {
		return reply, err
	}
	if reply.Header.Type != unix.SOCK_DIAG_BY_FAMILY {
		code := int32(binary.NativeEndian.Uint32(message[unix.SizeofNlMsghdr:]))
		return reply, unix.Errno(-code)
	}
	return reply, nil
}

// unmappedID returns the ID that the kernel reports for all accounts outside this process's user
// namespace, or "" if the namespace has every account. That ID must never match an entry.
var unmappedID = sync.OnceValue(func() string {
	mapping, _ := os.ReadFile("/proc/self/uid_map") // without the file, assume a namespace
	if slices.Equal(strings.Fields(string(mapping)), []string{"0", "0", "4294967295"}) {
		return ""
	}

	id, _ := os.ReadFile("/proc/sys/kernel/overflowuid") // without the file, assume the default
	return cmp.Or(string(bytes.TrimSpace(id)), "65534")
})
