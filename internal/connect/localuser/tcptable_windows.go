package localuser

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"unsafe"

	"golang.org/x/sys/windows"
)

const (
	// ownerModuleAll is the table class TCP_TABLE_OWNER_MODULE_ALL, whose rows have a date.
	ownerModuleAll = 8

	// tableHeaderBytes is the size of the number of rows, with its padding.
	tableHeaderBytes = 8

	// A buffer starts with room for 400 sockets, and ends with room for 400,000.
	minTableBytes = 64 << 10
	maxTableBytes = 64 << 20
)

// connectedStates are the states of a client that can receive a response: MIB_TCP_STATE_ESTAB,
// MIB_TCP_STATE_FIN_WAIT1 and MIB_TCP_STATE_FIN_WAIT2.
var connectedStates = []uint32{5, 6, 7}

var getExtendedTCPTable = windows.NewLazySystemDLL("iphlpapi.dll").NewProc("GetExtendedTcpTable")

// A socket is a row of either TCP table.
type socket struct {
	local, remote netip.AddrPort
	state         uint32
	pid           uint32
	created       windows.Filetime
}

// row4 is MIB_TCPROW_OWNER_MODULE.
type row4 struct {
	State              uint32
	Local, LocalPort   [4]byte
	Remote, RemotePort [4]byte
	PID                uint32
	Created            windows.Filetime
	_                  [16]uint64 // the module
}

func (r row4) socket() socket {
	return socket{
		local:   endpoint(r.Local[:], r.LocalPort),
		remote:  endpoint(r.Remote[:], r.RemotePort),
		state:   r.State,
		pid:     r.PID,
		created: r.Created,
	}
}

// row6 is MIB_TCP6ROW_OWNER_MODULE.
type row6 struct {
	Local      [16]byte
	_          uint32 // the scope
	LocalPort  [4]byte
	Remote     [16]byte
	_          uint32 // the scope
	RemotePort [4]byte
	State      uint32
	PID        uint32
	Created    windows.Filetime
	_          [16]uint64 // the module
}

func (r row6) socket() socket {
	return socket{
		local:   endpoint(r.Local[:], r.LocalPort),
		remote:  endpoint(r.Remote[:], r.RemotePort),
		state:   r.State,
		pid:     r.PID,
		created: r.Created,
	}
}

// endpoint converts an address and a port in network byte order. The port is in the first two bytes.
func endpoint(address []byte, port [4]byte) netip.AddrPort {
	addr, _ := netip.AddrFromSlice(address) // it has 4 or 16 bytes
	return netip.AddrPortFrom(addr.Unmap(), binary.BigEndian.Uint16(port[:]))
}

// findSocket returns the socket that is connected from client to server, or errNoSocket.
func findSocket(client, server netip.AddrPort) (socket, error) {
	if client.Addr().Is4() {
		s, err := searchTable[row4](windows.AF_INET, client, server)
		if !errors.Is(err, errNoSocket) {
			return s, err
		}
	}
	return searchTable[row6](windows.AF_INET6, client, server) // it may list dual-stack sockets too
}

func searchTable[Row interface{ socket() socket }](family uintptr, client, server netip.AddrPort) (socket, error) {
	table, err := readTable(family)
	if err != nil {
		return socket{}, fmt.Errorf("read the TCP table: %w", err)
	}

	rows := table[tableHeaderBytes:]
	for range binary.NativeEndian.Uint32(table) {
		var row Row
		n, err := binary.Decode(rows, binary.NativeEndian, &row)
		if err != nil {
			return socket{}, fmt.Errorf("decode the TCP table: %w", err)
		}
		rows = rows[n:]

		s := row.socket()
		if s.local == client && s.remote == server && slices.Contains(connectedStates, s.state) {
			return s, nil
		}
	}
	return socket{}, errNoSocket
}

// readTable returns the TCP table of an address family.
func readTable(family uintptr) ([]byte, error) {
	if err := getExtendedTCPTable.Find(); err != nil {
		return nil, err
	}

	for capacity := minTableBytes; capacity <= maxTableBytes; capacity *= 4 {
		table := make([]byte, capacity)
		size := uint32(capacity)
		code, _, _ := getExtendedTCPTable.Call(uintptr(unsafe.Pointer(&table[0])), uintptr(unsafe.Pointer(&size)), 0, family, ownerModuleAll, 0) //nolint:gosec // the call fills the buffer

		err := windows.Errno(code)
		if code == 0 {
			return table, nil
		}
		if !errors.Is(err, windows.ERROR_INSUFFICIENT_BUFFER) {
			return nil, err
		}
	}
	return nil, windows.ERROR_INSUFFICIENT_BUFFER
}
