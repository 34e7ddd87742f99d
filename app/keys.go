package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/admin"
	"hearth/relay/access"
	"hearth/relay/console"
)

type keysCommand struct {
	List   keysListCommand   `cmd:"" default:"withargs" help:"List access keys (default)."`
	Add    keysAddCommand    `cmd:"" help:"Create an access key and print it once."`
	Revoke keysRevokeCommand `cmd:"" help:"Revoke an access key and disconnect its device."`
}

// Help returns the detailed help text.
func (keysCommand) Help() string {
	return `A key gives one device or app access to one space. Clients send it as "Authorization: Bearer KEY". The relay may be running or stopped.

Examples:

  hearth keys add laptop
  hearth keys add dashboard --space home --access read --expires 30d
  hearth keys revoke laptop`
}

type keysAddCommand struct {
	config.FolderFlag
	Label   string         `arg:"" help:"Name of the device or app."`
	Space   string         `help:"Space that the key can use (default: default)." default:"default" placeholder:"SPACE"`
	Access  console.Access `help:"read, or write (default), which includes reading." enum:"read,write" default:"write" placeholder:"ACCESS"`
	Expires *time.Duration `help:"Lifetime, such as 12h or 30d (default: unlimited)." placeholder:"DURATION"`
	Rate    uint64         `help:"Maximum requests per minute (default: unlimited)." placeholder:"N"`
	JSON    bool           `help:"Print JSON."`
}

// Run creates a key. Only the key goes to standard output, so that scripts can capture it.
func (c keysAddCommand) Run(ctx context.Context, out io.Writer) error {
	if c.Space == "" { // an unset shell variable must not grant the default space
		return errors.New("the space must not be empty")
	}
	request := console.KeyRequest{Name: c.Label, Space: c.Space, Access: c.Access, Rate: uint32(min(c.Rate, math.MaxUint32))}
	return server.WithOwner(ctx, c.FolderFlag, server.Create, func(o admin.Owner) error {
		if c.Expires != nil {
			request.Expires = time.Now().Add(*c.Expires)
		}
		key, err := o.AddKey(ctx, request)
		if err != nil {
			return err
		}
		if c.JSON {
			return terminal.PrintJSON(out, key)
		}
		fmt.Fprintf(os.Stderr, "Added %s. Copy the key now; it cannot be shown again.\n", describeKey(key.Key))
		_, err = fmt.Fprintln(out, key.Secret)
		return err
	})
}

type keysListCommand struct {
	config.FolderFlag
	All  bool `help:"Include revoked keys."`
	JSON bool `help:"Print JSON."`
}

// Run lists the keys.
func (c keysListCommand) Run(ctx context.Context, out io.Writer) error {
	keys, err := listKeys(ctx, c.FolderFlag)
	if err != nil {
		return err
	}
	keys = slices.DeleteFunc(keys, func(k console.Key) bool { return !c.All && !k.Revoked.IsZero() })
	const header = "ID\tLABEL\tSPACE\tACCESS\tRATE\tLAST SEEN\tTRAFFIC\tSTATUS"
	return terminal.PrintList(out, c.JSON, keys, `No keys. Create one with "hearth keys add LABEL".`, header, func(t io.Writer, k console.Key) {
		rate := "-"
		if k.Rate > 0 {
			rate = fmt.Sprintf("%d/min", k.Rate)
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", k.ID, terminal.Printable(k.Name), k.Space, k.Access, rate,
			terminal.FormatTime(k.LastSeen), terminal.FormatSize(k.Traffic), keyStatus(k))
	})
}

func keyStatus(k console.Key) string {
	switch {
	case !k.Revoked.IsZero():
		return "revoked " + terminal.FormatTime(k.Revoked)
	case !k.Active(time.Now()):
		return "expired " + terminal.FormatTime(k.Expires)
	case !k.Expires.IsZero():
		return "expires " + terminal.FormatTime(k.Expires)
	}
	return "active"
}

type keysRevokeCommand struct {
	config.FolderFlag
	Key string `arg:"" name:"id-or-label" help:"ID or label of the key."`
}

// Run revokes a key.
func (c keysRevokeCommand) Run(ctx context.Context, out io.Writer) error {
	// Editing migrates the database of a stopped relay, so a mistyped key fails before that.
	keys, err := listKeys(ctx, c.FolderFlag)
	if err != nil {
		return err
	}
	key, ok := findKey(keys, strings.TrimSpace(c.Key))
	if !ok {
		return terminal.WithHint(fmt.Errorf("no key has the ID or label %.80q", access.Redact(c.Key)), `"hearth keys list" shows the keys`)
	}
	err = server.WithOwner(ctx, c.FolderFlag, server.Edit, func(o admin.Owner) error { return o.RevokeKey(ctx, key.ID) })
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "Revoked %s.\n", describeKey(key))
	fmt.Fprintln(os.Stderr, `The device still has the keys of its synced folders. If it was lost or stolen, move each to a new passphrase with "hearth sync DIR --move-to STREAM".`)
	return err
}

// findKey returns the key with the given ID, or else the active key with that label, or
// else the newest one.
func findKey(keys []console.Key, text string) (found console.Key, ok bool) {
	for _, k := range keys {
		if strings.EqualFold(k.ID, text) {
			return k, true
		}
		if strings.EqualFold(k.Name, text) && (!ok || !found.Active(time.Now())) {
			found, ok = k, true
		}
	}
	return found, ok
}

func describeKey(k console.Key) string {
	return fmt.Sprintf("%s (ID %s, %s access to space %s)", terminal.Printable(k.Name), k.ID, k.Access, k.Space)
}

func listKeys(ctx context.Context, f config.FolderFlag) (keys []console.Key, err error) {
	err = server.WithOwner(ctx, f, server.Read, func(o admin.Owner) error {
		keys, err = o.Keys(ctx)
		return err
	})
	return keys, err
}
