package cause

import (
	"errors"
	"log/slog"
	"slices"
	"strings"

	"hearth/internal/base/macos"
)

// hintError is an error with a remedy.
type hintError struct {
	error
	hint     string
	replaces bool // the hints of the wrapped error do not apply
}

func (e *hintError) Unwrap() error { return e.error }

func (e *hintError) Hint() string { return e.hint }

// New returns an error with a message and a remedy.
func New(message, hint string) error { return WithHint(errors.New(message), hint) }

// WithHint adds a remedy to err, and keeps its message. A type can have a method Hint instead.
func WithHint(err error, hint string) error { return &hintError{err, hint, false} }

// ReplaceHint is like [WithHint], but drops the remedies that err has.
func ReplaceHint(err error, hint string) error { return &hintError{err, hint, true} }

// Hints returns the distinct remedies of all wrapped and joined errors, innermost first.
func Hints(err error) []string { return appendHints(nil, err) }

func appendHints(hints []string, err error) []string {
	switch e := err.(type) { //nolint:errorlint // walks the tree
	case *hintError:
		if !e.replaces {
			hints = appendHints(hints, e.error)
		}
	case interface{ Unwrap() error }:
		hints = appendHints(hints, e.Unwrap())
	case interface{ Unwrap() []error }:
		for _, part := range e.Unwrap() {
			hints = appendHints(hints, part)
		}
	}

	hint := macos.Advice(err)
	if e, ok := err.(interface{ Hint() string }); ok {
		hint = e.Hint()
	}
	if hint == "" || slices.Contains(hints, hint) {
		return hints
	}
	return append(hints, hint)
}

// Hint returns the remedies of err as one text, or "".
func Hint(err error) string { return strings.Join(Hints(err), "; ") }

// Text returns the message of err and its remedies. Use it instead of the method Error wherever an
// error is stored or sent as a string.
func Text(err error) string { return strings.Join(slices.Insert(Hints(err), 0, err.Error()), "; ") }

// LogAttr adds its remedies to a logged error. It fits [slog.HandlerOptions.ReplaceAttr].
func LogAttr(_ []string, a slog.Attr) slog.Attr {
	if err, ok := a.Value.Any().(error); ok && Hint(err) != "" {
		return slog.String(a.Key, Text(err))
	}
	return a
}
