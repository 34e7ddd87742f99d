package devicescmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"strings"
	"sync"
	"time"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/base/wake"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

const pairingPollInterval = 250 * time.Millisecond

// Pair is the pair command.
type Pair struct {
	config.FolderFlag
	Space  string       `help:"Space that the device works in." default:"default" placeholder:"SPACE"`
	Access admin.Access `help:"What the device may do: read or write (default)." enum:"read,write" default:"write" placeholder:"ACCESS"`
	Admin  bool         `help:"Make the computer an administrator, which can manage the whole relay."`
	JSON   bool         `help:"Print the code as JSON and exit without waiting."`
}

// Help returns the detailed help text.
func (Pair) Help() string {
	return `Shows eight digits and a long code, and waits until a device has used either. The code works once and for ten minutes; interrupting the command cancels it. The relay must be running and shared.

While it waits, it tests the network, and prints any failed check and the rule for the relay's firewall on standard error.

Examples:

  hearth pair
  hearth pair --admin
  hearth pair --space family --access read`
}

// Run creates a pairing code.
func (c Pair) Run(ctx context.Context, out io.Writer) (err error) {
	folder, err := c.Path()
	if err != nil {
		return err
	}
	client, _, err := attach.Owner(ctx, folder)
	if err != nil {
		return err
	}
	if client == nil {
		return attach.NotRunning(folder, c.NoRelayHint(`start it with "hearth serve --share", or choose another data folder with --data`))
	}
	defer client.Close()
	p, err := client.StartPairing(ctx, admin.PairingRequest{Space: c.Space, Access: c.Access, Admin: c.Admin})
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			_ = client.CancelPairing(context.WithoutCancel(ctx), p.ID) // a stopped relay has no codes
		}
	}()
	info, err := client.ShareInfo(ctx)
	if err != nil { // pairing needs no CA
		terminal.PrintWarning(os.Stderr, cause.Text(err))
	}
	if c.JSON {
		return terminal.PrintJSON(out, struct {
			admin.Pairing
			URL string `json:"url"`
		}{p, info.URL})
	}

	status, err := client.Overview(ctx)
	if err != nil {
		return err
	}
	shortest := cmp.Or(p.ShortCode, p.Code)
	if _, err := fmt.Fprintf(out, pairingInstructions, p.Code, escape.Quote(status.Name), shortest, ConnectionAdvice(info.PageURL)); err != nil {
		return err
	}

	var test sync.WaitGroup
	defer test.Wait()
	testCtx, cancel := context.WithCancel(ctx)
	defer cancel()
	test.Go(func() { reportObstacles(testCtx, client, status) })

	return awaitPairing(ctx, out, client, p.ID)
}

// reportObstacles runs the network test, and prints on standard error why a device may fail to connect.
func reportObstacles(ctx context.Context, network admin.Network, status admin.Overview) {
	checks, err := network.SelfTest(ctx)
	if ctx.Err() != nil {
		return
	}

	for _, o := range problem.Obstacles(status, checks) {
		fmt.Fprintf(os.Stderr, "\n%s\n%s", terminal.Printable(o.Text), commandBlock(o.Command))
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "\nCannot test the network: %s\n", terminal.Printable(cause.Text(err)))
	}
}

// commandBlock indents a firewall command below a blank line. It returns "" for an empty command.
func commandBlock(command string) string {
	if command == "" {
		return ""
	}

	var block strings.Builder
	for line := range strings.SplitSeq(command, "\r\n") {
		fmt.Fprintf(&block, "  %s\n", terminal.Printable(line))
	}
	return "\n" + block.String()
}

// shortCodeEnds explains why the digits no longer work.
var shortCodeEnds = map[admin.ShortCodeEnd]string{
	admin.ShortCodeExhausted:  "The digits were tried too often and no longer work.",
	admin.ShortCodeSuperseded: "A newer pairing code has replaced the digits.",
}

// Scripts read the long code from the first line.
const pairingInstructions = `Pairing code: %[1]s
Use that long code only if the digits fail.

On the other computer, choose %[2]s in Hearth, and enter:

  %[3]s

Or run "hearth link %[3]s" there. If it finds no relay, add --relay HOST:PORT.
%[4]s
The code works once and for ten minutes. Waiting for the device...
`

// ConnectionAdvice says how to test the connection to a relay with the given welcome page.
func ConnectionAdvice(pageURL string) string {
	if pageURL == "" {
		return `"hearth status" shows the relay's addresses.`
	}

	page, err := url.Parse(pageURL)
	if err != nil || net.ParseIP(page.Hostname()).IsLoopback() {
		return "The relay has no LAN address. Check its network connection."
	}
	return "To test the connection, open " + pageURL + " in a browser there."
}

// awaitPairing waits until a code is used or has expired. It reports the end of the digits on standard error.
func awaitPairing(ctx context.Context, out io.Writer, sharing admin.Sharing, id string) error {
	var reported admin.ShortCodeEnd
	for {
		p, err := sharing.Pairing(ctx, id)
		switch {
		case errors.Is(err, admin.ErrNotFound):
			return errors.New("the pairing code was canceled on the relay")
		case err != nil:
			return err
		case p.State == admin.PairingExpired:
			return cause.New("the pairing code has expired", `run "hearth pair" again`)
		case p.State == admin.PairingDone && p.Admin:
			_, err := fmt.Fprintf(out, "Paired %q as an administrator.\n", p.Device)
			return err
		case p.State == admin.PairingDone:
			_, err := fmt.Fprintf(out, "Paired %q with %s access to space %s.\n", p.Device, p.Access, p.Space)
			return err
		case p.ShortCodeEnd != reported:
			reported = p.ShortCodeEnd
			fmt.Fprintf(os.Stderr, "%s The long code still works: %s\n", shortCodeEnds[reported], p.Code)
		}
		if !wake.Sleep(ctx, pairingPollInterval) {
			return ctx.Err()
		}
	}
}
