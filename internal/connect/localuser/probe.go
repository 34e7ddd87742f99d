package localuser

import (
	"context"
	"io"
	"net"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"time"
)

// probeTimeout limits the probe's connection, which a firewall may drop.
const probeTimeout = 2 * time.Second

// holderProgram holds the probe's socket on macOS. It echoes its input, and ends with it.
const holderProgram = "/bin/cat"

// hasLookup caches the probe, so that a later shortage of memory or descriptors opens nothing.
var hasLookup = sync.OnceValue(probe)

// probe reports whether a lookup finds this account behind its own connection. A kernel may lack
// the interface, and a sandbox or an emulator may block it. If probe cannot set up the connection,
// it has learned nothing and reports true, so that the lookups decide.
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

	// macOS may show a process only its own sockets. Finding one of those would prove nothing
	// about the sockets of apps.
	if runtime.GOOS == "darwin" {
		stop, err := handOver(conn.(*net.TCPConn))
		if err != nil {
			return true
		}
		defer stop()
	}

	id, err := lookUp(unmap(client), unmap(server))
	if err != nil {
		return false
	}

	self, err := processID()
	return err == nil && id == self
}

// handOver passes the socket of conn to a child process, and closes conn. The child runs until
// stop is called or this process ends.
func handOver(conn *net.TCPConn) (stop func(), err error) {
	defer conn.Close()
	socket, err := conn.File()
	if err != nil {
		return nil, err
	}
	defer socket.Close()

	child := exec.CommandContext(context.Background(), holderProgram)
	child.ExtraFiles = []*os.File{socket}
	input, err := child.StdinPipe()
	if err != nil {
		return nil, err
	}
	output, err := child.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := child.Start(); err != nil {
		return nil, err
	}

	// A process may be hidden while it loads its program, so wait for an echo. If the child
	// has ended instead, the lookup fails.
	_, _ = input.Write([]byte{0})
	_, _ = io.ReadFull(output, make([]byte, 1))

	return func() {
		_ = input.Close()
		_ = child.Wait() // its result says nothing about the lookup
	}, nil
}
