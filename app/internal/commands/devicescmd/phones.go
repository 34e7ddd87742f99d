package devicescmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"hearth/app/internal/config"
	"hearth/app/internal/folders/foldermanager"
	"hearth/app/internal/folders/phones"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/connect/netkit"
	"hearth/relay/admin/computer"
)

// Phones is the phones command.
type Phones struct {
	config.FolderFlag
	List     phonesListCommand     `cmd:"" default:"withargs" help:"List the phones (default)."`
	Add      phonesAddCommand      `cmd:"" help:"Add or change a phone, and show a QR code for its browser."`
	Password phonesPasswordCommand `cmd:"" help:"Create a password for a WebDAV app and print it once."`
	Revoke   phonesRevokeCommand   `cmd:"" help:"Remove a phone and end its open requests."`
}

// Help returns the detailed help text.
func (Phones) Help() string {
	return `This computer serves its synced folders to phones on TCP port ` + fmt.Sprint(netkit.PhonePort) + `, as a page and as WebDAV, while the window or "hearth sync --all" runs. It admits only VPNs and the private networks on which a phone was added.

Examples:

  hearth phones add "my phone" ~/Photos ~/Notes
  hearth phones add tablet ~/Photos --read-only --http
  hearth phones add tablet    # only a new code
  hearth phones password "my phone"
  hearth phones revoke tablet`
}

// ProvideStore supplies the subcommands with the phones of the data folder.
func (c *Phones) ProvideStore() (*phones.Store, error) {
	data, err := c.Path()
	return phones.NewStore(data), err
}

type phonesAddCommand struct {
	Name     string   `arg:"" help:"Name of the phone. Without folders, the command shows a new code and keeps the phone's rights."`
	Dirs     []string `arg:"" optional:"" name:"dir" type:"path" help:"The synced folders that it may use. With folders, the command replaces the folders and flags of an existing phone."`
	ReadOnly bool     `help:"Let the phone only read."`
	HTTP     bool     `help:"Allow plain HTTP, which is not encrypted, for apps that refuse a self-signed certificate."`
	Yes      bool     `help:"Do not ask before a read-only phone may write."`
}

// Validate refuses flags that would have no effect.
func (c phonesAddCommand) Validate() error {
	if len(c.Dirs) == 0 && (c.ReadOnly || c.HTTP) {
		return errors.New("--read-only and --http need the phone's folders; omit them for only a new code")
	}
	return nil
}

const phoneInstructions = `Scan the code with the phone's camera, or open this address in its browser:

  %s

It works once and for ten minutes. If nothing loads, allow the port in this computer's firewall.
`

const keptSecretsWarning = `This phone existed, and its browser and passwords keep working. If it was lost, run "hearth phones revoke" and then add the new one.`

// Run adds or changes the phone, and shows its code.
func (c phonesAddCommand) Run(ctx context.Context, store *phones.Store, out io.Writer) error {
	before, unknown := store.Phone(c.Name)
	code, err := c.save(ctx, store, before)
	if err != nil {
		return err
	}
	defer warnAboutPhone(store, c.Name)

	text := DescribePhoneCode(code)
	if after, err := store.Phone(c.Name); err == nil && unknown == nil {
		text += "\n" + describePhoneChanges(before, after)
	}
	if unknown == nil && before.ProblemKind != computer.PhoneCopied {
		defer terminal.PrintWarning(os.Stderr, keptSecretsWarning)
	}

	if err := terminal.PrintQRCode(out, code.URL); err != nil {
		return err
	}
	_, err = io.WriteString(out, text)
	return err
}

// save returns the new code. before is the zero value for a new phone.
func (c phonesAddCommand) save(ctx context.Context, store *phones.Store, before computer.Phone) (computer.PhoneCode, error) {
	if len(c.Dirs) == 0 {
		return store.NewPhoneCode(c.Name)
	}

	if before.ReadOnly && !c.ReadOnly {
		const warning = `Without --read-only, this read-only phone gets the right to change and delete files. "hearth phones add NAME" gives only a new code.`
		if err := terminal.WarnAndConfirm(ctx, c.Yes, warning, "Let the phone write?"); err != nil {
			return computer.PhoneCode{}, err
		}
	}
	return store.AddPhone(computer.PhoneRequest{Name: c.Name, Dirs: c.Dirs, ReadOnly: c.ReadOnly, HTTP: c.HTTP})
}

// describePhoneChanges returns a line for each change.
func describePhoneChanges(before, after computer.Phone) string {
	var text strings.Builder
	printExtra := func(label string, list, others []string) {
		for _, item := range list {
			if !slices.Contains(others, item) {
				fmt.Fprintln(&text, label, terminal.Printable(item))
			}
		}
	}

	printExtra("The phone may now", phoneRights(after), phoneRights(before))
	printExtra("The phone may no longer", phoneRights(before), phoneRights(after))
	if text.Len() == 0 {
		text.WriteString("The phone keeps its folders and rights.\n")
	}

	printExtra("The phone is now also served on the network", after.Networks, before.Networks)
	return text.String()
}

// phoneRights returns phrases that follow "may".
func phoneRights(p computer.Phone) (rights []string) {
	if !p.ReadOnly {
		rights = append(rights, "change and delete files.")
	}
	if p.HTTP {
		rights = append(rights, "use plain HTTP (--http).")
	}
	for _, dir := range p.Dirs {
		rights = append(rights, "use the folder "+dir)
	}
	return rights
}

// DescribePhoneCode returns the text below the QR code.
func DescribePhoneCode(code computer.PhoneCode) string {
	var text strings.Builder
	fmt.Fprintf(&text, phoneInstructions, code.URL)
	if code.FirewallTodo != "" {
		fmt.Fprintf(&text, "\n%s\n", code.FirewallTodo)
	}
	text.WriteString(commandBlock(code.FirewallCommand))
	return text.String()
}

// warnAboutPhone prints what the owner must know before using a new secret.
func warnAboutPhone(store *phones.Store, name string) {
	p, _ := store.Phone(name) // the secret is valid even so
	if p.HTTP {
		terminal.PrintWarning(os.Stderr, "This phone may use plain HTTP. "+computer.PlainHTTPWarning+" Limit its apps to the home Wi-Fi.")
	}
	if p.Problem != "" {
		terminal.PrintWarning(os.Stderr, p.Problem)
	}
}

type phonesPasswordCommand struct {
	Name string `arg:"" help:"Name of the phone."`
	JSON bool   `help:"Print JSON."`
}

// Run creates a password.
func (c phonesPasswordCommand) Run(store *phones.Store, out io.Writer) error {
	login, err := store.NewPhonePassword(c.Name)
	if err != nil {
		return err
	}
	defer warnAboutPhone(store, c.Name)

	if c.JSON {
		return terminal.PrintJSON(out, map[string]string{"url": login.URL, "local_url": login.LocalURL, "user": login.User, "password": login.Password})
	}

	address := login.URL
	advice := "The password cannot be shown again. Earlier ones stay valid until you revoke the phone."
	if login.LocalURL != "" {
		address += "\nBy name:  " + login.LocalURL
		advice += "\n" + computer.LocalURLAdvice
	}
	_, err = fmt.Fprintf(out, "Address:  %s\nUser:     %s\nPassword: %s\n\n%s\n", address, login.User, login.Password, advice)
	return err
}

type phonesListCommand struct{}

// Run lists the phones, and then their problems.
func (phonesListCommand) Run(store *phones.Store, out io.Writer) error {
	list, err := store.Phones()
	if err != nil {
		return err
	}

	const empty = `No phones. Add one with "hearth phones add NAME DIR".`
	err = terminal.PrintList(out, false, list, empty, "NAME\tACCESS\tADDRESS\tLAST REQUEST\tFOLDERS", func(t io.Writer, p computer.Phone) {
		access := "write"
		if p.ReadOnly {
			access = "read"
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\n", terminal.Printable(p.Name), access, cmp.Or(p.URL, "-"),
			terminal.FormatTime(p.LastRequest), terminal.Printable(strings.Join(p.Dirs, ", ")))
	})

	var note string // the same for each phone that has one
	for _, p := range list {
		note = cmp.Or(note, p.Note)
		if p.Problem != "" {
			terminal.PrintWarning(os.Stderr, p.Name+": "+p.Problem)
		}
	}
	if note != "" {
		terminal.PrintWarning(os.Stderr, note)
	}
	return err
}

type phonesRevokeCommand struct {
	Name string `arg:"" help:"Name of the phone."`
}

// Run revokes the phone.
func (c phonesRevokeCommand) Run(ctx context.Context, parent *Phones, store *phones.Store, out io.Writer) error {
	data, err := parent.Path()
	if err != nil {
		return err
	}
	server.NoteStopped(parent.FolderFlag, data)

	stopReports := foldermanager.StartReports(ctx, data)
	defer stopReports()

	if err := store.RevokePhone(c.Name); err != nil {
		return err
	}

	_, err = fmt.Fprintf(out, "Revoked %s. The files that it has downloaded stay on it.\n", terminal.Printable(c.Name))
	return err
}
