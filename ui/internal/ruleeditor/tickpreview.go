package ruleeditor

import (
	"context"
	"slices"
	"time"

	"hearth/relay/admin"
	"hearth/relay/automation/rules"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// A tickChange is what saving a schedule does to its ticks.
type tickChange struct {
	next []time.Time

	saved   rules.Schedule
	dropped time.Time // the near tick of saved that the change drops, if any
}

// tryTicks returns the change that the schedule in text makes to the saved schedule of its name.
func tryTicks(ctx context.Context, env *shell.Env, ref admin.RuleRef, text string) (c tickChange, err error) {
	c.next, err = env.Owner.TrySchedule(ctx, ref.Space, text)
	if err != nil || len(c.next) == 0 {
		return c, err
	}
	all, err := env.Owner.Schedules(ctx)
	if err != nil {
		return c, err
	}

	if i := slices.IndexFunc(all, func(s admin.Schedule) bool { return format.ScheduleRef(s) == ref }); i >= 0 {
		c.compare(all[i], env.Now())
	}
	return c, nil
}

// compare notes whether the change drops the next tick of a saved schedule.
func (c *tickChange) compare(saved admin.Schedule, now time.Time) {
	c.saved, _ = rules.ParseSchedule([]byte(saved.Text)) // an invalid schedule has no ticks
	hasTimeOfDay := c.saved.Cron != nil && !saved.Next.IsZero()
	if hasTimeOfDay && rules.DropsTick(now, saved.Next, c.next[0]) {
		c.dropped = saved.Next
	}
}

// String lists the next ticks, to follow a noun, and names a dropped tick.
func (c tickChange) String() string {
	if c.dropped.IsZero() {
		return formatTicks(c.next)
	}
	return formatTicks(c.next) + " " + c.describeDropped()
}

func (c tickChange) describeDropped() string {
	return "This change drops the tick on " + c.dropped.Local().Format("Mon 15:04") + "."
}

// confirmDroppedTick calls next, after asking if saving text drops a tick at which a rule calls a device.
func (e *editor[D]) confirmDroppedTick(space, text string, next func()) {
	drafts, _ := rules.Drafts([]byte(text)) // saving reports an invalid text
	i := slices.IndexFunc(drafts, func(d rules.Draft) bool { return d.Schedule })
	if i < 0 {
		next()
		return
	}

	e.env.RunAsync(func(ctx context.Context) (func(), error) {
		schedule, _ := rules.ParseSchedule(drafts[i].JSON)
		change, _ := tryTicks(ctx, e.env, admin.RuleRef{Space: space, Name: schedule.Name}, string(drafts[i].JSON)) // likewise
		if change.dropped.IsZero() {
			return next, nil
		}

		rule, err := findDeviceRule(ctx, e.env.Owner, space, &change.saved)
		if rule == "" || err != nil {
			return next, err
		}
		message := change.describeDropped() + " The rule “" + rule + "” would call a device then. Wait until that time has passed, or switch the device yourself."
		return func() { e.confirmSave("Save, although a device may stay on?", message, next) }, nil
	}, e.fail)
}

// findDeviceRule returns the name of a rule that calls a device at the ticks of a schedule, or "".
func findDeviceRule(ctx context.Context, a admin.Automations, space string, schedule *rules.Schedule) (string, error) {
	for _, stream := range schedule.Streams {
		list, err := a.StreamRules(ctx, admin.StreamRef{Space: space, Name: stream})
		if err != nil {
			return "", err
		}

		for _, listed := range list {
			saved, err := a.Rule(ctx, listed.RuleRef) // the list omits the text
			if err != nil {
				return "", err
			}
			if rule, _ := rules.Parse([]byte(saved.Text)); rule.CallsDeviceAt(schedule) { // an invalid rule is not enabled
				return format.RuleName(saved.RuleRef), nil
			}
		}
	}
	return "", nil
}
