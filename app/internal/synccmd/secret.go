package synccmd

import (
	"context"
	"errors"
	"os"
	"strings"

	"hearth/app/internal/folderkey"
	"hearth/app/internal/terminal"
)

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
	line, err := terminal.AskSecret(ctx, prompt)
	switch {
	case errors.Is(err, terminal.ErrNoTerminal):
		return "", terminal.WithHint(errors.New("cannot ask for the passphrase without a terminal"), "use --passphrase-file")
	case err == nil && strings.TrimSpace(line) == "":
		return "", errors.New("the passphrase is empty")
	}
	return line, err
}
