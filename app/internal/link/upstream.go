package link

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/fxamacker/cbor/v2"

	"hearth/discovery/locate"
	"hearth/internal/base/version"
	"hearth/internal/connect/certs"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

const (
	// probeTimeout is how long the relay may be silent on all connections before it counts as unreachable.
	probeTimeout = 5 * time.Second

	// maxProbeBytes limits the response to a probe.
	maxProbeBytes = 64 << 10

	// maxReported limits the relay's addresses, which the link stores and tries at once.
	maxReported = 32

	// maxIdleConns lets concurrent apps reuse connections instead of repeating handshakes.
	maxIdleConns = 128
)

var errKeyRefused = errors.New("the relay refuses the key")

// dialError reports that a request was not sent.
type dialError struct{ error }

func (e dialError) Unwrap() error { return e.error }

// upstream holds the connections to the relay at one address.
type upstream struct {
	addr     string
	relayID  string
	progress progress
	requests *http.Transport
	active   atomic.Int64 // requests in flight
	home     atomic.Bool  // whether the newest connection stays on the home network

	reports bool               // whether the relay serves [admin.DevicePath]
	report  admin.DeviceStatus // from the last probe that got one

	refusedUser atomic.Pointer[string] // for the next probe; see [admin.RefusedUserParam]

	// probes keeps a connection of its own, which is at least as old as the others. When
	// sleep or an address change breaks them silently, it breaks too.
	probes *http.Transport

	ctx    context.Context // ends the requests in flight
	cancel context.CancelFunc
}

func newUpstream(addr, relayID string) *upstream {
	ctx, cancel := context.WithCancel(context.Background())
	u := &upstream{addr: addr, relayID: relayID, ctx: ctx, cancel: cancel}

	// A bare transport uses no proxy and follows no redirect.
	u.requests = &http.Transport{
		DialTLSContext:        func(context.Context, string, string) (net.Conn, error) { return u.dial() },
		DisableCompression:    true,
		MaxIdleConnsPerHost:   maxIdleConns,
		IdleConnTimeout:       idleTimeout / 2, // closes a connection before the relay does
		ExpectContinueTimeout: time.Second,
	}
	u.probes = u.requests.Clone()
	return u
}

// dial is like [locate.Dial], but waits while other connections make progress. It returns a
// dialError.
func (u *upstream) dial() (net.Conn, error) {
	ctx, cancel := u.progress.withTimeout(u.ctx, locate.DialTimeout, nil)
	defer cancel()

	tcp, err := new(net.Dialer).DialContext(ctx, "tcp", u.addr)
	if err != nil {
		return nil, dialError{err}
	}
	u.progress.track(tcp.(*net.TCPConn)) // its round-trip time extends the timeout

	conn := tls.Client(tcp, certs.Pinned(u.relayID))
	if err := conn.HandshakeContext(ctx); err != nil {
		_ = tcp.Close() // a canceled handshake has closed it
		return nil, dialError{err}
	}
	u.home.Store(staysHome(conn))
	return conn, nil
}

// close ends all requests and closes the connections. u may be nil.
func (u *upstream) close() {
	if u != nil {
		u.cancel()
		u.requests.CloseIdleConnections()
		u.probes.CloseIdleConnections()
	}
}

// probe checks that the relay responds, and updates u.report if the relay offers one. It returns
// errKeyRefused if key is no longer valid.
func (u *upstream) probe(ctx context.Context, key string) error {
	if !u.reports {
		r, err := u.send(ctx, http.MethodGet, "/v1/limits", key)
		if err != nil || r.header.Get(admin.DeviceHeader) == "" {
			return err
		}
	}

	path := admin.DevicePath
	if name := u.refusedUser.Swap(nil); name != nil {
		path += "?" + url.Values{admin.RefusedUserParam: {*name}}.Encode()
	}

	r, err := u.send(ctx, http.MethodGet, path, key)
	if err != nil {
		return err
	}
	u.reports = r.status != http.StatusNotFound

	var report admin.DeviceStatus
	if r.status == http.StatusOK && json.Unmarshal(r.body, &report) == nil {
		report.Addresses = report.Addresses[:min(len(report.Addresses), maxReported)]
		report.Version = version.Clean(report.Version)
		u.report = report
	}
	return nil // apps handle a busy relay themselves
}

type reply struct {
	status int
	header http.Header
	body   []byte
}

// send makes one of the link's own requests and reads the response. Of the relay's refusals, only
// those that deny access are errors.
func (u *upstream) send(ctx context.Context, method, path, key string) (reply, error) {
	start := time.Now()
	ctx, cancel := u.progress.withTimeout(ctx, probeTimeout, u.progress.closeDead)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, "https://"+certs.IdentityName+path, http.NoBody)
	if err != nil {
		return reply{}, err
	}
	req.Header.Set("Authorization", "Bearer "+key)
	req.Header.Set(admin.VersionHeader, version.Current)
	resp, err := u.probes.RoundTrip(req)
	if err != nil {
		return reply{}, err
	}
	defer resp.Body.Close()
	u.progress.confirm(start)

	body, err := io.ReadAll(io.LimitReader(resp.Body, maxProbeBytes))
	switch resp.StatusCode {
	case http.StatusUnauthorized:
		err = errKeyRefused
	case http.StatusForbidden: // the relay is no longer shared
		problem := protocol.Problem{Message: resp.Status}
		if cbor.Unmarshal(body, &problem) != nil {
			_ = json.Unmarshal(body, &problem) // falls back to the status
		}
		err = fmt.Errorf("%.200s", problem.Message)
	}
	return reply{resp.StatusCode, resp.Header, body}, err
}
