package httpkit

import (
	"crypto/tls"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"time"

	"hearth/internal/connect/netkit"
)

// encryptedHello is the TLS extension encrypted_client_hello. Chromium and Firefox send it in every hello, and libraries do not.
const encryptedHello = 0xfe0d

// OptionalTLS is [netkit.OptionalTLS] with connections that support [SendCoalesced] and [WatchHandshakes].
func OptionalTLS(l net.Listener, config *tls.Config, timeout time.Duration) net.Listener {
	config = config.Clone()
	config.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		transport := hello.Conn.(*tlsTransport)
		transport.sentHello = true
		transport.serverName = hello.ServerName
		transport.browser = slices.Contains(hello.Extensions, encryptedHello)
		return nil, nil
	}

	startTLS := func(conn net.Conn) net.Conn {
		return tls.Server(&tlsTransport{Conn: conn}, config)
	}
	return netkit.OptionalTLS(l, startTLS, timeout)
}

// tlsTransport lies below a TLS connection, and notes how far its client has come. Only the goroutine
// that serves the connection uses these notes.
type tlsTransport struct {
	coalescingConn
	sentHello   bool
	serverName  string // from the hello
	browser     bool
	sentRequest bool
}

// Handshake describes a TLS connection that has ended without a request.
type Handshake struct {
	Client     netip.Addr
	Local      netip.Addr // the address that the client has reached
	ServerName string     // not validated; empty if the client used an address
	Browser    bool       // the hello looks like that of Chromium or Firefox
	Err        error      // nil if the handshake was complete
}

// WatchHandshakes returns a function for [http.Server.ConnState], with a listener from [OptionalTLS].
// It calls unused for each connection whose client sent a TLS hello, but no request.
func WatchHandshakes(unused func(Handshake)) func(net.Conn, http.ConnState) {
	return func(conn net.Conn, state http.ConnState) {
		secure, ok := conn.(*tls.Conn)
		if !ok {
			return
		}

		transport := secure.NetConn().(*tlsTransport)
		if state == http.StateActive {
			transport.sentRequest = true
		}
		if state != http.StateClosed || !transport.sentHello || transport.sentRequest {
			return
		}

		unused(Handshake{
			Client:     addrOf(conn.RemoteAddr()),
			Local:      addrOf(conn.LocalAddr()),
			ServerName: transport.serverName,
			Browser:    transport.browser,
			Err:        secure.Handshake(), //nolint:noctx // returns the saved result
		})
	}
}

// addrOf returns the IP address of a, or the zero value.
func addrOf(a net.Addr) netip.Addr {
	addrPort, _ := netip.ParseAddrPort(a.String())
	return addrPort.Addr().Unmap()
}
