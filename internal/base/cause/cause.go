// Package cause recognizes the cause of an error: by its type within a process, and by a [Code]
// between processes. Only [OfMessage] and [OfStored] look at words, for refusals that have no code.
//
// An error's message says what failed and why. Its hint is the remedy, which the outermost layer adds.
package cause

import "errors"

// A Code names a cause. It travels between processes, so its value never changes.
type Code string

// Causes of failed operations.
const (
	CorruptDatabase Code = "corrupt_database"
	CorruptStream   Code = "corrupt_stream"
	BlobsOffline    Code = "blobs_offline"
	BucketFull      Code = "bucket_full" // the bucket for blobs refuses writes
	Encrypted       Code = "encrypted"   // no given key opens a backup
	NoSpace         Code = "no_space"
	Unreachable     Code = "unreachable" // a link cannot reach its relay
)

// Causes of refused requests.
const (
	Dropout     Code = "dropout" // the body was cut off, or has stalled
	Erased      Code = "erased"
	Expired     Code = "expired"
	LocalOnly   Code = "local_only"
	MissingType Code = "missing_type" // the body is JSON, but no event
	NoKey       Code = "no_key"
	NotAdmin    Code = "not_admin"
	OwnerOnly   Code = "owner_only"
	PairingName Code = "pairing_name"
	ProxyLimit  Code = "proxy_limit" // a proxy has refused the size of the body
	Quota       Code = "quota"
	ReadOnly    Code = "read_only"
	Revoked     Code = "revoked"
	RunEnded    Code = "run_ended" // a worker or a program acts for an attempt that is over
	UnknownHook Code = "unknown_hook"
	UnknownKey  Code = "unknown_key"
	UnknownPath Code = "unknown_path"
	WrongCode   Code = "wrong_code"
	WrongKind   Code = "wrong_kind"
	WrongSpace  Code = "wrong_space"
)

// Causes for which a loopback client without a key is refused.
const (
	OtherUser   Code = "other_user"
	LinkedUser  Code = "linked_user"
	UnknownUser Code = "unknown_user"
	NoSocket    Code = "no_socket"
)

// Codes of the refusals that precede a request. No client receives them.
const (
	TLSFailed         = "tls_failed"
	PairingUnfinished = "pairing_unfinished"
)

// Causes of [TLSFailed].
const (
	Browser         Code = "browser"
	CertificateAge  Code = "certificate_age"
	Closed          Code = "closed"
	ClosedOtherName Code = "closed_other_name"
	Incompatible    Code = "incompatible"
	NoCertificate   Code = "no_certificate"
	OldCA           Code = "old_ca"
	OtherName       Code = "other_name"
	OwnCertificate  Code = "own_certificate"
)

type coded interface {
	error
	CauseCode() Code
}

// Of returns the code of the first error in err's tree that has a CauseCode method, or "".
func Of(err error) Code {
	if e, ok := errors.AsType[coded](err); ok {
		return e.CauseCode()
	}
	return ""
}

// With adds a code to err, and keeps its text.
func With(code Code, err error) error { return &codedError{err, code} }

type codedError struct {
	error
	code Code
}

func (e *codedError) CauseCode() Code { return e.code }

func (e *codedError) Unwrap() error { return e.error }

// Reword returns an error that wraps err, but has another message.
func Reword(err error, message string) error { return &rewordedError{err, message} }

type rewordedError struct {
	err     error
	message string
}

func (e *rewordedError) Error() string { return e.message }

func (e *rewordedError) Unwrap() error { return e.err }

// Has reports whether err or one of its causes has the type E.
func Has[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}
