package keyring

import (
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"hearth/relay/admin"
	"hearth/relay/protocol"
)

const (
	maxName = 64         // characters
	maxRate = 10_000_000 // requests per minute; more than a relay can serve

	// maxKeys includes revoked keys. It keeps the list within one backup record and one
	// response.
	maxKeys = 10_000
)

// InvalidError reports a request that the owner must correct.
type InvalidError struct{ Reason string }

func (e *InvalidError) Error() string { return e.Reason }

func invalid(format string, args ...any) error { return &InvalidError{fmt.Sprintf(format, args...)} }

// Check validates a request, except for the uniqueness of its name. The error is an
// [*InvalidError].
func Check(r admin.KeyRequest) error {
	_, spaceErr := protocol.ParseName(r.Space)
	switch {
	case r.Space != "" && spaceErr != nil:
		return invalid("invalid space: %v", spaceErr)
	case r.Access != "" && r.Access != admin.AccessRead && r.Access != admin.AccessWrite:
		return invalid("invalid access %.40q: use read or write", r.Access)
	case !r.Expires.IsZero() && !r.Expires.After(time.Now()):
		return invalid("the expiry time must be in the future")
	case r.Expires.UTC().Year() > 9999: // JSON cannot encode it
		return invalid("the expiry time must be before the year 10000")
	case r.Rate > maxRate:
		return invalid("the rate must be at most %d requests per minute", maxRate)
	}
	return checkName(strings.TrimSpace(r.Name))
}

func checkName(name string) error {
	// Joiners occur in emoji and in several scripts.
	unprintable := func(r rune) bool { return !unicode.IsGraphic(r) && !unicode.Is(unicode.Join_Control, r) }
	switch {
	case name == "":
		return invalid("the name must not be empty")
	case utf8.RuneCountInString(name) > maxName:
		return invalid("the name is too long: the limit is %d characters", maxName)
	case !utf8.ValidString(name) || strings.ContainsFunc(name, unprintable):
		return invalid("the name contains non-printable characters")
	}
	return nil
}

// numbered appends n to name, which it shortens if needed.
func numbered(name string, n int) string {
	suffix := fmt.Sprintf(" %d", n)
	return fmt.Sprintf("%.*s%s", maxName-len(suffix), name, suffix)
}
