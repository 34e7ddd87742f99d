package ruleeditor

import (
	"context"
	"fmt"
	"strings"
	"time"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// A preview says what a definition would do.
type preview struct {
	facts    string
	warnings []admin.Mistake // only those for the form have a place
}

// previewFunc computes a preview in the background.
type previewFunc func(context.Context) (preview, error)

// livePreview computes one preview at a time and reports only the latest request.
type livePreview struct {
	env      *shell.Env
	onResult func(preview, error)

	next   previewFunc        // waits for the running preview to end
	stale  bool               // the running preview was superseded
	cancel context.CancelFunc // nil while idle
}

// request supersedes all earlier requests. A nil f only cancels them.
func (p *livePreview) request(f previewFunc) {
	if p.isRunning() {
		p.next, p.stale = f, true
		p.cancel()
		return
	}
	p.next, p.stale = nil, false
	if f == nil {
		return
	}
	p.cancel = p.env.RunCancellable(func(ctx context.Context) (func(), error) {
		result, err := f(ctx)
		return func() { p.finish(result, nil) }, err
	}, func(err error) { p.finish(preview{}, err) })
}

func (p *livePreview) isRunning() bool { return p.cancel != nil }

func (p *livePreview) finish(result preview, err error) {
	p.cancel = nil
	if p.stale {
		p.request(p.next)
		return
	}
	p.onResult(result, err)
}

// maxAlertLen limits the characters of the previewed alert.
const maxAlertLen = 160

// dryRunSummary describes the result of a rule's dry run.
func dryRunSummary(t admin.Trial, now time.Time) preview {
	facts := firingSummary(t, now)
	if t.Summary != "" && t.Events > 0 {
		facts += "\n" + t.Summary
	}
	return previewOf(facts, t)
}

// previewOf adds the alert and the warnings of a dry run to facts.
func previewOf(facts string, t admin.Trial) preview {
	label := "Alert"
	if t.Fired == 0 {
		label += ", filled in from the newest event"
	}
	if t.Alert != "" {
		facts += "\n" + label + ": “" + format.Shorten(t.Alert, maxAlertLen) + "”"
	}

	var warnings []admin.Mistake
	for warning := range strings.Lines(t.Warning) {
		warnings = append(warnings, admin.Mistake{Reason: strings.TrimSpace(warning)})
	}
	return preview{facts, append(warnings, t.FormWarnings...)}
}

// firingSummary describes the firings and errors of a dry run.
func firingSummary(t admin.Trial, now time.Time) string {
	if t.Events == 0 {
		return "The stream has no events to test this rule on."
	}
	span := "in the last " + roundedDuration(now.Sub(t.Since))
	text := "Would not have fired " + span + "."
	if t.Fired > 0 {
		text = fmt.Sprintf("Would have fired %s %s, last %s.", format.Plural(t.Fired, "time", "times"), span, pastTime(t.Latest, now))
	}
	if t.Fired == 1 {
		text = fmt.Sprintf("Would have fired once %s, %s.", span, pastTime(t.Latest, now))
	}
	if t.Active != nil {
		text += " That was the " + format.StartOrEnd(*t.Active) + " of the condition."
	}
	if t.Errors > 0 && !t.AllFailed {
		text += fmt.Sprintf(" Evaluation failed for %s: %s", format.Plural(t.Errors, "event", "events"), wording.Sentence(t.Error))
	}
	return text
}

// formatTicks lists the next ticks of a schedule, to follow a noun.
func formatTicks(ticks []time.Time) string {
	layout := "Mon 2006-01-02 15:04"
	if len(ticks) > 1 && ticks[1].Sub(ticks[0]) < time.Minute {
		layout += ":05"
	}
	parts := make([]string, len(ticks))
	for i, at := range ticks {
		parts[i] = at.Local().Format(layout)
	}
	return "(local time): " + strings.Join(parts, ", ") + "."
}

// roundedDuration formats d in whole minutes, hours or days, as in "hour" or "3 days".
func roundedDuration(d time.Duration) string {
	inUnits := func(unit time.Duration, one, many string) string {
		if n := int(d.Round(unit) / unit); n > 1 {
			return format.Plural(n, one, many)
		}
		return one
	}

	switch {
	case d < time.Hour:
		return inUnits(time.Minute, "minute", "minutes")
	case d < 2*format.Day:
		return inUnits(time.Hour, "hour", "hours")
	}
	return inUnits(format.Day, "day", "days")
}

// pastTime formats t as in "on Tuesday 18:02".
func pastTime(t, now time.Time) string {
	t, now = t.Local(), now.Local()
	switch {
	case now.Sub(t) < format.Day && t.YearDay() == now.YearDay():
		return "today at " + t.Format("15:04")
	case now.Sub(t) < 6*format.Day:
		return "on " + t.Format("Monday 15:04")
	default:
		return "on " + format.DateTime(t)
	}
}
