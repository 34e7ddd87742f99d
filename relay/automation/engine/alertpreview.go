package engine

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/automation"
	"hearth/relay/store"
)

// maxAlertPreview limits the alert of a dry run, in bytes.
const maxAlertPreview = 4 << 10

// previewAlert returns the alert for the last firing of a dry run, or else for an example, and a
// warning about its text. Both are empty on failure, because a dry run must work while the action
// is unfinished.
func (a *Inspector) previewAlert(ctx context.Context, in store.Ref, run *dryRun) (alert, warning string) {
	if a.fillAlert == nil {
		return "", ""
	}

	for _, f := range run.previewFirings() {
		text, mistake, _ := a.fillAlert(ctx, &run.sim.spec, in, f)
		if mistake != "" && run.Fired == 0 { // the awaited event may have more fields
			mistake += fmt.Sprintf(" (tried with event %d, which did not fire the rule)", f.Seq)
		}
		alert = text
		warning = cmp.Or(mistake, warning)
	}
	return escape.Abbreviate(alert, maxAlertPreview), warning
}

// previewFirings returns the last two firings, because a start and an end can have different texts.
// Without a firing, it returns an example, or nil.
func (r *dryRun) previewFirings() []automation.Firing {
	if n := len(r.Firings); n > 0 {
		return r.Firings[max(0, n-2):]
	}

	example, ok := r.tally.Example()
	if !ok {
		return nil
	}
	f, err := toFiring(example, time.UnixMicro(example.Cause).UTC())
	if err != nil {
		return nil
	}
	return []automation.Firing{f}
}
