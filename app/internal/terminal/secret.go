package terminal

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"

	"hearth/internal/base/input"
)

const maxSecretFile = 4096 // bytes

// ErrNoTerminal is returned by [Ask] and [AskSecret] if standard input is not a terminal.
var ErrNoTerminal = errors.New("standard input is not a terminal")

// ReadSecret returns the first line of a text file, without surrounding spaces. The file
// can be [Stdio].
func ReadSecret(file string) (string, error) {
	data, err := ReadInput(file, maxSecretFile+1)
	if err != nil {
		return "", err
	}
	if file == Stdio {
		file = "standard input"
	}

	if len(data) > maxSecretFile {
		return "", fmt.Errorf("%s is larger than %d bytes", file, maxSecretFile)
	}
	if data, err = input.Text(data); err != nil {
		return "", fmt.Errorf("%s: %w", file, err)
	}
	line, _, _ := strings.Cut(string(data), "\n")
	if line = strings.TrimSpace(line); line == "" {
		return "", fmt.Errorf("the first line of %s is empty", file)
	}
	return line, nil
}

// AskSecret reads a line from the terminal without echo.
func AskSecret(ctx context.Context, prompt string) (string, error) {
	stdin := int(os.Stdin.Fd())
	state, err := term.GetState(stdin)
	if err != nil {
		return "", ErrNoTerminal
	}
	fmt.Fprint(os.Stderr, prompt)
	defer fmt.Fprintln(os.Stderr)

	var line []byte
	done := make(chan error, 1)
	go func() {
		var err error
		line, err = term.ReadPassword(stdin)
		done <- err
	}()
	select {
	case <-ctx.Done():
		return "", errors.Join(ctx.Err(), term.Restore(stdin, state))
	case err := <-done:
		return string(line), err
	}
}
