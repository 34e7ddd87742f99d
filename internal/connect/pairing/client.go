package pairing

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/connect/certs"
)

// timeout limits the whole exchange.
const timeout = 15 * time.Second

// maxRefusalBytes limits the text of a refusal, which any server can send.
const maxRefusalBytes = 300

// ErrNoRelay means that a server accepts the connection, but does not complete a relay's TLS handshake.
var ErrNoRelay = errors.New("the server does not answer as a Hearth relay")

// Pair redeems code at addr (HOST:PORT). It adds the code's secret to request, and sends it only
// after the server has proved the identity in the code, so it is safe to try untrusted
// addresses. Errors include [certs.ErrWrongRelay] and [*RefusedError].
func Pair(ctx context.Context, addr string, code Code, request Request) (Grant, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, relayID, err := dial(ctx, addr, certs.Pinned(code.Pin()))
	if err != nil {
		return Grant{}, err
	}
	defer conn.Close()

	request.Secret = code.Secret()
	resp, err := post(ctx, conn, Path, request)
	if err != nil {
		return Grant{}, err
	}
	defer resp.Body.Close()

	var grant Grant
	if err := readResponse(resp, &grant); err != nil {
		return Grant{}, err
	}
	if grant.Key == "" || grant.RelayID != relayID {
		return Grant{}, errors.New("invalid pairing response: missing key or wrong relay ID")
	}
	return grant, nil
}

// Fetch exchanges short for the long code of the relay at addr (HOST:PORT). The relay's ID must
// start with pin, unless pin is empty. Each call gives the server one guess at the digits, so
// the caller must limit them. Errors include [ErrWrongCode],
// [certs.ErrWrongRelay] and [*RefusedError].
func Fetch(ctx context.Context, addr, pin string, short ShortCode) (Code, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	config := certs.Pinned(pin)
	if pin == "" {
		config.VerifyConnection = verifyAnyIdentity
	}
	conn, relayID, err := dial(ctx, addr, config)
	if err != nil {
		return Code{}, err
	}
	defer conn.Close()

	device := short.initiate(relayID)
	resp, err := post(ctx, conn, ShortPath, device.request())
	if err != nil {
		return Code{}, err
	}
	defer resp.Body.Close()

	var response ShortResponse
	if err := readResponse(resp, &response); err != nil {
		return Code{}, err
	}
	return device.open(response)
}

// verifyAnyIdentity accepts every server that has a relay ID. The exchange then authenticates that ID.
func verifyAnyIdentity(state tls.ConnectionState) error {
	if certs.PeerID(state) == "" {
		return certs.ErrWrongRelay
	}
	return nil
}

// dial connects to addr, and returns the relay ID that the server has proved.
func dial(ctx context.Context, addr string, config *tls.Config) (conn net.Conn, relayID string, err error) {
	dialer := tls.Dialer{Config: config}
	conn, err = dialer.DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, "", fmt.Errorf("pairing with %s: %w", addr, explainDial(err))
	}
	return conn, certs.PeerID(conn.(*tls.Conn).ConnectionState()), nil
}

// IsOtherServer reports whether err shows a server that speaks no TLS, or refuses a relay's handshake with an alert.
func IsOtherServer(err error) bool {
	op, isNetwork := errors.AsType[*net.OpError](err)
	return isNetwork && op.Op == "remote error" || cause.Has[tls.RecordHeaderError](err)
}

// explainDial marks the failure of a TLS handshake with [ErrNoRelay], and leaves other errors as they are.
func explainDial(err error) error {
	op, isNetwork := errors.AsType[*net.OpError](err)
	switch {
	case isNetwork && op.Op == "dial", errors.Is(err, context.Canceled), errors.Is(err, certs.ErrWrongRelay):
		return err
	case isNetwork && IsOtherServer(err): // a TLS alert
		return fmt.Errorf("%w (%w): if that is a reverse proxy, use the relay's own address and port", ErrNoRelay, err)
	case IsOtherServer(err):
		return ErrNoRelay
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%w (no response)", ErrNoRelay)
	}
	return fmt.Errorf("%w (%w)", ErrNoRelay, err)
}

// post sends message as the only request of conn.
func post(ctx context.Context, conn net.Conn, path string, message any) (*http.Response, error) {
	body, err := json.Marshal(message)
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+certs.IdentityName+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/json")

	// A bare transport uses no proxy and follows no redirect.
	transport := http.Transport{
		DisableKeepAlives:      true,
		MaxResponseHeaderBytes: MaxMessageBytes,
		DialTLSContext:         func(context.Context, string, string) (net.Conn, error) { return conn, nil },
	}
	resp, err := transport.RoundTrip(req)
	if err != nil {
		return nil, fmt.Errorf("pairing with %s: %w", conn.RemoteAddr(), err)
	}
	return resp, nil
}

// readResponse decodes a successful response into message, or returns a [*RefusedError].
func readResponse(resp *http.Response, message any) error {
	decoder := json.NewDecoder(io.LimitReader(resp.Body, MaxMessageBytes))
	if resp.StatusCode != http.StatusOK {
		var refused RefusedError
		if decoder.Decode(&refused) != nil || refused.Message == "" {
			refused.Message = fmt.Sprintf("the relay refused to pair (HTTP %d)", resp.StatusCode)
		}
		refused.Message = escape.TerminalLine(escape.Abbreviate(refused.Message, maxRefusalBytes))
		return &refused
	}
	if err := decoder.Decode(message); err != nil {
		return fmt.Errorf("invalid pairing response: %w", err)
	}
	return nil
}
