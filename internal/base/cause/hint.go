package cause

import (
	"errors"
	"strings"

	"hearth/internal/base/macos"
)

// hintError is an error with a suggested fix.
type hintError struct {
	error
	hint string
}

// WithHint attaches a suggested fix to err.
func WithHint(err error, hint string) error { return &hintError{err, hint} }

func (e *hintError) Unwrap() error { return e.error }

func (e *hintError) Hint() string { return e.hint }

// Hint returns the result of the first Hint method in err's tree, advice for macOS, or "".
func Hint(err error) string {
	if hinted, ok := errors.AsType[interface {
		error
		Hint() string
	}](err); ok {
		return hinted.Hint()
	}
	if advice := macos.Advice(err); advice != "" && !strings.Contains(err.Error(), advice) {
		return advice
	}
	return ""
}
