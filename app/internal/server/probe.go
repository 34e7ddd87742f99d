package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"time"

	"hearth/app/internal/config"
	"hearth/discovery/locate"
	"hearth/internal/base/wording"
	"hearth/internal/connect/certs"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

const (
	// probeTimeout limits a health check. A LAN round trip takes a few milliseconds.
	probeTimeout = 2 * time.Second

	// maxAddressBytes limits a typed address: the longest host name (RFC 1035, section
	// 2.3.4) plus scheme and port.
	maxAddressBytes = 300

	// maxHealthBytes limits the part of a response that is read. It fits a refusal.
	maxHealthBytes = 1 << 10

	// healthy is the /health response of a working relay. unhealthy is the prefix of the
	// response of a degraded one.
	healthy   = "ok"
	unhealthy = "not ok"
)

// errShared is the result of probing a relay that responds, but requires a key and TLS.
var errShared = errors.New("the relay requires HTTPS")

// Ask checks whether a relay responds at an address that the user typed. The evidence is the
// answer to one request, now.
func (srv *Server) Ask(ctx context.Context, address string) (admin.Check, error) {
	baseURL, err := parseAddress(address)
	if err != nil {
		return admin.Check{
			Title: "Invalid address", Outcome: admin.OutcomeBad, Detail: wording.ErrorSentence(err),
			Advice: fmt.Sprintf("Enter the address that the other relay shows, such as 192.168.1.5:%d.", config.DefaultPort),
		}, nil
	}
	probeErr := checkHealth(ctx, baseURL)
	if ctx.Err() != nil {
		return admin.Check{}, ctx.Err()
	}
	if errors.Is(probeErr, errShared) {
		return admin.Check{
			Title: config.SecureURL(baseURL), Outcome: admin.OutcomeGood,
			Detail: "A relay responded. It requires a key: enter this address with a pairing code in “Connect to my Hearth”.",
		}, nil
	}
	if probeErr != nil {
		return admin.Check{
			Title: baseURL, Outcome: admin.OutcomeBad, Detail: wording.ErrorSentence(probeErr),
			Advice: "Check that Hearth is running there and shared, that both computers are on the same network, and that no firewall blocks the connection.",
		}, nil
	}
	return admin.Check{
		Title: baseURL, Outcome: admin.OutcomeGood,
		Detail: "A relay responded. Apps can use this address even if discovery does not find it.",
	}, nil
}

// parseAddress converts a typed address to a relay URL. Scheme and port are optional.
// The result uses HTTP, which a relay also answers on its HTTPS port.
func parseAddress(address string) (string, error) {
	address = strings.TrimSpace(address)
	invalid := fmt.Errorf("invalid relay address %.60q", address)
	if len(address) > maxAddressBytes {
		return "", invalid
	}
	if addr, err := netip.ParseAddr(address); err == nil {
		return config.ListenAddr{Addr: addr, Port: config.DefaultPort}.URL(), nil
	}
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	u, err := url.Parse(address)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.User != nil || u.Hostname() == "" {
		return "", invalid
	}
	if u.Port() == "" {
		return config.URLPrefix + net.JoinHostPort(u.Hostname(), strconv.Itoa(config.DefaultPort)), nil
	}
	return config.URLPrefix + u.Host, nil
}

// checkHealth returns nil or errShared if a relay responds at baseURL.
func checkHealth(ctx context.Context, baseURL string) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, baseURL+"/health", http.NoBody)
	if err != nil {
		return err
	}
	client := &http.Client{
		Transport:     &http.Transport{DisableKeepAlives: true}, // no proxy
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	response, err := client.Do(request)
	if unknown, ok := errors.AsType[*net.DNSError](err); ok && unknown.IsNotFound {
		return fmt.Errorf("unknown host %s", unknown.Name)
	}
	if err != nil {
		return fmt.Errorf("no response: %w", errors.Unwrap(err))
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, maxHealthBytes))
	if response.Header.Get("Content-Type") == protocol.MediaType && strings.Contains(string(body), string(protocol.HTTPSRequired)) {
		return errShared
	}
	if err == nil && strings.HasPrefix(string(body), unhealthy) {
		return nil // degraded, but reachable
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("another server responded with %s", response.Status)
	}
	if err != nil || strings.TrimSpace(string(body)) != healthy {
		return errors.New("the server at this address is not a relay")
	}
	return nil
}

// checkIdentity returns nil if the relay with the given ID responds at addr, and
// [certs.ErrWrongRelay] if another server does. The TLS handshake proves the identity, so there
// is no request that the relay could refuse.
func checkIdentity(ctx context.Context, addr config.ListenAddr, id string) error {
	conn, err := locate.Dial(ctx, addr.String(), id)
	_, speaksNoTLS := errors.AsType[tls.RecordHeaderError](err)
	switch {
	case speaksNoTLS, errors.Is(err, certs.ErrWrongRelay):
		return certs.ErrWrongRelay
	case err != nil:
		return fmt.Errorf("no response: %w", err)
	}

	_ = conn.Close() // the result is known
	return nil
}
