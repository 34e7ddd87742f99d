package access

import "fmt"

// Challenge is the WWW-Authenticate value of a 401 response (RFC 6750, section 3).
const Challenge = `Bearer realm="hearth"`

// UnauthorizedError reports a missing or unknown key.
type UnauthorizedError struct {
	Reason string
}

func (e *UnauthorizedError) Error() string { return e.Reason }

var errUnknownKey = &UnauthorizedError{"unknown key: correct it or omit it"}

var errBasicPassword = &UnauthorizedError{
	"got a Basic password instead of a key: a proxy that asks for a password must drop the Authorization header",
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
	return fmt.Sprintf("cannot load the relay key from %s: %v; restore the file from a backup, "+
		"or move it away to generate a new key (clients will then see a different relay)", e.Path, e.Err)
}

func (e *IdentityError) Unwrap() error { return e.Err }
