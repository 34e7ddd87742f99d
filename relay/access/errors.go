package access

import (
	"fmt"

	"hearth/internal/base/cause"
)

// Challenge is the WWW-Authenticate value of a 401 response (RFC 6750, section 3).
const Challenge = `Bearer realm="hearth"`

// PageNeedsKey is the message for a web page that sends no key.
const PageNeedsKey = `a web page needs an access key: create one with "hearth keys add"`

// UnauthorizedError reports a missing, unknown, expired or revoked key.
type UnauthorizedError struct {
	Reason string
}

func (e *UnauthorizedError) Error() string { return e.Reason }

var (
	// ErrRevoked is the refusal of a revoked key.
	ErrRevoked = cause.With(cause.Revoked, &UnauthorizedError{"this key was revoked: pair the device again, or ask the relay's owner for a new key"})

	// ErrReadOnly is the refusal of a write with a read-only key.
	ErrReadOnly = cause.With(cause.ReadOnly, &ForbiddenError{"this key is read-only: ask the relay's owner for a key with write access"})

	errExpired    = cause.With(cause.Expired, &UnauthorizedError{"this key has expired: pair the device again, or ask the relay's owner for a new key"})
	errUnknownKey = cause.With(cause.UnknownKey, &UnauthorizedError{"unknown key: correct it, or ask the relay's owner for a new key"})
	errNotBearer  = &UnauthorizedError{`malformed Authorization header: send it once, as "Bearer", a space and the key`}
	errNoKey      = cause.With(cause.NoKey, &UnauthorizedError{"this relay requires a key: pair the device, or ask the relay's owner for a key"})
	errNotPinned  = &UnauthorizedError{"an administrator's key is valid only through the link on its computer"}
	errLocalOnly  = cause.With(cause.LocalOnly, &ForbiddenError{"this relay accepts local clients only: its owner can share it with the network"})

	errMisplacedKey = &UnauthorizedError{`the key is in the wrong place: send it in the header "Authorization: Bearer KEY"`}
	errForeignNoKey = &UnauthorizedError{PageNeedsKey}
)

// HTTPSRequiredError reports that a network client used plain HTTP.
type HTTPSRequiredError struct{}

func (*HTTPSRequiredError) Error() string {
	return "this relay requires HTTPS from the network: use https://; a proxy must send X-Forwarded-Proto"
}

// RateLimitError reports that a key has exceeded its rate.
type RateLimitError struct {
	Rate  uint32 // requests per minute
	Retry int    // seconds until the next request is allowed
}

func (e *RateLimitError) Error() string {
	return fmt.Sprintf("this key is limited to %d requests per minute: retry in %d s", e.Rate, e.Retry)
}

var errBasicPassword = &UnauthorizedError{
	`got a Basic password, not "Authorization: Bearer KEY": a proxy that asks for a password must drop the Authorization header`,
}

// ForbiddenError reports that the client lacks permission.
type ForbiddenError struct {
	Reason string
}

func (e *ForbiddenError) Error() string { return e.Reason }

// IdentityError reports an unreadable or invalid identity file.
type IdentityError struct {
	Path string
	Err  error
}

func (e *IdentityError) Error() string {
	return fmt.Sprintf("cannot load the relay's identity key from %s: %v", e.Path, e.Err)
}

// Hint returns the remedy.
func (*IdentityError) Hint() string {
	return `run "hearth verify --repair --restore-identity" to take the key from an encrypted backup, ` +
		"or move the file away to generate a new key, and pair your devices again"
}

func (e *IdentityError) Unwrap() error { return e.Err }
