// Package devicescmd implements the keys, pair, link, find, ca and phones commands.
package devicescmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/access"
	"hearth/relay/admin"
)

// Keys is the keys command.
type Keys struct {
	List    keysListCommand    `cmd:"" default:"withargs" help:"List access keys (default)."`
	Add     keysAddCommand     `cmd:"" help:"Create an access key and print it once."`
	Admin   keysAdminCommand   `cmd:"" help:"Let a linked computer manage the relay, or stop that with --off."`
	Alert   keysAlertCommand   `cmd:"" help:"Alert when a computer has not synced for 14 days, or stop that with --off."`
	Dismiss keysDismissCommand `cmd:"" help:"Dismiss the refused state of a device until the relay refuses it again."`
	Revoke  keysRevokeCommand  `cmd:"" help:"Revoke an access key and disconnect its device."`
}

// Help returns the detailed help text.
func (Keys) Help() string {
	return `An access key gives one device or app access to one space. Clients send it as "Authorization: Bearer KEY". The relay may be running or stopped, but "dismiss" needs it running.

Examples:

  hearth keys add laptop
  hearth keys add dashboard --space home --access read --expires 30d
  hearth keys admin laptop
  hearth keys alert laptop --off
  hearth keys revoke laptop`
}

type keysAddCommand struct {
	config.FolderFlag
	Label   string         `arg:"" help:"Name of the device or app."`
	Space   string         `help:"Space that the access key can use (default: default)." default:"default" placeholder:"SPACE"`
	Access  admin.Access   `help:"read, or write (default), which includes reading." enum:"read,write" default:"write" placeholder:"ACCESS"`
	Expires *time.Duration `help:"Lifetime, such as 12h or 30d (default: unlimited)." placeholder:"DURATION" type:"lifetime"`
	Rate    uint64         `help:"Maximum requests per minute (default: unlimited)." placeholder:"N"`
	JSON    bool           `help:"Print JSON."`
}

// Run creates a key. Only the key goes to standard output, so that scripts can capture it.
func (c keysAddCommand) Run(ctx context.Context, out io.Writer) error {
	if c.Space == "" { // an unset shell variable must not grant the default space
		return errors.New("the space must not be empty")
	}
	request := admin.KeyRequest{Name: c.Label, Space: c.Space, Access: c.Access, Rate: uint32(min(c.Rate, math.MaxUint32))}
	return server.WithEditor(ctx, c.FolderFlag, server.Create, func(o server.Editor) error {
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
		fmt.Fprintf(os.Stderr, "Added %s. Copy the key now; it cannot be shown again.\n", terminal.DescribeKey(key.Key))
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
	keys, err := c.read(ctx)
	if err != nil {
		return err
	}
	keys = slices.DeleteFunc(keys, func(k listedKey) bool { return !c.All && !k.Revoked.IsZero() })
	const header = "ID\tLABEL\tSPACE\tACCESS\tRATE\tLAST SEEN\tTRAFFIC\tADDRESS\tSTATUS"
	return terminal.PrintList(out, c.JSON, keys, `No keys. Create one with "hearth keys add LABEL".`, header, func(t io.Writer, k listedKey) {
		rate := "-"
		if k.Rate > 0 {
			rate = fmt.Sprintf("%d/min", k.Rate)
		}
		level := string(k.Access)
		if k.Admin {
			level = "admin"
		}
		status := keyStatus(k.Key)
		if len(k.Fetches) > 0 {
			status += ", " + terminal.Printable(admin.DeviceState(k.Fetches))
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", k.ID, terminal.Printable(k.Name), k.Space, level, rate,
			terminal.FormatTime(k.LastSeen), humanize.Bytes(k.Traffic), terminal.Printable(cmp.Or(k.Address, "-")), status)
	})
}

// listedKey is a key with its state in each stream.
type listedKey struct {
	admin.Key
	Fetches []admin.Fetch `json:"fetches,omitempty"`
}

func (c keysListCommand) read(ctx context.Context) ([]listedKey, error) {
	list := []listedKey{} // encodes as [], not null
	err := server.WithReader(ctx, c.FolderFlag, server.Read, func(o admin.Reader) error {
		keys, err := o.Keys(ctx)
		if err != nil {
			return err
		}

		// A corrupt stream must not keep the owner from finding the key to revoke.
		fetches, err := o.Fetches(ctx, admin.StreamRef{})
		if err != nil {
			terminal.PrintWarning(os.Stderr, "cannot show which device is up to date: "+cause.Text(err))
		}

		byKey := admin.FetchesByKey(fetches)
		for _, k := range keys {
			list = append(list, listedKey{Key: k, Fetches: byKey[k.ID]})
		}
		return nil
	})
	return list, err
}

var syncNotes = map[string]string{admin.SyncAlertRaised: ", not syncing", admin.SyncAlertOff: ", alert off"}

func keyStatus(k admin.Key) string {
	switch {
	case !k.Revoked.IsZero():
		return "revoked " + terminal.FormatTime(k.Revoked)
	case !k.Active(time.Now()):
		return "expired " + terminal.FormatTime(k.Expires)
	case !k.Expires.IsZero():
		return "expires " + terminal.FormatTime(k.Expires) + syncNotes[k.SyncAlert]
	}
	return "active" + syncNotes[k.SyncAlert]
}

type keysAdminCommand struct {
	config.FolderFlag
	Key string `arg:"" name:"id-or-label" help:"ID or label of the computer's access key."`
	Off bool   `help:"Take the rights away. The computer keeps syncing."`
}

// Run sets whether a device is an administrator.
func (c keysAdminCommand) Run(ctx context.Context, out io.Writer) error {
	key, err := editKey(ctx, c.FolderFlag, c.Key, func(o admin.Editor, id string) error { return o.SetAdmin(ctx, id, !c.Off) })
	if err != nil {
		return err
	}
	role := "an administrator"
	if c.Off {
		role = "not " + role
	}
	_, err = fmt.Fprintf(out, "%s (ID %s) is %s.\n", terminal.Printable(key.Name), key.ID, role)
	return err
}

type keysAlertCommand struct {
	config.FolderFlag
	Key string `arg:"" name:"id-or-label" help:"ID or label of the computer's access key."`
	Off bool   `help:"Turn the alert off, as for a computer that is rarely used."`
}

// Run sets whether a device raises an alert when it stops syncing.
func (c keysAlertCommand) Run(ctx context.Context, out io.Writer) error {
	key, err := editKey(ctx, c.FolderFlag, c.Key, func(o admin.Editor, id string) error { return o.SetSyncAlert(ctx, id, !c.Off) })
	if err != nil {
		return err
	}
	alert := "an alert"
	if c.Off {
		alert = "no alert"
	}
	_, err = fmt.Fprintf(out, "%s (ID %s) raises %s if it stops syncing folders.\n", terminal.Printable(key.Name), key.ID, alert)
	return err
}

type keysDismissCommand struct {
	config.FolderFlag
	Key string `arg:"" name:"id-or-label" help:"ID or label of the access key."`
}

// Run dismisses the lasting refusals of a key. The relay must be running.
func (c keysDismissCommand) Run(ctx context.Context, out io.Writer) error {
	return server.WithOwner(ctx, c.FolderFlag, server.Configure, func(o admin.Owner) error {
		key, err := resolveKey(ctx, o, c.Key)
		if err != nil {
			return err
		}
		fetches, err := o.Fetches(ctx, admin.StreamRef{})
		if err != nil {
			return err
		}

		var ids []admin.FetchID
		for _, f := range fetches {
			if f.KeyID == key.ID && f.Refusal != nil {
				ids = append(ids, f.ID())
			}
		}
		if err := o.DismissRefusals(ctx, ids); err != nil {
			return err
		}

		_, err = fmt.Fprintf(out, "Dismissed %s of %s.\n", english.Plural(len(ids), "refusal", "refusals"), terminal.DescribeKey(key))
		return err
	})
}

type keysRevokeCommand struct {
	config.FolderFlag
	Key string `arg:"" name:"id-or-label" help:"ID or label of the access key."`
}

// Run revokes a key.
func (c keysRevokeCommand) Run(ctx context.Context, out io.Writer) error {
	key, err := editKey(ctx, c.FolderFlag, c.Key, func(o admin.Editor, id string) error { return o.RevokeKey(ctx, id) })
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "Revoked %s.\n", terminal.DescribeKey(key))
	fmt.Fprintln(os.Stderr, `The device still has the keys of its synced folders. If it was lost or stolen, move each to a new passphrase with "hearth sync DIR --move-to STREAM".`)
	return err
}

// editKey calls edit for the key with the given ID or label, and returns that key as it was.
func editKey(ctx context.Context, f config.FolderFlag, text string, edit func(o admin.Editor, id string) error) (key admin.Key, err error) {
	// Editing migrates the database of a stopped relay, so a mistyped key fails before that.
	err = server.WithReader(ctx, f, server.Configure, func(r admin.Reader) error {
		key, err = resolveKey(ctx, r, text)
		return err
	})
	if err != nil {
		return key, err
	}
	return key, server.WithEditor(ctx, f, server.Edit, func(o server.Editor) error { return edit(o, key.ID) })
}

// resolveKey returns the relay's key with the given ID or label.
func resolveKey(ctx context.Context, r admin.Reader, text string) (admin.Key, error) {
	keys, err := r.Keys(ctx)
	if err != nil {
		return admin.Key{}, err
	}
	key, ok := findKey(keys, strings.TrimSpace(text))
	if !ok {
		return key, cause.WithHint(fmt.Errorf("no key has the ID or label %.80q", access.Redact(text)), `"hearth keys list" shows the keys`)
	}
	return key, nil
}

// findKey returns the key with the given ID, or else the active key with that label, or
// else the newest one.
func findKey(keys []admin.Key, text string) (found admin.Key, ok bool) {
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
