package synccmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"hearth/app/internal/folders/folderkey"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/client"
)

func (s *session) enterPassphrase() string {
	return "enter the passphrase with " + s.command("sync", " --once") + "; HEARTH_KEYRING=off stores the key where a service can read it"
}

// askIfNeeded prompts for the passphrase unless the session has one or a recovery file, or the
// folder is known and its key is saved.
func (s *session) askIfNeeded(ctx context.Context, known bool) (err error) {
	if s.Passphrase != "" {
		return nil
	}
	if known {
		if s.Key, err = folderkey.Load(ctx, s.state); err == nil || ctx.Err() != nil {
			return ctx.Err()
		}
		if s.unattended {
			return cause.WithHint(err, s.enterPassphrase())
		}
		terminal.PrintError(os.Stderr, err)
	}
	if s.recoveryFile != nil {
		return s.unwrapKey(ctx)
	}
	s.Passphrase, err = s.askPassphrase(ctx, "Passphrase: ")
	return err
}

// openFolder opens the folder. A move changes the passphrase and the stored key of a known
// folder at different times, so if one is refused, openFolder tries the other.
func (s *session) openFolder(ctx context.Context, known bool) (*foldersync.Folder, error) {
	if err := s.askIfNeeded(ctx, known); err != nil {
		return nil, err
	}
	folder, refusal := foldersync.Open(ctx, s.Options)
	if !known || !errors.Is(refusal, client.ErrWrongPassphrase) {
		return folder, refusal
	}

	var err error
	if s.Key == nil {
		s.printer.warn(fmt.Sprintf("using the stored folder key, because the passphrase is not that of the stream %q", s.Stream))
		s.Key, err = folderkey.Load(ctx, s.state)
	} else {
		s.printer.warn(fmt.Sprintf("the stored folder key does not open the stream %q", s.Stream))
		s.Key = nil
		s.Passphrase = s.filePassphrase
		err = s.askIfNeeded(ctx, false)
	}
	if err != nil {
		return nil, errors.Join(refusal, err)
	}
	return foldersync.Open(ctx, s.Options)
}

// confirmPassphrase asks to repeat a new passphrase that was typed.
func (s *session) confirmPassphrase(ctx context.Context, passphrase string) error {
	if s.filePassphrase != "" {
		return nil
	}

	repeated, err := s.askPassphrase(ctx, "Repeat the passphrase: ")
	if err == nil && repeated != passphrase {
		return errors.New("the passphrases differ")
	}
	return err
}

// newPassphrase returns the passphrase of the stream that the folder moves to.
func (s *session) newPassphrase(ctx context.Context) (string, error) {
	if s.filePassphrase != "" {
		return s.filePassphrase, nil
	}
	return s.askPassphrase(ctx, "New passphrase: ")
}

// askPassphrase reads a line from the terminal without echo.
func (s *session) askPassphrase(ctx context.Context, prompt string) (string, error) {
	if s.unattended {
		return "", cause.New("the folder needs a passphrase", s.enterPassphrase())
	}

	line, err := terminal.AskSecret(ctx, prompt)
	switch {
	case errors.Is(err, terminal.ErrNoTerminal):
		return "", cause.New("cannot ask for the passphrase without a terminal", "use --passphrase-file")
	case err == nil && strings.TrimSpace(line) == "":
		return "", errors.New("the passphrase is empty")
	}
	return line, err
}
