package rulescmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"time"

	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/input"
	"hearth/relay/admin"
	"hearth/relay/admin/jobs"
)

const day = 24 * time.Hour

// Jobs is the jobs command.
type Jobs struct {
	List   jobsListCommand   `cmd:"" default:"withargs" help:"List jobs and their status (default)."`
	Add    jobsAddCommand    `cmd:"" help:"Watch a job, and print its cron line once."`
	Edit   jobsEditCommand   `cmd:"" help:"Change a job's period or channel, and update its rules. Its URL and reports are kept."`
	Delete jobsDeleteCommand `cmd:"" help:"Delete a job's hook and rules. Its reports are kept."`
}

// Help returns the detailed help text.
func (Jobs) Help() string {
	return `A job reports each run with curl. You get one alert when it starts to fail, one when it is late, and one when it works again. The relay must be running.

A job is late after --every and a margin. The margin is 5 minutes if --every is below an hour, 15 minutes below a day, 2 hours below a week, 3 hours below 28 days, and otherwise 2 days.

Examples:

  hearth jobs add backup --every 1d --channel phone
  hearth jobs edit backup --every 7d
  hearth jobs delete backup`
}

type jobsAddCommand struct {
	config.FolderFlag
	Name    string        `arg:"" help:"Name of the job."`
	Every   time.Duration `required:"" help:"Longest time between two runs, such as 1h or 1d." placeholder:"TIME"`
	Channel string        `help:"Also send the alerts through this channel." placeholder:"NAME"`
}

// Validate checks the period.
func (c jobsAddCommand) Validate() error { return checkPeriod(c.Every) }

func checkPeriod(every time.Duration) error {
	if every < time.Minute || every > 366*day {
		return errors.New("--every must be between a minute and a year, such as 1d")
	}
	return nil
}

// Run adds a job. Only the cron line goes to standard output.
func (c jobsAddCommand) Run(ctx context.Context, out io.Writer) error {
	spec := jobs.Spec{Name: strings.TrimSpace(c.Name), Limit: jobs.Limit(c.Every), Channel: c.Channel}
	return server.WithOwner(ctx, c.FolderFlag, server.Configure, func(o admin.Owner) error {
		hook, err := jobs.Add(ctx, o, spec)
		if err != nil {
			return err
		}

		fmt.Fprintf(os.Stderr, "Added job %s. It is late after %s without a success.\n", terminal.Printable(hook.Name), input.SpellDuration(spec.Limit))
		if c.Channel == "" {
			fmt.Fprintln(os.Stderr, "Without --channel, its alerts do not reach your phone.")
		}
		if hook.URL != hook.LocalURL {
			info, _ := o.ShareInfo(ctx) // without it, the command needs the relay's CA
			fmt.Fprintf(os.Stderr, "On another Linux computer, end the line with: %s\n", jobs.Curl("linux", jobs.NetworkTarget(hook, info)))
		}

		line := jobs.Curl(runtime.GOOS, hook.LocalURL)
		advice := "Run this when the job succeeds, or with /fail added when it fails."
		if runtime.GOOS != "windows" {
			line = cronTimes(c.Every) + " /path/to/job; " + line
			advice = `Add this line with "crontab -e", using your own time and command.`
		}
		fmt.Fprintln(os.Stderr, advice, "It cannot be shown again.")
		_, err = fmt.Fprintln(out, line)
		return err
	})
}

// cronTimes returns the time fields of a cron line that runs at least once per period.
func cronTimes(every time.Duration) string {
	switch {
	case every < time.Hour:
		return fmt.Sprintf("*/%d * * * *", every/time.Minute)
	case every < day:
		return fmt.Sprintf("0 */%d * * *", every/time.Hour)
	case every < 7*day:
		return "0 4 * * *"
	case every < 30*day:
		return "0 4 * * 0"
	}
	return "0 4 1 * *"
}

type jobsEditCommand struct {
	config.FolderFlag
	Name    string         `arg:"" help:"Name of the job."`
	Every   *time.Duration `help:"Longest time between two runs, such as 1h or 1d." placeholder:"TIME"`
	Channel *string        `help:"Send the alerts through this channel instead, or through none if it is empty." placeholder:"NAME"`
	Force   bool           `help:"Replace the job's rules even if you have changed them."`
}

// Validate checks the period.
func (c jobsEditCommand) Validate() error {
	if c.Every == nil {
		return nil
	}
	return checkPeriod(*c.Every)
}

// Run changes a job.
func (c jobsEditCommand) Run(ctx context.Context, out io.Writer) error {
	edit := admin.JobEdit{Name: strings.TrimSpace(c.Name), Channel: c.Channel, Force: c.Force}
	if c.Every != nil {
		edit.Limit = jobs.Limit(*c.Every)
	}

	return server.WithOwner(ctx, c.FolderFlag, server.Configure, func(o admin.Owner) error {
		limit, err := o.EditJob(ctx, edit)
		if err != nil {
			return err
		}

		if c.Channel != nil && *c.Channel == "" {
			fmt.Fprintln(os.Stderr, "Without a channel, its alerts do not reach your phone.")
		}
		_, err = fmt.Fprintf(out, "Updated job %s. It becomes late after %s without a success.\n", terminal.Printable(edit.Name), input.SpellDuration(limit))
		return err
	})
}

type jobsListCommand struct {
	config.FolderFlag
	JSON bool `help:"Print JSON."`
}

// Run lists the jobs.
func (c jobsListCommand) Run(ctx context.Context, out io.Writer) error {
	return server.WithOwner(ctx, c.FolderFlag, server.Read, func(o admin.Owner) error {
		list, err := jobs.List(ctx, o)
		if err != nil {
			return err
		}

		const empty = `No jobs. Add one with "hearth jobs add NAME --every 1d".`
		return terminal.PrintList(out, c.JSON, list, empty, "NAME\tSTATUS\tLAST REPORT\tLATE AFTER", func(t io.Writer, j jobs.Job) {
			fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", terminal.Printable(j.Name), j.Status, terminal.FormatTime(j.LastReport), terminal.FormatTime(j.Due))
		})
	})
}

type jobsDeleteCommand struct {
	config.FolderFlag
	Name string `arg:"" help:"Name of the job."`
}

// Run deletes a job.
func (c jobsDeleteCommand) Run(ctx context.Context, out io.Writer) error {
	return server.WithOwner(ctx, c.FolderFlag, server.Configure, func(o admin.Owner) error {
		hook, err := jobs.Find(ctx, o, c.Name)
		if err != nil {
			return err
		}
		if err := jobs.Delete(ctx, o, hook); err != nil {
			return err
		}

		_, err = fmt.Fprintf(out, "Deleted job %s. Remove curl from its cron line.\n", terminal.Printable(hook.Name))
		return err
	})
}
