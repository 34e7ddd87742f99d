package ruleeditor

import (
	"slices"

	"hearth/relay/automation/rules"
	"hearth/ui/internal/widgets"
)

const repeatHint = "Sends the request again if no response arrives. Tick it for “switch on”, but not for “toggle”."

// repeatChoice is the form's view of safe_to_repeat.
type repeatChoice struct {
	safe    bool
	implied bool // the source omits the field, and repeats its requests anyway
}

// addRepeat adds the offer that a webhook's request is safe to repeat.
func addRepeat(f *form, r *simpleRule) {
	row := f.add("", "safe_to_repeat", r.offersRepeat)
	check := widgets.NewCheck("Safe to repeat", func(on bool) {
		r.repeat = repeatChoice{safe: on}
		row.onEdit()
	})
	check.Checked = r.repeat.safe

	row.control.Add(check)
	row.control.Add(widgets.SmallPrint(repeatHint))
}

// offersRepeat reports whether safe_to_repeat has an effect on the rule.
func (r *simpleRule) offersRepeat() bool {
	if r.action.kind != actionWebhook || rules.IsIdempotent(r.action.webhook.Method) {
		return false
	}
	onlyTicks := slices.Equal(r.eventTypes(), []string{"tick"})
	return (r.trigger == triggerEach || r.trigger == triggerCount) && !onlyTicks
}

// parseRepeat reads safe_to_repeat. Without that field, a rule repeats its requests if it is stored or
// has its own retry. In both cases, its source has the field retry.
func (r *simpleRule) parseRepeat() {
	switch {
	case r.base.SafeToRepeat != nil:
		r.repeat = repeatChoice{safe: *r.base.SafeToRepeat}
	case r.base.Retry != nil && r.offersRepeat():
		r.repeat = repeatChoice{safe: true, implied: true}
	}
}

// marshalRepeat returns safe_to_repeat. It is nil where the relay chooses what the form shows.
func (r *simpleRule) marshalRepeat() *bool {
	staysImplied := r.repeat.implied && r.ref().Name == r.base.Name
	isDefault := !r.repeat.safe && r.base.SafeToRepeat == nil && r.base.Retry == nil
	if !r.offersRepeat() || staysImplied || isDefault {
		return nil
	}
	return new(r.repeat.safe)
}
