package client

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/connect/certs"
	"hearth/relay/client/internal/state"
	"hearth/relay/protocol"
)

// mustResend ends the messages about a lost history. It is not a hint, because apps print only the message.
const mustResend = " (this device may have the only copy of the lost entries, and must send them again)"

// These errors mean that the relay no longer has what this device has read or written. The device may
// have the only copy, so keep the app's data, call [Stream.Reset], and push what the stream lacks.
// After a change of the access key, the first two can also mean that the state file belongs to
// another account. Use [errors.Is] to test for the errors of this package.
var (
	ErrNotFound = errors.New("stream not found on the relay")
	ErrReplaced = errors.New("the stream was replaced by another of the same name" + mustResend)
	ErrAhead    = errors.New("the relay has lost entries, probably in a restore" + mustResend)
	ErrDiverged = errors.New("the relay has a different history, probably after a restore" + mustResend)
)

// withResend adds mustResend to [ErrNotFound], for a stream that the device has used before.
func withResend(err error) error {
	if errors.Is(err, ErrNotFound) {
		return fmt.Errorf("%w"+mustResend, err)
	}
	return err
}

var (
	// ErrWrongPassphrase means that neither the passphrase nor the key opens the stream.
	// If [Stream.Reset] returns it, open the stream with a new state file.
	ErrWrongPassphrase = errors.New("wrong passphrase or stream key")

	// ErrRevoked means that the access key is revoked, expired, unknown or missing.
	ErrRevoked = errors.New("the relay requires a valid access key")

	// ErrQuota means that the space is over its quota or the relay's disk is full.
	ErrQuota = errors.New("no storage left on the relay")

	// ErrNewerEpoch means that a newer version of the app has written to the stream.
	ErrNewerEpoch = errors.New("the stream requires a newer version of the app")

	// ErrCorrupt means that an entry breaks the hash chain, fails authentication or has an
	// unsupported format.
	ErrCorrupt = errors.New("invalid stream data")

	// ErrUnavailable means that the relay is unreachable or busy, or that a request has timed out. A retry may succeed.
	ErrUnavailable = errors.New("the relay is unavailable")

	// ErrWrongRelay means that a server without the identity in [Relay.ID] answers at [Relay.URL], and
	// that no search has found the right relay. The relay was wiped, or another relay has taken its
	// address while it is off. The error also matches [ErrUnavailable], so [Stream.Sync] retries, and
	// passes it only to [Options.OnRetry]. After a wipe, the app must [Pair] again.
	ErrWrongRelay = certs.ErrWrongRelay

	// ErrForbidden means that the access key lacks the permission, or that the relay's owner
	// has erased the stream.
	ErrForbidden = errors.New("the relay refused the request")

	// ErrOutOfPlace means that the stream has grown since a conditional append was prepared.
	ErrOutOfPlace = errors.New("the stream has newer entries")

	// ErrNoBlobs means that the relay is too old for blobs, or is another implementation.
	ErrNoBlobs = errors.New("the relay does not support blobs")

	// ErrBlobNotFound means that the stream exists, but the blob does not.
	ErrBlobNotFound = errors.New("blob not found on the relay")

	// ErrInUse means that another Stream, in any process, has the state file open.
	ErrInUse = state.ErrInUse
)

var errClosed = fmt.Errorf("stream: %w", fs.ErrClosed)

var codeErrors = map[protocol.Code]error{
	protocol.StreamNotFound: ErrNotFound,
	protocol.StreamReplaced: ErrReplaced,
	protocol.CursorAhead:    ErrAhead,
	protocol.CursorDiverged: ErrDiverged,
	protocol.Unauthorized:   ErrRevoked,
	protocol.QuotaExceeded:  ErrQuota,
	protocol.StorageFull:    ErrQuota,
	protocol.EpochBehind:    ErrNewerEpoch,
	protocol.Forbidden:      ErrForbidden,
	protocol.OutOfPlace:     ErrOutOfPlace,
	protocol.BlobNotFound:   ErrBlobNotFound,
	protocol.BadRange:       ErrCorrupt,
}

// maxRetrySeconds caps the delay that a relay can request.
const maxRetrySeconds = 300

// maxMessage limits the characters of a refusal's message. A link's advice for an unreachable relay must fit.
const maxMessage = 1000

// refusalError is an error response from the relay or a proxy.
type refusalError struct {
	status  int
	message string
	retry   time.Duration
	epoch   uint32 // of the stream, with ErrNewerEpoch
	kind    error  // an exported error, or nil

	isProxyLimit bool
}

// proxyLimitAdvice explains a status 413 without a problem code, which the relay always sends.
const proxyLimitAdvice = "a proxy in front of the relay limits the size of requests (HTTP 413); " +
	"raise its limit to 16 MiB, in nginx with client_max_body_size 16m"

func newRefusal(status int, body []byte) *refusalError {
	var p protocol.Problem
	if decoder.Unmarshal(body, &p) != nil || p.Code == "" {
		if status == http.StatusRequestEntityTooLarge {
			return &refusalError{status: status, message: proxyLimitAdvice, isProxyLimit: true}
		}

		p = protocol.Problem{Message: fmt.Sprintf("HTTP %d %s", status, http.StatusText(status))}
		if status == http.StatusNotFound || status == http.StatusMethodNotAllowed {
			p.Message += "; check that the address is a relay's"
		}
	}
	e := &refusalError{status: status, message: escape.StripControls(fmt.Sprintf("%.*s", maxMessage, p.Message)), kind: codeErrors[p.Code]}
	if p.Retry != nil {
		e.retry = time.Duration(min(*p.Retry, maxRetrySeconds)) * time.Second
	}
	if p.Epoch != nil {
		e.epoch = *p.Epoch
	}
	if e.kind == nil && isTemporary(status, p) {
		e.kind = ErrUnavailable
	}
	return e
}

// isTemporary reports whether the same request may succeed later. The protocol has no code for a
// body that stalled or was cut off, so the relay calls it a bad request.
func isTemporary(status int, p protocol.Problem) bool {
	switch status {
	case http.StatusTooManyRequests, http.StatusRequestTimeout:
		return true
	case http.StatusBadRequest:
		return cause.OfMessage(p.Message) == cause.Dropout
	}
	return status >= http.StatusInternalServerError
}

func (e *refusalError) Error() string {
	if e.isProxyLimit || e.CauseCode() == cause.Unreachable {
		return e.message
	}
	if e.kind == nil {
		return "the relay refused the request: " + e.message
	}
	return e.kind.Error() + ": " + e.message
}

func (e *refusalError) Unwrap() error { return e.kind }

func (e *refusalError) CauseCode() cause.Code {
	if e.isProxyLimit {
		return cause.ProxyLimit
	}
	return cause.OfMessage(e.message)
}

func corruptEntry(seq uint64, err error) error {
	return fmt.Errorf("%w: entry %d: %w", ErrCorrupt, seq, err)
}
