package devicescmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strings"
	"time"

	"hearth/app/internal/mdns"
	"hearth/app/internal/terminal"
	"hearth/discovery"
	"hearth/internal/base/cause"
	"hearth/internal/base/macos"
	"hearth/internal/connect/netkit"
	"hearth/relay/admin"
)

// Find is the find command.
type Find struct {
	Timeout time.Duration `help:"How long to search." default:"3s"`
	JSON    bool          `help:"Print JSON."`
}

// Help returns the detailed help text.
func (Find) Help() string {
	return `Lists the relays on the local network and the addresses that apps can use.

Examples:

  hearth find
  hearth find --timeout 10s --json`
}

// FoundJSON is the --json form of an admin.FoundRelay.
type FoundJSON struct {
	Name     string    `json:"name"`
	ID       string    `json:"id,omitempty"`
	Host     string    `json:"host"`
	URLs     []string  `json:"urls"`
	NeedsKey *bool     `json:"needs_key"` // null if unknown
	SeenAt   time.Time `json:"seen_at"`
	Stale    bool      `json:"stale"`

	keyLabel string // NeedsKey as shown in the table
	hasCopy  bool   // another relay in the list has the same ID
}

// NewFoundJSON returns the printed form of a relay.
func NewFoundJSON(r admin.FoundRelay) FoundJSON {
	f := FoundJSON{Name: r.Name, ID: r.ID, Host: r.Host, URLs: r.URLs, SeenAt: r.SeenAt, Stale: r.Stale, keyLabel: "unknown"}
	if r.Key != admin.KeyNotTold {
		f.NeedsKey = new(r.Key == admin.KeyNeeded)
		f.keyLabel = string(r.Key)
	}
	return f
}

// Run searches the network for relays.
func (c Find) Run(ctx context.Context, out io.Writer) error {
	found, err := discovery.Find(ctx, mdns.ServiceType, c.Timeout, discovery.Options{})
	if errors.Is(err, discovery.ErrNoNetwork) {
		return cause.WithHint(err, "connect this computer to a network, or increase --timeout")
	}
	if err != nil {
		return fmt.Errorf("cannot search for relays: %w", err)
	}
	relays := mdns.ToRelays(found, "")
	list := make([]FoundJSON, 0, len(relays))
	ids := make(map[string]int)
	for _, r := range relays {
		ids[r.ID]++
	}
	for _, r := range relays {
		f := NewFoundJSON(r)
		f.hasCopy = r.ID != "" && ids[r.ID] > 1
		list = append(list, f)
	}

	empty := fmt.Sprintf(`No relays found. A relay is discoverable when it is shared: "hearth serve --share".
The firewalls of this computer and of the relay's computer must allow mDNS (UDP port %d).
If multicast does not reach this computer, ufw and firewalld drop the relay's answers even with that port open.
To pair by address, get a code with "hearth pair" on the relay, and run "hearth link CODE --relay HOST:PORT" here.`, netkit.MDNSPort)
	if runtime.GOOS == "darwin" {
		empty += "\nAlso " + macos.LocalNetworkAdvice + "."
	}
	return terminal.PrintList(out, c.JSON, list, empty, "NAME\tADDRESS\tKEY\tID", printFound)
}

func printFound(t io.Writer, r FoundJSON) {
	name := r.Name
	if r.Stale {
		name += " (not responding)"
	}
	if r.hasCopy {
		name += " (duplicate ID)"
	}
	fmt.Fprintf(t, "%s\t%s\t%s\t%.12s\n", name, strings.Join(r.URLs, " "), r.keyLabel, r.ID)
}
