package rulescmd

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/relay/automation"
)

// Schedules is the "hearth schedules" command group.
type Schedules struct {
	Apply  schedulesApplyCommand  `cmd:"" help:"Create or update schedules and rules from files."`
	List   schedulesListCommand   `cmd:"" default:"withargs" help:"List the schedules with their next ticks (default)."`
	Delete schedulesDeleteCommand `cmd:"" help:"Delete schedules."`
}

// Help returns the detailed help text.
func (Schedules) Help() string {
	return `A schedule publishes a "tick" event to its streams, at a fixed interval or by a cron expression, in local time unless it names a timezone. To act on it, write a rule for "tick" events whose "schedule" field is the schedule's name.

Examples:

  echo '{"name": "nightly", "cron": "30 2 * * *"}' | hearth schedules apply - --stream house
  hearth schedules list`
}

type schedulesApplyCommand struct{ applyFlags }

// Help returns the detailed help text.
func (schedulesApplyCommand) Help() string { return rulesApplyCommand{}.Help() }

type schedulesListCommand struct {
	clientFlags
	JSON bool `help:"Print JSON."`
}

// Run lists the schedules.
func (c schedulesListCommand) Run(ctx context.Context, out io.Writer) error {
	return c.withClient(ctx, func(relay *client) error {
		list := []automation.ScheduleStatus{}
		if _, err := relay.get(ctx, "/schedules", &list); err != nil {
			return err
		}
		if c.JSON {
			return terminal.PrintJSON(out, list)
		}
		rows := make([]scheduleHead, len(list))
		for i, status := range list {
			if err := attach.DecodeResponse(status.Schedule, &rows[i]); err != nil {
				return err
			}
			if status.NextTick != nil {
				rows[i].next = *status.NextTick
			}
		}
		const empty = `No schedules. Create them with "hearth schedules apply".`
		return terminal.PrintList(out, false, rows, empty, "SCHEDULE\tTICKS\tSTREAMS\tNEXT", func(t io.Writer, s scheduleHead) {
			fmt.Fprintf(t, "%s\t%s\t%s\t%s\n",
				terminal.Printable(s.Name), terminal.Printable(s.timing()), strings.Join(s.Streams, " "), terminal.FormatTime(s.next))
		})
	})
}

// scheduleHead holds the schedule fields that the commands need.
type scheduleHead struct {
	Name     string   `json:"name"`
	Every    *string  `json:"every"`
	Cron     *string  `json:"cron"`
	Timezone string   `json:"timezone"`
	Streams  []string `json:"streams"`

	next time.Time // zero if there is no next tick
}

// timing formats the cron expression or interval.
func (s scheduleHead) timing() string {
	if s.Cron != nil {
		return *s.Cron + " " + s.Timezone
	}
	if s.Every != nil {
		return "every " + *s.Every
	}
	return "-"
}

type schedulesDeleteCommand struct {
	clientFlags
	Names []string `arg:"" name:"name" help:"Schedule names."`
}

// Run deletes the schedules.
func (c schedulesDeleteCommand) Run(ctx context.Context, out io.Writer) error {
	return c.withClient(ctx, func(relay *client) error {
		known, err := relay.existing(ctx)
		if err != nil {
			return err
		}
		for _, name := range c.Names {
			var s scheduleHead
			text := known["schedule "+name]
			if text == nil {
				return &automation.Rejection{
					Type: automation.NotFound, Entity: "schedule", Message: fmt.Sprintf("schedule %q not found", name),
				}
			}
			if err := attach.DecodeResponse(text, &s); err != nil {
				return err
			}
			drop := automation.DropSchedule{Type: "drop_schedule", Schedule: name}
			if err := relay.asOwner().sendCommand(ctx, s.Streams[0], drop, new(automation.ScheduleOutcome)); err != nil {
				return err
			}
			fmt.Fprintf(out, "%s deleted\n", terminal.Printable(name))
		}
		return nil
	})
}
