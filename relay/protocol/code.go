package protocol

import (
	"maps"
	"net/http"
	"slices"
)

// Code is the machine-readable reason for a refusal.
type Code string

// Standard codes of protocol v1 (docs/protocol/v1.md, "Refusals").
const (
	BadRequest           Code = "bad_request"
	StreamNotFound       Code = "stream_not_found"
	NotFound             Code = "not_found"
	MethodNotAllowed     Code = "method_not_allowed"
	StreamReplaced       Code = "stream_replaced"
	CursorAhead          Code = "cursor_ahead"
	CursorDiverged       Code = "cursor_diverged"
	EpochBehind          Code = "epoch_behind"
	TooLarge             Code = "too_large"
	UnsupportedMediaType Code = "unsupported_media_type"
	Internal             Code = "internal"
)

// Extension codes. Clients preserve codes that they do not recognize.
const (
	HostRefused   Code = "host_refused"   // Host does not name this relay
	OriginRefused Code = "origin_refused" // cross-origin browser request
	Forbidden     Code = "forbidden"      // the client lacks permission
	HTTPSRequired Code = "https_required" // plain HTTP is not allowed
	Unauthorized  Code = "unauthorized"   // missing or unknown key
	WrongKind     Code = "wrong_kind"     // opaque entries sent to an event stream
	OutOfPlace    Code = "out_of_place"   // Batch.First is not the next position
	RateLimited   Code = "rate_limited"   // too many requests
	Busy          Code = "busy"           // the relay is temporarily overloaded
	StorageFull   Code = "storage_full"   // the disk is full
	QuotaExceeded Code = "quota_exceeded" // the space is over its quota
	BlobNotFound  Code = "blob_not_found" // the stream exists, but the blob does not
	BadRange      Code = "bad_range"      // the Range header selects no byte of the blob
)

var statuses = map[Code]int{
	BadRequest:           http.StatusBadRequest,
	Unauthorized:         http.StatusUnauthorized,
	Forbidden:            http.StatusForbidden,
	HostRefused:          http.StatusForbidden,
	OriginRefused:        http.StatusForbidden,
	HTTPSRequired:        http.StatusForbidden,
	StreamNotFound:       http.StatusNotFound,
	NotFound:             http.StatusNotFound,
	BlobNotFound:         http.StatusNotFound,
	BadRange:             http.StatusRequestedRangeNotSatisfiable,
	MethodNotAllowed:     http.StatusMethodNotAllowed,
	StreamReplaced:       http.StatusConflict,
	CursorAhead:          http.StatusConflict,
	CursorDiverged:       http.StatusConflict,
	EpochBehind:          http.StatusConflict,
	WrongKind:            http.StatusConflict,
	OutOfPlace:           http.StatusConflict,
	TooLarge:             http.StatusRequestEntityTooLarge,
	UnsupportedMediaType: http.StatusUnsupportedMediaType,
	RateLimited:          http.StatusTooManyRequests,
	Internal:             http.StatusInternalServerError,
	Busy:                 http.StatusServiceUnavailable,
	StorageFull:          http.StatusInsufficientStorage,
	QuotaExceeded:        http.StatusInsufficientStorage,
}

// Status returns the HTTP status for c, or 500 if c is unknown.
func (c Code) Status() int {
	if status, ok := statuses[c]; ok {
		return status
	}
	return http.StatusInternalServerError
}

// Codes returns every code, sorted.
func Codes() []Code { return slices.Sorted(maps.Keys(statuses)) }
