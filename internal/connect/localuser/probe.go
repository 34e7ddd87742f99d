package localuser

import (
	"net"
	"sync"
	"time"
)

// probeTimeout limits the probe's connection, which a firewall may drop.
const probeTimeout = 2 * time.Second

// hasLookup caches the probe, so that a later shortage of memory or descriptors opens nothing.
var hasLookup = sync.OnceValue(probe)

// probe reports whether a lookup finds this process behind its own connection. A kernel may lack
// the interface, and a sandbox or an emulator may block it. If probe cannot connect, it has learned
// nothing and reports true, so that the lookups decide.
func probe() bool {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return true
	}
	defer listener.Close()

	conn, err := net.DialTimeout("tcp", listener.Addr().String(), probeTimeout)
	if err != nil {
		return true
	}
	defer conn.Close()
	_, _ = conn.Write([]byte{0}) // as a client has; Wine may not know the process of an unused socket

	client := conn.LocalAddr().(*net.TCPAddr).AddrPort()
	server := conn.RemoteAddr().(*net.TCPAddr).AddrPort()
	id, err := lookUp(unmap(client), unmap(server))
	if err != nil {
		return false
	}

	self, err := processID()
	return err == nil && id == self
}
