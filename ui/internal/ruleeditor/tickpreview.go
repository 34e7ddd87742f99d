package ruleeditor

import (
	"context"
	"encoding/json/v2"
	"slices"
	"time"

	"hearth/relay/admin"
	"hearth/relay/automation/rules"
	"hearth/ui/internal/shell"
)

// previewTicks lists the next ticks of the schedule in text. It adds a warning if saving the text
// drops a near tick of the saved schedule.
func previewTicks(ctx context.Context, env *shell.Env, ref admin.RuleRef, text string) (list string, warnings []admin.Mistake, err error) {
	ticks, err := env.Owner.TrySchedule(ctx, ref.Space, text)
	if err != nil || len(ticks) == 0 {
		return formatTicks(ticks), nil, err
	}
	saved, err := env.Owner.Schedules(ctx)
	if err != nil {
		return "", nil, err
	}

	i := slices.IndexFunc(saved, func(s admin.Schedule) bool { return s.Space == ref.Space && s.Name == ref.Name })
	if i >= 0 {
		warnings = droppedTickWarning(saved[i], ticks[0], env.Now())
	}
	return formatTicks(ticks), warnings, nil
}

// droppedTickWarning returns a warning if moving the next tick of a schedule drops it.
func droppedTickWarning(saved admin.Schedule, next, now time.Time) []admin.Mistake {
	var doc scheduleJSON
	err := json.Unmarshal([]byte(saved.Text), &doc)
	hasTimeOfDay := err == nil && doc.Cron != "" && !saved.Next.IsZero()
	if !hasTimeOfDay || !rules.DropsTick(now, saved.Next, next) {
		return nil
	}
	return []admin.Mistake{{Reason: "This change drops the tick on " + saved.Next.Local().Format("Mon 15:04") +
		". If a rule switches a device off at that tick, switch it off yourself."}}
}
