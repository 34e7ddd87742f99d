package cause

import "errors"

// Has reports whether err or one of its causes has the type E.
func Has[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}
