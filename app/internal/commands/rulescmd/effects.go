package rulescmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/clock"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

// addEffects adds to the steps what their changes do to devices, and prints the warnings that depend
// on the relay. Call it before the plan is committed.
func (r *client) addEffects(ctx context.Context, warnings io.Writer, plan []*planStep) error {
	cache := statusCache{}
	for _, step := range plan {
		var err error
		switch {
		case step.Action == unchanged:
		case step.def.Schedule:
			step.addNextTick(warnings, clock.Now())
		case step.Action == updated:
			err = r.addRuleEffects(ctx, step, cache)
		}
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}

// addNextTick adds the next tick of a changed schedule, and warns if the change drops a near tick.
func (s *planStep) addNextTick(warnings io.Writer, now time.Time) {
	s.NextTick = s.def.schedule.Next(now)
	s.notes = append(s.notes, "its next tick is at "+formatTick(s.def.schedule, s.NextTick))

	if _, dropped := s.droppedTick(now); dropped != "" {
		terminal.PrintWarning(warnings, s.def.errorAt(nil, errors.New(dropped)).Error())
	}
}

// droppedTick describes the near tick that the change of a schedule drops, or returns "". old is the
// installed schedule.
func (s *planStep) droppedTick(now time.Time) (old rules.Schedule, description string) {
	old, err := rules.ParseSchedule(s.before)
	if err != nil || old.Cron == nil { // a rule, a new schedule, or an interval, which has no time of day
		return old, ""
	}

	tick := old.Next(now)
	next := s.def.schedule.Next(now)
	if !rules.DropsTick(now.In(old.Zone), tick, next) {
		return old, ""
	}
	return old, fmt.Sprintf("this change drops the tick at %s, and the next tick is at %s", formatTick(old, tick), formatTick(s.def.schedule, next))
}

// checkTicksKept fails if a plan drops a tick at which an installed rule may switch a device off.
func (r *client) checkTicksKept(ctx context.Context, plan []*planStep) error {
	var errs terminal.ErrorList
	for _, step := range plan {
		old, dropped := step.droppedTick(clock.Now())
		if dropped == "" {
			continue
		}

		installed, err := r.installedRules(ctx)
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(installed, func(rule rules.Rule) bool { return rule.CallsDeviceAt(&old) }); i >= 0 {
			err := fmt.Errorf("%s, so a device that rule %q calls could stay on", dropped, installed[i].Name)
			errs = append(errs, step.def.errorAt(nil, err))
		}
	}

	if len(errs) > 0 {
		return cause.WithHint(errs, "nothing was changed; wait until that tick has passed, or switch the device yourself and add --force")
	}
	return nil
}

// installedRules returns the valid rules of the space.
func (r *client) installedRules(ctx context.Context) (installed []rules.Rule, err error) {
	var list []json.RawMessage
	if _, err := r.get(ctx, "/rules", &list); err != nil {
		return nil, err
	}

	for _, text := range list {
		if rule, err := rules.Parse(text); err == nil {
			installed = append(installed, rule)
		}
	}
	return installed, nil
}

// formatTick formats a tick in the time zone of its schedule, as the summary does.
func formatTick(s rules.Schedule, tick time.Time) string {
	if s.Cron == nil {
		return terminal.FormatTime(tick)
	}
	return tick.In(s.Zone).Format("2006-01-02 15:04 MST")
}

// addRuleEffects adds the active scopes of an updated rule, and the events that wait for it.
func (r *client) addRuleEffects(ctx context.Context, step *planStep, cache statusCache) error {
	old := *step.old
	next := step.def.rule

	if isState(old) {
		statuses, _ := r.statuses(ctx, old, cache) // an edit also repairs unreadable state
		if active := describeActive(statuses); active != "" {
			step.notes = append(step.notes, "its state is "+active+editAdvice(old, next, step.Changed))
		}
	}
	if old.Enabled || !next.Enabled {
		return nil
	}

	backlog, err := r.backlogOf(ctx, step)
	if err != nil || backlog == (automation.Backlog{}) {
		return err
	}

	step.Backlog = &backlog
	step.Skips = !next.CatchesUp()
	note := "enabling it catches up on " + formatBacklog(backlog) + `; to skip waiting events, use "hearth rules enable --from-now" instead`
	if step.Skips {
		note = "enabling it skips " + formatBacklog(backlog) + `; to fire for waiting events, use "hearth rules enable --catch-up" instead`
	}
	step.notes = append(step.notes, note)
	return nil
}

// editAdvice says what an edit means for the devices of active scopes, as a clause to append.
func editAdvice(old, next rules.Rule, changed []string) string {
	switch {
	case !old.FiresEnds():
		return ""
	case !next.Enabled:
		return staysOn
	case slices.Contains(changed, "then"):
		return "; the end uses the new action, so if that is for another device, switch the old device off yourself"
	}
	return ""
}

// backlogOf counts the events that wait for the new version of a rule. The count is zero if
// this computer may not change rules.
func (r *client) backlogOf(ctx context.Context, step *planStep) (automation.Backlog, error) {
	attached, _ := attach.IfOwner(ctx, r.Folder)
	if attached == nil {
		return automation.Backlog{}, nil
	}
	defer attached.Close()

	backlog, err := attached.RuleBacklog(ctx, admin.BacklogQuery{Space: r.Space, Text: string(step.text)})
	return automation.Backlog{Events: backlog.Events, Partial: backlog.Partial}, err
}
