package phones

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/discovery"
	"hearth/internal/base/cause"
	"hearth/internal/connect/netkit"
	"hearth/relay/guard"
)

const (
	headerTimeout  = 10 * time.Second
	idleTimeout    = 2 * time.Minute
	maxHeaderBytes = 64 << 10 // fits two long paths, percent-encoded

	// closeTimeout limits the wait for requests that hang on a disk.
	closeTimeout = 3 * time.Second

	serviceType = "_hearth-phones._tcp"
)

// listener serves one port, from the first phone until the last revocation expires.
type listener struct {
	server    *Server
	settings  config.Phones
	port      uint16
	serviceID string // names the mDNS service
	localName string // announced by mDNS
	lastHello atomic.Pointer[nameHello]
	page      *page

	http            *http.Server
	gate            *guard.Gate
	closed          chan struct{}
	serving         sync.WaitGroup
	allowedNetworks atomic.Pointer[[]netip.Prefix]
	served          atomic.Pointer[[]netip.Prefix] // of networks; the others get only a refusal

	announcer *discovery.Announcer // nil on other networks
	announced []netip.Addr
}

type connKey struct{}

// listen starts a listener for the data folder with the ID owner. It admits only this computer
// until update is called.
func (s *Server) listen(ctx context.Context, e endpoint, owner string) (*listener, error) {
	l := &listener{server: s, settings: e.Phones, serviceID: serviceID(owner), closed: make(chan struct{})}
	l.localName = discovery.HostName(l.serviceID)
	l.allowedNetworks.Store(new([]netip.Prefix))
	l.served.Store(new([]netip.Prefix))

	secure := &tls.Config{MinVersion: tls.VersionTLS12, GetConfigForClient: l.noteHello}
	rules := guard.Rules{Hosts: append([]string{l.localName}, e.Hosts...), OnNetwork: func() bool { return true }}
	if e.cert != nil {
		secure.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return e.cert.Certificate(), nil }
		rules.HostNames = e.cert.Names
	} else {
		cert, err := selfSigned(s.data, l.localName)
		if err != nil {
			return nil, err
		}
		secure.Certificates = []tls.Certificate{cert}
	}

	checks, err := guard.New(rules)
	if err != nil {
		return nil, err
	}
	tcp, err := server.ListenAt(ctx, e.Listen)
	if err != nil {
		return nil, cause.ReplaceHint(err, "phone_listen in "+config.FileName+" selects another address")
	}

	l.port = config.ListenerAddr(tcp).Port
	l.page = newPage(s.data)
	s.page.Store(l.page)
	l.gate = guard.NewGate()
	l.http = &http.Server{
		Handler:                      &guard.Completion{Next: l.handler(checks), IsWrite: isWrite, Life: l.gate.Life()},
		ConnContext:                  func(ctx context.Context, c net.Conn) context.Context { return context.WithValue(ctx, connKey{}, c) },
		DisableGeneralOptionsHandler: true,
		ReadHeaderTimeout:            headerTimeout,
		IdleTimeout:                  idleTimeout,
		MaxHeaderBytes:               maxHeaderBytes,
		ErrorLog:                     slog.NewLogLogger(slog.Default().Handler(), slog.LevelDebug), // mostly refused certificates
	}

	startTLS := func(c net.Conn) net.Conn { return tls.Server(c, secure) }
	conns := netkit.OptionalTLS(guard.Listener(networkFilter{tcp, &l.allowedNetworks, s.noteRefused}), startTLS, headerTimeout)
	l.serving.Go(func() { _ = l.http.Serve(conns) }) // it retries until it is closed
	go l.recheckUntilClosed()
	return l, nil
}

// update serves the phones' networks and the VPNs, and lets the networks of revoked phones connect.
// It announces the local name on all but the VPNs, because a revoked phone's page may use that name.
func (l *listener) update(e endpoint, reg *registry, revoked []revocation) {
	var networks []netip.Prefix
	for _, p := range reg.Phones {
		networks = append(networks, p.Networks...)
	}
	l.served.Store(new(slices.Concat(networks, e.vpnAddresses)))

	for _, r := range revoked {
		networks = append(networks, r.networks...)
	}
	l.allowedNetworks.Store(new(slices.Concat(networks, e.vpnAddresses)))

	addrs := e.addrsIn(networks)
	if slices.Equal(addrs, l.announced) {
		return
	}

	l.stopAnnouncing()
	l.announced = addrs
	if len(addrs) > 0 {
		service := discovery.Service{Type: serviceType, Name: "Hearth for phones", ID: l.serviceID, Port: int(l.port), Only: addrs}
		l.announcer = discovery.Announce(service, e.Discovery)
	}
}

// serves reports whether r comes from a network that gets more than a refusal.
func (l *listener) serves(r *http.Request) bool {
	conn := r.Context().Value(connKey{}).(net.Conn)
	return admits(*l.served.Load(), ipOf(conn.LocalAddr()), ipOf(conn.RemoteAddr()))
}

func (l *listener) stopAnnouncing() {
	if l.announcer != nil {
		_ = l.announcer.Close() // without a goodbye, the records expire
		l.announcer = nil
	}
}

func (l *listener) close() {
	close(l.closed)
	_ = l.http.Close() // closes the connections in any case
	l.serving.Wait()
	l.stopAnnouncing()

	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	l.gate.Close(ctx, l.page.close)
}

// networkFilter closes connections from other networks before it reads from them.
type networkFilter struct {
	net.Listener
	networks *atomic.Pointer[[]netip.Prefix]
	onRefuse func(remote netip.Addr) // called only for connections to an address that is served
}

func (f networkFilter) Accept() (net.Conn, error) {
	for {
		conn, err := f.Listener.Accept()
		if err != nil {
			return nil, err
		}

		networks := *f.networks.Load()
		local, remote := ipOf(conn.LocalAddr()), ipOf(conn.RemoteAddr())
		if admits(networks, local, remote) {
			return conn, nil
		}

		if admits(networks, local, local) {
			f.onRefuse(remote)
		}
		_ = conn.Close()
	}
}

func ipOf(a net.Addr) netip.Addr { return a.(*net.TCPAddr).AddrPort().Addr().Unmap() }
