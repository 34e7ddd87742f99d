package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"hearth/relay/reflex"
)

// Schedules is the "hearth schedules" command group.
type Schedules struct {
	Apply  schedulesApplyCommand  `cmd:"" help:"Create or update schedules and rules from files."`
	List   schedulesListCommand   `cmd:"" help:"List the schedules with their next ticks."`
	Delete schedulesDeleteCommand `cmd:"" help:"Delete schedules."`

	// Former name, kept for compatibility.
	Drop schedulesDeleteCommand `cmd:"" hidden:"" help:"Alias for delete."`
}

// Help returns the detailed help text.
func (Schedules) Help() string {
	return `A schedule publishes a "tick" event to its streams, at a fixed interval or by a cron expression in a time zone. To act on it, write a rule that matches {type: tick, schedule: NAME}.

Examples:

  echo '{"name": "nightly", "cron": "30 2 * * *", "timezone": "Europe/Berlin"}' | hearth schedules apply - --stream house
  hearth schedules list`
}

type schedulesApplyCommand struct{ applyFlags }

// Help returns the detailed help text.
func (schedulesApplyCommand) Help() string { return rulesApplyCommand{}.Help() }

type schedulesListCommand struct {
	flags_
	JSON bool `help:"Print JSON."`
}

// Run lists the schedules.
func (c schedulesListCommand) Run(ctx context.Context, out io.Writer) error {
	return c.with(ctx, func(relay *client_) error {
		list := []reflex.ScheduleStatus{}
		if _, err := relay.get(ctx, "/schedules", &list); err != nil {
			return err
		}
		if c.JSON {
			return printJSON(out, list)
		}
		if len(list) == 0 {
			_, err := fmt.Fprintln(out, `No schedules. Create them with "hearth schedules apply".`)
			return err
		}
		t := tabwriter.NewWriter(out, 0, 0, columnGap, ' ', 0)
		fmt.Fprintln(t, "SCHEDULE\tTICKS\tSTREAMS\tNEXT")
		for _, result := range list {
			var s scheduleHead
			if err := decodeResponse(result.Schedule, &s); err != nil {
				return err
			}
			var next time.Time
			if result.NextTick != nil {
				next = *result.NextTick
			}
			fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", printable(s.Name), printable(s.timing()), strings.Join(s.Streams, " "), formatTime(next))
		}
		return t.Flush()
	})
}

// scheduleHead holds the schedule fields that the commands need.
type scheduleHead struct {
	Name     string   `json:"name"`
	Every    *string  `json:"every"`
	Cron     *string  `json:"cron"`
	Timezone string   `json:"timezone"`
	Streams  []string `json:"streams"`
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
	flags_
	Names []string `arg:"" name:"name" help:"Schedule names."`
}

// Run deletes the schedules.
func (c schedulesDeleteCommand) Run(ctx context.Context, out io.Writer) error {
	return c.with(ctx, func(relay *client_) error {
		known, err := relay.known(ctx)
		if err != nil {
			return err
		}
		for _, name := range c.Names {
			var s scheduleHead
			text := known["schedule "+name]
			if text == nil {
				return &reflex.Rejection{
					Type: reflex.NotFound, Entity: "schedule", Message: fmt.Sprintf("schedule %q not found", name),
				}
			}
			if err := decodeResponse(text, &s); err != nil {
				return err
			}
			drop := reflex.DropSchedule{Type: "drop_schedule", Schedule: name}
			if err := relay.order(ctx, s.Streams[0], drop, new(reflex.ScheduleOutcome)); err != nil {
				return err
			}
			fmt.Fprintf(out, "%s deleted\n", printable(name))
		}
		return nil
	})
}
