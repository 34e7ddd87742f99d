package statuscmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/wake"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/adminhttp"
)

// followInterval is how often --follow looks for new refusals. A row that repeats faster is printed only once in that time.
const followInterval = time.Second

// Refusals is the refusals command.
type Refusals struct {
	config.FolderFlag
	Follow bool `help:"Print the list oldest first, and then each refusal that occurs or repeats."`
	JSON   bool `help:"Print JSON. With --follow, print one object on each line."`
}

// Help returns the detailed help text.
func (Refusals) Help() string {
	return `Each refusal names the device, the request and what to do. The list is the same as in the window, newest first. A refusal that is marked as routine needs no action.

The command works on the relay's computer, and on a linked computer that is an administrator. Without --follow, the relay may be stopped.

Examples:

  hearth refusals
  hearth refusals --follow
  hearth refusals --json | jq '.[] | select(.routine | not)'`
}

// RefusalJSON is an element of the --json output.
type RefusalJSON struct {
	Code    string    `json:"code"`
	Status  int       `json:"status,omitempty"`
	Routine bool      `json:"routine"`
	Title   string    `json:"title"`
	Cause   string    `json:"cause"`
	Advice  string    `json:"advice"`
	Message string    `json:"message"`
	Address string    `json:"address"`
	Device  string    `json:"device,omitempty"`
	Key     string    `json:"key_id,omitempty"`
	Hook    string    `json:"hook,omitempty"`
	Method  string    `json:"method,omitempty"`
	Path    string    `json:"path,omitempty"`
	Space   string    `json:"space,omitempty"`
	Stream  string    `json:"stream,omitempty"`
	First   time.Time `json:"first"`
	Last    time.Time `json:"last"`
	Times   int       `json:"times"`
	Details string    `json:"details"`

	ownerCause string // Cause as the text shows it
}

// NewRefusalJSON returns the printed form of a refusal.
func NewRefusalJSON(r admin.Refusal, keys []admin.Key, relay string) RefusalJSON {
	e := refusal.Explain(r)
	return RefusalJSON{
		Code: string(r.Code), Status: r.Status, Message: r.Message,
		Routine: e.Routine, Title: e.Title, Cause: e.What, Advice: e.Advice,
		Address: r.Client, Device: refusal.Name(r.Key, keys), Key: r.Key, Hook: r.Hook,
		Method: r.Method, Path: r.Path, Space: r.Space, Stream: r.Stream,
		First: r.First, Last: r.Last, Times: r.Times,
		Details: refusal.Details(r, keys, relay, time.Now()), ownerCause: refusal.ExplainToOwner(r).What,
	}
}

// String returns the refusal for people. Only its first line is not indented.
func (r RefusalJSON) String() string {
	heading := terminal.FormatTime(r.Last) + "  " + r.Code
	if r.Routine {
		heading += " (routine)"
	}

	lines := []string{heading + "  " + r.Title, r.Details, r.ownerCause, r.Advice}
	for i, line := range lines {
		lines[i] = terminal.Printable(line)
	}
	return strings.Join(lines, "\n    ")
}

// listRefusals returns the refusals, newest first.
func listRefusals(ctx context.Context, o admin.Owner) ([]RefusalJSON, error) {
	refusals, err := o.Refusals(ctx)
	if err != nil {
		return nil, err
	}
	keys, _ := o.Keys(ctx)       // a failing database costs only the names
	values, _ := o.Settings(ctx) // a stopped relay has none

	list := make([]RefusalJSON, len(refusals))
	for i, r := range refusals {
		list[i] = NewRefusalJSON(r, keys, values.Name.Value)
	}
	return list, nil
}

// Run lists or follows the refusals.
func (c Refusals) Run(ctx context.Context, out io.Writer) error {
	if c.Follow {
		err := terminal.PrintUntilClosed(ctx, out, true, func(ctx context.Context) error { return c.follow(ctx, out) })
		if errors.Is(err, context.Canceled) { // an interrupt is the normal end
			return nil
		}
		return err
	}

	var list []RefusalJSON
	err := server.WithOwner(ctx, c.FolderFlag, server.Read, func(o admin.Owner) (err error) {
		list, err = listRefusals(ctx, o)
		return err
	})
	switch {
	case err != nil:
		return err
	case c.JSON:
		return terminal.PrintJSON(out, list)
	case len(list) == 0:
		_, err := fmt.Fprintln(out, "No refusals.")
		return err
	}

	for _, r := range list {
		if err := c.print(out, r); err != nil {
			return err
		}
	}
	return nil
}

func (c Refusals) print(out io.Writer, r RefusalJSON) error {
	if c.JSON {
		return terminal.PrintJSONLine(out, r)
	}
	_, err := fmt.Fprintln(out, r)
	return err
}

// follow prints the refusals of a running relay until ctx is done. It waits for a relay that restarts or is out of reach.
func (c Refusals) follow(ctx context.Context, out io.Writer) error {
	folder, err := c.Path()
	if err != nil {
		return err
	}
	client := attach.Track(folder, attach.NotRunning(folder, c.NoRelayHint(attach.StartHint)))
	defer client.Close()

	list, err := listRefusals(ctx, client)
	if err != nil {
		return err
	}

	var printed []RefusalJSON
	for {
		for _, r := range slices.Backward(list) {
			if slices.ContainsFunc(printed, r.isSame) {
				continue
			}
			if err := c.print(out, r); err != nil {
				return err
			}
		}

		printed = list
		list, err = awaitRefusals(ctx, client)
		if err != nil {
			return err
		}
	}
}

// isSame reports whether both rows end with the same occurrence.
func (r RefusalJSON) isSame(other RefusalJSON) bool {
	sameRequest := r.Address == other.Address && r.Path == other.Path && r.Code == other.Code
	return sameRequest && r.Times == other.Times && r.Last.Equal(other.Last)
}

// awaitRefusals pauses, and then returns the list as soon as the relay answers.
func awaitRefusals(ctx context.Context, o admin.Owner) ([]RefusalJSON, error) {
	for failures := 0; ; failures++ {
		if !wake.Sleep(ctx, followInterval) {
			return nil, ctx.Err()
		}

		list, err := listRefusals(ctx, o)
		refused, ok := errors.AsType[*adminhttp.Refusal](err)
		denied := ok && (refused.Status == http.StatusUnauthorized || refused.Status == http.StatusForbidden)
		switch {
		case err == nil && failures > 0:
			fmt.Fprintln(os.Stderr, "hearth: the relay is back")
			return list, nil
		case err == nil, denied, ctx.Err() != nil:
			return list, err
		case failures == 0:
			fmt.Fprintln(os.Stderr, "hearth: waiting for the relay:", terminal.Printable(cause.Text(err)))
		}
	}
}
