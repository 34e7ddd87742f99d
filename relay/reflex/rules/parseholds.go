package rules

import "slices"

func (p node) holds() Pattern {
	get, ok := p.object("kind", "is", "for", "until", "until_for", "fire")
	if !ok {
		return Each{}
	}

	h := Holds{Is: get("is").filter(), Fire: FireStart}
	if m := get("for"); m.value != nil {
		h.For = m.duration()
	}
	if m := get("until"); m.value != nil {
		h.Until = m.filter()
	}
	if m := get("until_for"); m.value != nil {
		h.UntilFor = m.duration()
	}
	if m := get("fire"); m.present {
		h.Fire = m.oneOf(FireStart, FireEnd, FireBoth)
	}
	return h
}

// checkHolds refuses the settings that could drop or reorder a start or an end, and warns of a
// filter that hides them.
func (p node) checkHolds(r *Rule, h Holds) {
	const drops = "cannot be combined with a state pattern, because it could drop a start or an end"
	when := p.child("when", nil, true)
	if r.When.Dedupe != nil {
		when.child("dedupe", nil, true).fail("state", drops+"; the pattern already ignores repeats")
	}
	if r.When.Throttle != nil {
		when.child("throttle", nil, true).fail("state", drops+"; use for or until_for to ignore short changes")
	}
	if r.MaxAge != 0 {
		p.child("expires", nil, true).fail("state", drops)
	}
	if r.Ordering == OrderNone {
		p.child("ordering", nil, true).fail("state", "must be scope with a state pattern, so that an end follows its start")
	}

	parts := []Filter{r.When.Filter}
	if all, ok := r.When.Filter.(All); ok {
		parts = all.Of
	}
	if len(p.v.errors) == 0 && slices.ContainsFunc(parts, h.hiddenBy) {
		when.child("filter", nil, true).warn("state", "must pass the reports that start the state and the reports that end it")
	}
}

// hiddenBy reports whether a filter is certain to keep the state from starting or from ending.
func (p *Holds) hiddenBy(f Filter) bool {
	if on, ok := f.(On); ok {
		return !p.canCycle(on)
	}
	return Text(f.canonical()) == Text(p.Is.canonical())
}

// canCycle reports whether events of the given types can both start and end the state.
func (p *Holds) canCycle(on On) bool {
	all := on.types()
	starts := all.intersect(p.Is.types())
	if p.Until != nil {
		return len(starts) > 0 && len(all.intersect(p.Until.types())) > 0
	}
	_, byType := p.Is.(On)
	return len(starts) > 0 && (!byType || len(starts) < len(all))
}
