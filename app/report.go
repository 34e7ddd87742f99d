package main

import (
	"errors"
	"fmt"
	"io"
)

// hintError is an error with a suggested fix.
type hintError struct {
	err  error
	hint string
}

func (e *hintError) Error() string { return e.err.Error() }
func (e *hintError) Unwrap() error { return e.err }

// Hint returns the suggested fix.
func (e *hintError) Hint() string { return e.hint }

// printError prints err and its hint, if any.
func printError(errs io.Writer, err error) int {
	fmt.Fprintf(errs, "hearth: %v\n", err)
	if hint := hint_(err); hint != "" {
		fmt.Fprintf(errs, "        %s\n", hint)
	}
	return exitError
}

// hint returns the result of the first Hint method in err's tree, or "".
func hint_(err error) string {
	if hinted, ok := errors.AsType[interface {
		error
		Hint() string
	}](err); ok {
		return hinted.Hint()
	}
	return ""
}

// printedError wraps an error that has already been shown to the user.
type printedError struct{ err error }

func (e *printedError) Error() string { return e.err.Error() }
func (e *printedError) Unwrap() error { return e.err }
