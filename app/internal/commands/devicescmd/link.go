package devicescmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"hearth/app/internal/config"
	"hearth/app/internal/link"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/discovery/locate"
	"hearth/internal/connect/pairing"
)

// Link is the link command.
type Link struct {
	config.FolderFlag
	Code       []string           `arg:"" optional:"" help:"Pairing code from the relay: eight digits, or the long code. Omit it to resume."`
	Relay      string             `help:"The relay's address (default: search the network)." placeholder:"HOST:PORT"`
	Listen     *config.ListenAddr `help:"Loopback address for apps (default: 127.0.0.1:${port})." placeholder:"ADDR"`
	PrintKey   bool               `help:"Print this computer's access key, for apps that need one. Without a code, exit afterwards."`
	Disconnect bool               `help:"Delete and revoke this computer's access key, and exit."`
}

// Help returns the detailed help text.
func (Link) Help() string {
	return `Pairs with the relay that issued the code, stores the access key in the data folder, and serves that relay on localhost until it is interrupted. Apps and commands then work as if the relay ran on this computer.

Get a code on the relay's computer with "hearth pair", or with Add device in the window.

Examples:

  hearth link 1234-5678                         pair and serve
  hearth link 1234-5678 --relay 192.168.1.20    on a network without mDNS
  hearth link                                   resume
  hearth link --print-key`
}

// Validate rejects arguments that would have no effect.
func (c Link) Validate() error {
	if c.Disconnect && (len(c.Code) > 0 || c.Relay != "" || c.PrintKey) {
		return errors.New("--disconnect cannot be used with a code, --relay or --print-key")
	}
	return nil
}

// Run serves the relay until ctx is canceled, unless a flag selects another action.
func (c Link) Run(ctx context.Context, out io.Writer) error {
	folder, err := c.Path()
	if err != nil {
		return err
	}
	if c.Disconnect {
		return disconnect(ctx, out, folder)
	}
	addr, err := locate.ParseAddress(c.Relay)
	if err != nil {
		return err
	}
	if len(c.Code) > 0 {
		code := strings.Join(c.Code, " ")
		if err := pairing.CheckCode(code); err != nil {
			return err
		}

		where := "on this network"
		if addr != "" {
			where = "at " + addr
		}
		return c.serve(ctx, out, folder, func() (link.Credentials, error) {
			fmt.Fprintf(os.Stderr, "Looking for the relay %s…\n", where)
			return link.Pair(ctx, folder, code, addr, locate.OwnRelay{})
		})
	}
	saved, err := link.Load(folder)
	if err != nil {
		return err
	}
	if c.PrintKey {
		_, err = fmt.Fprintln(out, terminal.Printable(saved.Key))
		return err
	}
	if addr != "" && addr != saved.Manual {
		// The other addresses may lead to a copy of the relay that the user wants to leave.
		saved.MoreManual = nil
		saved.Reported = nil
	}
	if addr != "" {
		saved.Address, saved.Manual = addr, addr
	}
	return c.serve(ctx, out, folder, func() (link.Credentials, error) { return saved, nil })
}

func disconnect(ctx context.Context, out io.Writer, folder string) error {
	revoked, err := link.Disconnect(ctx, folder)
	if err != nil {
		return err
	}
	outcome := "The relay did not confirm its revocation: revoke the device on the relay."
	if revoked {
		outcome = "The relay has revoked it."
	}
	_, err = fmt.Fprintln(out, "Deleted this computer's access key.", outcome)
	return err
}

// serve runs the link. It calls obtain once the data folder and the port are secured.
func (c Link) serve(ctx context.Context, out io.Writer, folder string, obtain func() (link.Credentials, error)) (err error) {
	s, err := config.Load(config.ForFolder(folder))
	if err != nil {
		return err
	}
	log := server.NewLogBuffer(s.Values().LogLevel.Value).Logger(os.Stderr)
	s.WarnUnknownKeys(log)
	config.WarnOfLinkVariables(os.Stderr, folder)

	addr := cmp.Or(c.Listen, &config.ListenAddr{Addr: config.Loopback, Port: config.DefaultPort})
	l, err := link.Open(ctx, link.Options{Settings: s, Listen: *addr, IPv6: c.Listen == nil, Logger: log})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	credentials, err := obtain()
	if err != nil {
		return err
	}
	if err := l.Start(credentials); err != nil {
		return err
	}
	state := l.State()
	log.Info("linked", "relay", state.Relay, "device", state.Device, "space", state.Space, "access", state.Access)
	text := "listening on " + state.URL
	if c.PrintKey {
		text += "\n" + terminal.Printable(credentials.Key)
	}
	if _, err := fmt.Fprintln(out, text); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return nil
	case err := <-l.Failed():
		return err
	}
}
