package eventscmd

import (
	"context"
	"errors"

	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/browse"
)

// unlockWith unlocks r with the passphrase from --passphrase-file.
func unlockWith(ctx context.Context, r *browse.Reader, passphrase string) (*browse.Reader, error) {
	unlocked, err := r.Unlock(ctx, passphrase)
	switch {
	case errors.Is(err, browse.ErrNotEncrypted):
		return nil, cause.WithHint(err, "leave out --passphrase-file, or choose another stream")
	case errors.Is(err, browse.ErrWrongPassphrase):
		return nil, cause.WithHint(err, "check the first line of the passphrase file")
	}
	return unlocked, err
}

// unlockByPrompt asks for the passphrase of an encrypted stream. It returns r for a plain stream.
func unlockByPrompt(ctx context.Context, r *browse.Reader) (*browse.Reader, error) {
	encrypted, err := r.Encrypted(ctx)
	if err != nil || !encrypted {
		return r, err
	}

	passphrase, err := terminal.AskSecret(ctx, "Passphrase: ")
	if errors.Is(err, terminal.ErrNoTerminal) {
		return nil, cause.New("the stream is encrypted", "give its passphrase with --passphrase-file")
	}
	if err != nil {
		return nil, err
	}
	return r.Unlock(ctx, passphrase)
}
