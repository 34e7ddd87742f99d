package reflex

import (
	"maps"
	"slices"
	"strings"
)

// RejectionType is the machine-readable reason for a rejection.
type RejectionType string

// Rejection types. The first six are standard (contract, "Commands"); the rest are
// extensions.
const (
	NotFound            RejectionType = "not_found"
	InvalidState        RejectionType = "invalid_state"
	ValidationFailed    RejectionType = "validation_failed"
	Forbidden           RejectionType = "forbidden"
	DepthExceeded       RejectionType = "depth_exceeded"
	UnsupportedProtocol RejectionType = "unsupported_protocol"
	Unauthorized        RejectionType = "unauthorized"       // missing or unknown key
	TooLarge            RejectionType = "too_large"          // size limit exceeded
	RateLimited         RejectionType = "rate_limited"       // too many requests
	Busy                RejectionType = "busy"               // temporarily out of capacity
	StorageFull         RejectionType = "storage_full"       // the disk is full
	MethodNotAllowed    RejectionType = "method_not_allowed" // wrong HTTP method
	Internal            RejectionType = "internal"           // not caused by the client
)

// statuses maps each rejection type to its HTTP status (contract, "REST").
var statuses = map[RejectionType]int{
	NotFound:            404,
	InvalidState:        409,
	ValidationFailed:    422,
	Forbidden:           403,
	DepthExceeded:       422,
	UnsupportedProtocol: 400,
	Unauthorized:        401,
	TooLarge:            413,
	RateLimited:         429,
	Busy:                503,
	StorageFull:         507,
	MethodNotAllowed:    405,
	Internal:            500,
}

// Status returns the HTTP status for t, or 500 if t is unknown.
func (t RejectionType) Status() int {
	if status, ok := statuses[t]; ok {
		return status
	}
	return statuses[Internal]
}

// RejectionTypes returns all rejection types, sorted.
func RejectionTypes() []RejectionType { return slices.Sorted(maps.Keys(statuses)) }

// Rejection explains why a request was refused. Fields that do not apply are omitted.
type Rejection struct {
	Type    RejectionType `json:"type"`
	Message string        `json:"message"`          // a human-readable description
	Entity  string        `json:"entity,omitempty"` // for not_found: the kind of the missing item
	ID      string        `json:"id,omitempty"`     // for not_found: the ID of the missing item
	Errors  []FieldError  `json:"errors,omitempty"` // for validation_failed: the invalid fields
	Depth   int           `json:"depth,omitempty"`  // for depth_exceeded: the event's depth
	Limit   int64         `json:"limit,omitempty"`  // for depth_exceeded and too_large: the exceeded limit
	Retry   int           `json:"retry,omitempty"`  // for busy and rate_limited: seconds to wait before retrying
}

// Error implements error.
func (r *Rejection) Error() string { return r.Message }

// FieldError describes one invalid field of a request.
type FieldError struct {
	Loc  []string `json:"loc"`  // the path to the field, with array indexes as strings
	Msg  string   `json:"msg"`  // a human-readable description
	Type string   `json:"type"` // a machine-readable code
}

// maxQuotedPath limits the path in an error message, in bytes. Loc is not truncated.
const maxQuotedPath = 100

// Error returns the path and the message.
func (e FieldError) Error() string {
	if len(e.Loc) == 0 {
		return e.Msg
	}
	return truncate(strings.Join(e.Loc, "."), maxQuotedPath) + ": " + e.Msg
}

// truncate shortens text to limit bytes of valid UTF-8 and an ellipsis.
func truncate(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "…"
}
