package main

import (
	"context"
	"errors"
	"io"
	"io/fs"

	"hearth/app/internal/config"
	"hearth/app/internal/remote"
	"hearth/app/internal/terminal"
	"hearth/relay"
)

type caCommand struct {
	config.FolderFlag
}

// Help returns the detailed help text.
func (caCommand) Help() string {
	return `Browsers and other apps need this certificate to trust the relay over HTTPS; "hearth link" does not. The CA is valid only for the relay's own .local name. Its private key is never printed.

Examples:

  hearth ca > hearth-ca.crt`
}

// Run prints the CA certificate of a running or stopped relay.
func (c caCommand) Run(ctx context.Context, out io.Writer) error {
	folder, err := c.Path()
	if err != nil {
		return err
	}
	text, err := c.readCA(ctx, folder)
	if errors.Is(err, fs.ErrNotExist) {
		return terminal.WithHint(err, c.NoRelayHint(`start a relay with "hearth serve --share", or choose another data folder with --data`))
	}
	if err != nil {
		return err
	}
	_, err = io.WriteString(out, text)
	return err
}

func (c caCommand) readCA(ctx context.Context, folder string) (string, error) {
	client, _, err := remote.AttachOwner(ctx, folder)
	if err != nil {
		return "", err
	}
	if client == nil {
		if err := remote.RefuseLeftover(folder); err != nil {
			return "", err
		}
		if config.HasDatabase(folder) {
			c.WarnOfService()
		}
		return relay.CA(ctx, folder)
	}
	defer client.Close()
	info, err := client.ShareInfo(ctx)
	return info.CA, err
}
