package rules

import (
	"maps"
	"net/http"
	"slices"
)

// A request that gets no response may still have been carried out, and its repeat would undo a toggle.
// Rule.SafeToRepeat decides whether such a request is sent again. It applies only to a run that an
// event has caused. A state, a tick or a deadline often switches a device off, and to lose that
// request is worse than to repeat it.

var (
	defaultSendOnce = Default{"safe_to_repeat", false, "a request that gets no response is not sent again"}
	defaultRepeat   = Default{"safe_to_repeat", true, "its retry also repeats a request that gets no response"}
)

// IsIdempotent reports whether a webhook's method promises that a repeat changes nothing. GET does
// not, because many switches toggle on it.
func IsIdempotent(method string) bool { return method == http.MethodPut || method == http.MethodDelete }

// SendsOnce reports whether the rule forbids repeating a request that may have been carried out.
func (r *Rule) SendsOnce() bool { return r.SafeToRepeat != nil && !*r.SafeToRepeat }

// completeRepeat sets SafeToRepeat if the rule omits it and can repeat an effect. given holds the
// rule's members. A rule that was stored without the field keeps repeating, also after an edit.
func (r *Rule) completeRepeat(given Object, stored []byte) []Default {
	if r.SafeToRepeat != nil || !r.canRepeatEffect() {
		return nil
	}
	old, err := Parse(stored)
	if err == nil && old.SafeToRepeat == nil && old.canRepeatEffect() {
		return nil
	}

	// The stored form spells out the whole default policy, which the writer has not chosen.
	members := len(given.object("retry"))
	hasOwnRetry := r.SetsRetry() || members > 0 && members < len(r.Retry.canonical())

	hasDeclined := err == nil && old.SendsOnce() && old.SetsRetry() // although it had its own retry
	r.SafeToRepeat = new(hasOwnRetry && !hasDeclined)
	if *r.SafeToRepeat {
		return []Default{defaultRepeat}
	}
	return []Default{defaultSendOnce}
}

// canRepeatEffect reports whether an event can make the rule send a request that is not idempotent.
func (r *Rule) canRepeatEffect() bool {
	onlyTicks := maps.Equal(r.types, typeSet{"tick": true})
	return !r.Waits() && !onlyTicks && slices.ContainsFunc(r.Then.Steps(), Step.isUnsafeRequest)
}

// isUnsafeRequest reports whether s is a webhook that is not idempotent.
func (s Step) isUnsafeRequest() bool {
	method, _ := s.Members.object("params")["method"].(string)
	return s.Members["action"] == "webhook" && !IsIdempotent(method)
}

// warnOfRepeats warns if the field at p forbids repeats that the rule makes anyway.
func (p node) warnOfRepeats(r Rule) {
	r.types = r.relevantTypes()
	if r.SendsOnce() && !r.canRepeatEffect() {
		p.warn("no_effect", "has no effect here; states, absences, ticks, PUT, DELETE and actions other than webhook are always retried")
	}
}
