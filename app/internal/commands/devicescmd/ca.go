package devicescmd

import (
	"context"
	"errors"
	"io"
	"io/fs"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/internal/base/cause"
	"hearth/relay"
)

// CA is the ca command.
type CA struct {
	config.FolderFlag
	Replace bool `help:"Replace the CA with a new CA, which your devices must then install."`
	Yes     bool `help:"With --replace, do not ask for confirmation."`
}

// Help returns the detailed help text.
func (CA) Help() string {
	return `Browsers and other apps need this certificate to trust the relay over HTTPS; "hearth link" does not. The CA is valid only for the relay's own .local name. Its private key is never printed.

Use --replace if the private key has leaked, or if a device with Mbed TLS cannot load the CA. It works only on the relay's computer, while the relay is running or stopped. It says which clients are affected, asks for confirmation, and keeps the old CA in the data folder.

Examples:

  hearth ca > hearth-ca.crt
  hearth ca --replace`
}

// Validate checks the combination of flags.
func (c CA) Validate() error {
	if c.Yes && !c.Replace {
		return errors.New("--yes needs --replace")
	}
	return nil
}

// Run prints or replaces the CA certificate of a running or stopped relay.
func (c CA) Run(ctx context.Context, out io.Writer) error {
	folder, err := c.Path()
	if err != nil {
		return err
	}
	if c.Replace {
		return c.replace(ctx, out, folder)
	}

	text, err := c.readCA(ctx, folder)
	if errors.Is(err, fs.ErrNotExist) {
		return cause.WithHint(err, c.NoRelayHint(`start a relay with "hearth serve --share", or choose another data folder with --data`))
	}
	if err != nil {
		return err
	}
	_, err = io.WriteString(out, text)
	return err
}

func (c CA) readCA(ctx context.Context, folder string) (string, error) {
	client, _, err := attach.Owner(ctx, folder)
	if err != nil {
		return "", err
	}
	if client == nil {
		if err := attach.RefuseLeftover(folder); err != nil {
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
