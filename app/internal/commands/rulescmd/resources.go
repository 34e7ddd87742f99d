package rulescmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

// This file holds the commands for what outgoing webhooks may use: secrets and private
// addresses.

// Secrets is the secrets command.
type Secrets struct {
	List   secretsListCommand   `cmd:"" default:"withargs" help:"List the names of secrets (default)."`
	Add    secretsAddCommand    `cmd:"" help:"Store a secret, or replace it."`
	Delete secretsDeleteCommand `cmd:"" help:"Delete a secret."`
}

// Help returns the detailed help text.
func (Secrets) Help() string {
	return `Rules send a secret as {{ secret.NAME }}. "add" asks for the value, or reads the first line of standard input. Values are never shown. Changes apply at once. The relay may be running or stopped.

Examples:

  hearth secrets add ha
  hearth secrets add ha < token.txt
  hearth secrets delete ha`
}

type secretsAddCommand struct {
	config.FolderFlag
	Name string `arg:"" help:"Name that rules use: letters, digits and _."`
}

// Run stores a secret.
func (c secretsAddCommand) Run(ctx context.Context, out io.Writer) error {
	value, err := readSecret(ctx, terminal.Stdio, "Value: ")
	if err != nil {
		return err
	}
	change := admin.ResourceChange{PutSecret: &admin.Secret{Name: c.Name, Value: value}}
	if err := changeResources(ctx, c.FolderFlag, change); err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "Stored secret %s.\n", terminal.Printable(c.Name))
	return err
}

type secretsListCommand struct {
	config.FolderFlag
	JSON bool `help:"Print JSON."`
}

// Run lists the names of the secrets.
func (c secretsListCommand) Run(ctx context.Context, out io.Writer) error {
	r, err := listResources(ctx, c.FolderFlag, server.Read)
	if err != nil {
		return err
	}
	return terminal.PrintList(out, c.JSON, r.Secrets, `No secrets. Add one with "hearth secrets add NAME".`, "NAME", printRow)
}

type secretsDeleteCommand struct {
	config.FolderFlag
	Name string `arg:"" help:"Name of the secret."`
}

// Run deletes a secret.
func (c secretsDeleteCommand) Run(ctx context.Context, out io.Writer) error {
	r, err := listResources(ctx, c.FolderFlag, server.Configure)
	if err != nil {
		return err
	}
	if !slices.Contains(r.Secrets, c.Name) {
		return cause.New("no secret has this name", `"hearth secrets" shows the names`)
	}

	if err := changeResources(ctx, c.FolderFlag, admin.ResourceChange{DeleteSecret: c.Name}); err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "Deleted secret %s. Rules that use it fail until you add it again.\n", terminal.Printable(c.Name))
	return err
}

// Allowlist is the allowlist command.
type Allowlist struct {
	List   allowlistListCommand   `cmd:"" default:"withargs" help:"List the private addresses that rules may call (default)."`
	Add    allowlistAddCommand    `cmd:"" help:"Allow rules to call a private address."`
	Delete allowlistDeleteCommand `cmd:"" help:"Remove an address from the allowlist."`
}

// Help returns the detailed help text.
func (Allowlist) Help() string {
	return `The webhook action calls this computer or a private network only at the addresses listed here. Channels need no entry. Changes apply at once. The relay may be running or stopped.

Examples:

  hearth allowlist add homeassistant.local:8123
  hearth allowlist delete homeassistant.local:8123`
}

type allowlistAddCommand struct {
	config.FolderFlag
	Address string `arg:"" help:"HOST:PORT, or a URL."`
}

// Run allows an address. It does not print the argument, because a URL can hold a token.
func (c allowlistAddCommand) Run(ctx context.Context, out io.Writer) error {
	if err := changeResources(ctx, c.FolderFlag, admin.ResourceChange{Allow: []string{c.Address}}); err != nil {
		return err
	}
	_, err := fmt.Fprintln(out, "Rules may call this host and port.")
	return err
}

type allowlistListCommand struct {
	config.FolderFlag
	JSON bool `help:"Print JSON."`
}

// Run lists the allowed addresses.
func (c allowlistListCommand) Run(ctx context.Context, out io.Writer) error {
	r, err := listResources(ctx, c.FolderFlag, server.Read)
	if err != nil {
		return err
	}
	const empty = `No private address is allowed. Add one with "hearth allowlist add HOST:PORT".`
	return terminal.PrintList(out, c.JSON, r.Addresses, empty, "ADDRESS", printRow)
}

type allowlistDeleteCommand struct {
	config.FolderFlag
	Address string `arg:"" help:"HOST:PORT, as listed."`
}

// Run removes an address.
func (c allowlistDeleteCommand) Run(ctx context.Context, out io.Writer) error {
	r, err := listResources(ctx, c.FolderFlag, server.Configure)
	if err != nil {
		return err
	}
	if !slices.Contains(r.Addresses, c.Address) {
		return cause.New("the allowlist has no such entry", `"hearth allowlist" shows the entries`)
	}

	if err := changeResources(ctx, c.FolderFlag, admin.ResourceChange{Disallow: c.Address}); err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "Removed %s. Rules that call it fail until you add it again.\n", terminal.Printable(c.Address))
	return err
}

func printRow(t io.Writer, text string) { fmt.Fprintln(t, terminal.Printable(text)) }

func listResources(ctx context.Context, f config.FolderFlag, mode server.ReadMode) (r admin.Resources, err error) {
	err = server.WithOwner(ctx, f, mode, func(o admin.Owner) error {
		r, err = o.Resources(ctx)
		return err
	})
	return r, err
}

func changeResources(ctx context.Context, f config.FolderFlag, change admin.ResourceChange) error {
	return server.WithEditor(ctx, f, server.Create, func(o server.Editor) error { return o.ChangeResources(ctx, change) })
}

// readSecret returns the first line of a file. If that is standard input and a terminal, it
// prompts instead.
func readSecret(ctx context.Context, file, prompt string) (string, error) {
	if file == terminal.Stdio {
		secret, err := terminal.AskSecret(ctx, prompt)
		if !errors.Is(err, terminal.ErrNoTerminal) {
			return secret, err
		}
	}
	return terminal.ReadSecret(file)
}
