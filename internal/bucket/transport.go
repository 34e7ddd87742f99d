package bucket

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
	"syscall"
	"time"

	"golang.org/x/time/rate"

	"hearth/internal/connect/netkit"
)

const (
	dialTimeout = 10 * time.Second

	// stallTimeout ends a connection that transfers nothing. It is shorter than that of the
	// relay's clients, so that they get a refusal.
	stallTimeout = 30 * time.Second

	// patientStallTimeout applies under [Patient]. On a slow uplink, the socket's buffer and
	// the recovery of lost packets hide an upload's progress for longer than stallTimeout.
	patientStallTimeout = 2 * time.Minute

	// limitStep is the most bytes that a limited upload sends at once.
	limitStep = 8 << 10

	// MinLimit is the lowest bandwidth limit in bytes per second. Below it, servers would
	// take parallel uploads for stalled.
	MinLimit = 10_000
)

var errPlainHTTP = errors.New("plain HTTP is allowed only to private addresses: use an https:// endpoint")

// isPrivate excludes link-local addresses, where cloud machines serve their metadata.
func isPrivate(addr netip.Addr) bool {
	addr = addr.Unmap()
	return addr.IsLoopback() || addr.IsPrivate() || netkit.VPNRange.Contains(addr)
}

// requirePrivate checks an address after its name is resolved, before any packet is sent.
func requirePrivate(_, address string, _ syscall.RawConn) error {
	addr, err := netip.ParseAddrPort(address)
	if err != nil || !isPrivate(addr.Addr()) {
		return errPlainHTTP
	}
	return nil
}

// transports separates the connections of requests under [Patient] from the others.
type transports struct{ prompt, patient *http.Transport }

// RoundTrip sends a request over a connection with the timeout for its context.
func (t transports) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Context().Value(patientKey{}) != nil {
		return t.patient.RoundTrip(r)
	}
	return t.prompt.RoundTrip(r)
}

func newTransport(secure bool, timeout time.Duration) *http.Transport {
	const maxIdle = 16
	dialer := &net.Dialer{Timeout: dialTimeout}
	t := &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: maxIdle, IdleConnTimeout: stallTimeout / 2}
	t.ResponseHeaderTimeout = timeout - time.Second // after a stall, the transport would repeat the request
	if secure {
		t.Proxy = http.ProxyFromEnvironment
	} else {
		dialer.Control = requirePrivate
	}

	t.DialContext = func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := dialer.DialContext(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		return netkit.StallConn{Conn: conn, Timeout: timeout}, nil
	}
	return t
}

// limitedReader reads no faster than its limiter allows.
type limitedReader struct {
	ctx     context.Context
	in      io.Reader
	limiter *rate.Limiter
}

func (r limitedReader) Read(p []byte) (int, error) {
	n, err := r.in.Read(p[:min(len(p), limitStep)])
	if err := r.limiter.WaitN(r.ctx, n); err != nil {
		return 0, err
	}
	return n, err
}
