package synccmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"

	"hearth/app/internal/folderkey"
	"hearth/app/internal/terminal"
	"hearth/internal/input"
)

const maxSecretFile = 4096 // bytes

// readSecret returns the first line of a text file, without surrounding spaces.
func readSecret(file string) (string, error) {
	data, err := terminal.ReadInput(file, maxSecretFile+1)
	if err != nil {
		return "", err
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

// askIfNeeded prompts for the passphrase unless the session has one, or the folder is known
// and its key is saved.
func (s *session) askIfNeeded(ctx context.Context, known bool) (err error) {
	if s.Passphrase != "" {
		return nil
	}
	if known {
		if s.Key, err = folderkey.Load(ctx, s.state); err == nil || ctx.Err() != nil {
			return ctx.Err()
		}
		terminal.PrintError(os.Stderr, err)
	}
	s.Passphrase, err = askPassphrase(ctx, "Passphrase: ")
	return err
}

// askPassphrase reads a line from the terminal without echo.
func askPassphrase(ctx context.Context, prompt string) (string, error) {
	stdin := int(os.Stdin.Fd())
	state, err := term.GetState(stdin)
	if err != nil {
		return "", terminal.WithHint(errors.New("cannot ask for the passphrase without a terminal"), "use --passphrase-file")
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
	case err = <-done:
	}
	if err == nil && len(bytes.TrimSpace(line)) == 0 {
		err = errors.New("the passphrase is empty")
	}
	return string(line), err
}
