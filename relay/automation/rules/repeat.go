package rules

import (
	"net/http"
	"slices"
)

// A request that gets no response may still have been carried out, and its repeat would undo a toggle.
// Rule.SafeToRepeat decides whether such a request is sent again. For an event, the default is not to
// repeat. A state, an absence or a tick often switches a device off, so a lost request can do as much
// harm as a repeated one, and the rule's writer must choose.
//
// Releases up to 0.13 exempted those triggers and the status 504 from a false, and the rules that they
// have stored still repeat that way. Rule.StrictOnce marks a false that has no such exemptions.

var (
	defaultSendOnce    = Default{"safe_to_repeat", false, "a request that gets no response is not sent again"}
	defaultRepeat      = Default{"safe_to_repeat", true, "its retry also repeats a request that gets no response"}
	defaultRepeatState = Default{"safe_to_repeat", true, "a request that gets no response is sent again, because it names the wanted state"}
)

// mustChoose is the refusal of a rule for which no default is safe.
var mustChoose = FieldError{
	Loc:  []string{"safe_to_repeat"},
	Type: "missing",
	Msg: "missing; a request that gets no response may have been carried out, so choose whether to send it again: " +
		`write safe_to_repeat: true if a repeat does no harm, as with "switch off", or safe_to_repeat: false if it does, as with "toggle" or "feed"`,
}

// IsIdempotent reports whether a webhook's method promises that a repeat changes nothing. GET does
// not, because many switches toggle on it.
func IsIdempotent(method string) bool { return method == http.MethodPut || method == http.MethodDelete }

// SendsOnce reports whether the rule forbids repeating a request that may have been carried out.
func (r *Rule) SendsOnce() bool { return r.SafeToRepeat != nil && !*r.SafeToRepeat }

// repeatsAnyway reports whether a stored rule forbids repeats, but makes them for a state, an absence
// or a tick.
func (r *Rule) repeatsAnyway() bool {
	isExempt := r.SendsOnce() && !r.StrictOnce && r.canRepeatEffect()
	return isExempt && (r.Waits() || r.mayMatchTick(""))
}

// completeRepeat sets SafeToRepeat if the rule omits it and a default is safe, and sets StrictOnce.
// given holds the rule's members.
func (r *Rule) completeRepeat(given Object, old *Rule) (chosen []Default) {
	if r.lacksRepeat(old) {
		chosen = r.chooseRepeat(given, old)
	}
	for _, d := range chosen {
		r.SafeToRepeat = new(d.Value == true)
	}

	forbids := r.SendsOnce() && r.canRepeatEffect()
	r.StrictOnce = forbids && (r.StrictOnce || !r.isUnchanged(old))
	return chosen
}

// lacksRepeat reports whether r needs SafeToRepeat and omits it. A rule that was stored without the
// field keeps repeating, also after an edit, unless only events trigger it from now on.
func (r *Rule) lacksRepeat(old *Rule) bool {
	if r.SafeToRepeat != nil || !r.canRepeatEffect() {
		return false
	}
	hasRepeated := old != nil && old.SafeToRepeat == nil && old.canRepeatEffect()
	return !hasRepeated || old.dependsOnTime() && !r.dependsOnTime()
}

// chooseRepeat returns the default of SafeToRepeat, or nil if the writer must choose.
func (r *Rule) chooseRepeat(given Object, old *Rule) []Default {
	// The stored form spells out the whole default policy, which the writer has not chosen.
	members := len(given.object("retry"))
	hasOwnRetry := r.SetsRetry() || members > 0 && members < len(r.Retry.canonical())
	hasDeclined := old != nil && old.SendsOnce() && old.SetsRetry() // although it had its own retry

	switch {
	case hasOwnRetry && !hasDeclined:
		return []Default{defaultRepeat}
	case !r.dependsOnTime(), r.omitsOnlyFalse(old):
		return []Default{defaultSendOnce}
	case r.Then.NamesState() && !hasDeclined:
		return []Default{defaultRepeatState}
	}
	return nil
}

// omitsOnlyFalse reports whether old sends once, and r is otherwise unchanged.
func (r *Rule) omitsOnlyFalse(old *Rule) bool {
	if old == nil || !old.SendsOnce() {
		return false
	}

	same := *r
	same.SafeToRepeat = old.SafeToRepeat
	same.StrictOnce = old.StrictOnce
	return same.isUnchanged(old)
}

// dependsOnTime reports whether r is a state or an absence, or asks for ticks. A broad filter that
// only happens to pass ticks does not count.
func (r *Rule) dependsOnTime() bool {
	if r.Waits() {
		return true
	}

	everyTest := outline(Any{Of: r.When.filters()})
	namesTick := asksFor(everyTest, bareEnvelope(tickType), bareEnvelope(blankType))
	namesSchedule := slices.Contains(inputsOf(everyTest).fields, "schedule") || readsAny(r.Then.Params, "event.schedule")
	return (namesTick || namesSchedule) && r.mayMatchTick("")
}

// NamesState reports whether each request of a is idempotent, or names the wanted state through
// active or event.schedule. Such a request is not a toggle.
func (a Action) NamesState() bool {
	return !slices.ContainsFunc(a.Steps(), func(s Step) bool {
		return s.isUnsafeRequest() && !readsAny(s.Members.object("params"), "active", "event.schedule")
	})
}

// canRepeatEffect reports whether the rule sends a request that is not idempotent.
func (r *Rule) canRepeatEffect() bool {
	return slices.ContainsFunc(r.Then.Steps(), Step.isUnsafeRequest)
}

// isUnsafeRequest reports whether s is a webhook that is not idempotent.
func (s Step) isUnsafeRequest() bool {
	method, _ := s.Members.object("params")["method"].(string)
	return s.Members["action"] == "webhook" && !IsIdempotent(method)
}

// warnOfRepeats warns if the field at p forbids repeats that the rule makes anyway.
func (p node) warnOfRepeats(r *Rule) {
	if r.SendsOnce() && !r.canRepeatEffect() {
		p.warn("no_effect", "has no effect here; PUT, DELETE and actions other than webhook are always retried")
	}
}
