package automation

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"hearth/relay/protocol"
)

// MaxTypeName is the maximum length of an event type in bytes, twice that of a stream
// name.
const MaxTypeName = 128

// ValidStream reports whether name is a valid stream name or [RelayStream].
func ValidStream(name string) bool { return checkStream(name) == nil }

// checkStream returns a *Rejection for an invalid stream name.
func checkStream(name string) error {
	if name == RelayStream {
		return nil
	}
	if _, err := protocol.ParseName(name); err != nil {
		return invalid("", fieldError(err.Error(), badValue, "stream_id"))
	}
	return nil
}

// validType reports whether name is 1 to MaxTypeName bytes of UTF-8 without control
// characters.
func validType(name string) bool {
	if name == "" || len(name) > MaxTypeName || !utf8.ValidString(name) {
		return false
	}
	return !strings.ContainsFunc(name, unicode.IsControl)
}
