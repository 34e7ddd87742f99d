package terminal

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
)

// ErrInterrupted means that a signal has stopped a command before its work was done. The command
// says how far it got with [cause.WithHint]. The program prints both, and then ends by the same signal,
// or with exit code 1 on Windows.
var ErrInterrupted = errors.New("interrupted")

// PrintError prints err and its hints.
func PrintError(errs io.Writer, err error) { PrintErrorAfter(errs, "hearth: ", err) }

// PrintErrorAfter is like [PrintError], with another prefix than the program's name.
func PrintErrorAfter(errs io.Writer, prefix string, err error) {
	fmt.Fprintln(errs, prefix+escape.TerminalText(err.Error()))
	for _, hint := range cause.Hints(err) {
		fmt.Fprintf(errs, "        %s\n", escape.TerminalText(hint))
	}
}

// PrintedError wraps an error that has already been shown to the user.
type PrintedError struct{ Err error }

func (e *PrintedError) Error() string { return e.Err.Error() }
func (e *PrintedError) Unwrap() error { return e.Err }

// ErrorList is a non-empty list of errors, printed one per line.
type ErrorList []error

// Hint returns the remedies of the errors.
func (l ErrorList) Hint() string { return cause.Hint(errors.Join(l...)) }

// MaxErrors limits the errors printed to what a user can fix in one pass.
const MaxErrors = 20

func (l ErrorList) Error() string {
	var lines []string
	for _, err := range l[:min(len(l), MaxErrors)] {
		lines = append(lines, err.Error())
	}
	if more := len(l) - MaxErrors; more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(lines, "\n        ")
}
