package admin

import (
	"errors"

	"hearth/relay/protocol"
)

// ErrNotFound is returned when the requested item does not exist.
var ErrNotFound = errors.New("not found")

// ErrNoEvents is returned when a stream holds opaque entries instead of events.
var ErrNoEvents = errors.New("not an event stream")

// ErrCursor is returned for a malformed cursor.
var ErrCursor = protocol.ErrCursor

// ErrBackingUp is returned while another backup is running.
var ErrBackingUp = errors.New("another backup is running; wait until it finishes")
