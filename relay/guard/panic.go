package guard

import (
	"fmt"
	"net/http"
	"runtime/debug"
)

// PanicError is a recovered panic.
type PanicError struct {
	Value any
	Stack []byte
}

// Panicked wraps a recovered value with the current stack. Call it from the deferred
// function that recovers.
func Panicked(value any) *PanicError { return &PanicError{value, debug.Stack()} }

// Recovered is like [Panicked] for HTTP handlers. It returns nil if value is nil and
// panics again on [http.ErrAbortHandler].
func Recovered(value any) *PanicError {
	switch value {
	case nil:
		return nil
	case http.ErrAbortHandler: // net/http also compares by identity
		panic(value)
	}
	return Panicked(value)
}

func (e *PanicError) Error() string { return fmt.Sprintf("panic: %v\n%s", e.Value, e.Stack) }
