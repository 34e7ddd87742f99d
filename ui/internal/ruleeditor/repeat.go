package ruleeditor

import (
	"slices"
	"strconv"

	"hearth/relay/automation/rules"
	"hearth/ui/internal/widgets"
)

const (
	repeatHint         = "Sends the request again if no response arrives. Tick it for “switch on”, but not for “toggle”."
	repeatQuestionHint = "A device can act and then fail to answer. A second “switch off” does no harm, but a second “toggle” or “feed” does."
)

// repeatAnswers lists the answers to the question about repeats. The values are JSON.
var repeatAnswers = []widgets.Option[string]{
	{Value: "", Name: "Choose what happens if the device does not answer"},
	{Value: "true", Name: "Send it again: twice does no harm"},
	{Value: "false", Name: "Do not send it again: twice does harm"},
}

// repeatChoice is the form's view of safe_to_repeat.
type repeatChoice struct {
	safe    bool   // for a rule that only events trigger
	answer  string // one of repeatAnswers, for any other rule
	implied bool   // the source omits the field, and repeats its requests anyway
}

// addRepeat adds the offer that a webhook's request is safe to repeat, and the question that replaces
// the offer where no default is safe.
func addRepeat(f *form, r *simpleRule) {
	offer := f.add("", "safe_to_repeat", r.offersRepeat)
	check := widgets.NewCheck("Safe to repeat", func(on bool) {
		r.repeat.safe = on
		r.repeat.implied = false
		offer.onEdit()
	})
	check.Checked = r.repeat.safe
	offer.control.Add(check)
	offer.control.Add(widgets.SmallPrint(repeatHint))

	question := f.add("No answer", "safe_to_repeat", r.asksRepeat)
	addChoice(question, &r.repeat.answer, repeatAnswers)
	question.control.Add(widgets.SmallPrint(repeatQuestionHint))
}

// canRepeatEffect reports whether safe_to_repeat has an effect on the rule.
func (r *simpleRule) canRepeatEffect() bool {
	return r.action.kind == actionWebhook && !rules.IsIdempotent(r.action.webhook.Method)
}

// dependsOnTime reports whether a state, an absence or a tick can fire the rule.
func (r *simpleRule) dependsOnTime() bool {
	countsEvents := r.trigger == triggerEach || r.trigger == triggerCount
	return !countsEvents || slices.Contains(r.eventTypes(), "tick")
}

func (r *simpleRule) offersRepeat() bool { return r.canRepeatEffect() && !r.dependsOnTime() }

// asksRepeat reports whether the form shows the question. The relay answers it for a request that names
// the wanted state.
func (r *simpleRule) asksRepeat() bool {
	if !r.canRepeatEffect() || !r.dependsOnTime() {
		return false
	}

	value, _ := rules.Decode(r.action.marshal().Params) // the form writes valid JSON
	params, _ := value.(rules.Object)
	return r.repeat.answer != "" || !rules.Action{Name: actionWebhook, Params: params}.NamesState()
}

// parseRepeat reads safe_to_repeat. Without that field, a rule repeats its requests if it is stored or
// has its own retry. In both cases, its source has the field retry.
func (r *simpleRule) parseRepeat() {
	switch {
	case r.base.SafeToRepeat != nil:
		r.repeat = repeatChoice{safe: *r.base.SafeToRepeat}
	case r.base.Retry != nil && r.canRepeatEffect():
		r.repeat = repeatChoice{safe: true, implied: true}
	default:
		return
	}

	if r.dependsOnTime() { // otherwise a false may be a default, which must not answer the question
		r.repeat.answer = strconv.FormatBool(r.repeat.safe)
		r.repeat.safe = r.repeat.safe && !r.repeat.implied
	}
}

// marshalRepeat returns safe_to_repeat. It is nil where the relay chooses what the form shows.
func (r *simpleRule) marshalRepeat() *bool {
	safe := r.repeat.safe
	isDefault := !safe && r.base.SafeToRepeat == nil && r.base.Retry == nil
	if r.dependsOnTime() {
		safe = r.repeat.answer == "true"
		isDefault = r.repeat.answer == ""
	}

	staysImplied := safe && r.repeat.implied && r.ref().Name == r.base.Name
	if !r.canRepeatEffect() || staysImplied || isDefault {
		return nil
	}
	return &safe
}

// validateRepeat requires an answer to the question.
func (r *simpleRule) validateRepeat(m *mistakes) {
	if r.asksRepeat() {
		m.require(r.repeat.answer, "safe_to_repeat", "Choose whether Hearth sends the request again.")
	}
}
