package statuscmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
)

// printLink prints the status of a running link, and on an administrator also that of the relay.
// It returns their problems with this computer's own.
func (c Status) printLink(ctx context.Context, out io.Writer, folder string, linked *attach.LinkedError, own problem.List) (problem.List, error) {
	s := linked.State
	connected := s.Status == computer.LinkConnected
	if !connected {
		down := problem.New(problem.LinkDown, "", "")
		if c.JSON { // the text has the reason in the line "state"
			down.Advice = wording.Sentence(s.Message)
		}
		own = append(own, down)
	}

	if s.EveryAccount {
		own = append(own, problem.New(problem.EveryAccount, "Every account of this computer can use the link without a key.", ""))
	}

	var relay *StatusJSON
	if s.Report.Admin && connected {
		relay, _ = c.read(ctx, folder) // the relay's report is enough
	}
	relayVersion := s.Report.Version
	if relay != nil && cause.Has[*admin.MismatchError](relay.readErr) {
		relayVersion = relay.Version
		own = append(own, problem.OfMismatch(relay.readErr)...)
		relay = nil
	}

	list := problem.OfReport(s.Report, connected)
	var refused []admin.Fetch
	if relay != nil {
		list = relay.found
		refused = relay.RefusedDevices
	} else if connected {
		refused = s.Report.OwnRefusals()
	}
	list = list.With(own)

	if c.JSON {
		return list, terminal.PrintJSON(out, struct {
			Running bool             `json:"running"` // false: no relay runs on the folder
			Folder  string           `json:"folder"`
			PID     int              `json:"pid"`
			Link    attach.LinkState `json:"link"`
			Relay   *StatusJSON      `json:"relay,omitempty"`
			Refused []admin.Fetch    `json:"refused_devices,omitempty"`
			problemsJSON
		}{Folder: folder, PID: linked.PID, Link: s, Relay: relay, Refused: refused, problemsJSON: newProblemsJSON(list)})
	}

	lines := [][2]string{
		{"link", fmt.Sprintf("to %s at %s (process %d)", s.Relay, s.Address, linked.PID)},
		{"state", cmp.Or(s.Message, string(s.Status))},
		{"address", s.URL},
		{"device", fmt.Sprintf("%s, %s access to space %s", s.Device, s.Access, s.Space)},
		{"data", folder},
	}
	if r := s.Report; !r.Time.IsZero() && connected {
		backup := "never"
		if !r.BackedUp.IsZero() {
			backup = terminal.FormatTime(r.BackedUp)
		}
		health := "ok" // by the report, which each probe of the link renews unless the relay is busy
		if list.Check() != nil || len(refused) > 0 {
			health = "needs attention"
		} else if relay == nil && r.Stale(time.Now()) {
			health = "unknown since " + terminal.FormatTime(r.Time)
		}
		if relay == nil { // the relay's status has the line
			lines = append(lines, [2]string{"relay", "version " + describeVersion(relayVersion)})
		}
		lines = append(lines, [2]string{"health", health}, [2]string{"backed up", backup})
	}

	t := terminal.NewTable(out)
	for _, line := range lines {
		fmt.Fprintf(t, "%s\t%s\n", line[0], terminal.Printable(line[1]))
	}
	if relay == nil {
		list.Print(t)
		printRefused(t, refused)
	}
	if err := t.Flush(); err != nil || relay == nil {
		return list, err
	}

	fmt.Fprintln(out)
	return list, printStatus(out, relay, list)
}
