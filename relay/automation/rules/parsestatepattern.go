package rules

func (p node) statePattern() Pattern {
	get, ok := p.object("kind", "is", "for", "until", "until_for", "fire", "ignore_offline")
	if !ok {
		return Each{}
	}

	pattern := StatePattern{Is: get("is").filter(), Fire: FireStart, IgnoreOffline: get("ignore_offline").optionalFlag()}
	if m := get("for"); m.value != nil {
		pattern.For = m.duration()
	}
	if m := get("until"); m.value != nil {
		pattern.Until = m.filter()
	}
	if m := get("until_for"); m.value != nil {
		pattern.UntilFor = m.duration()
	}
	if m := get("fire"); m.present {
		pattern.Fire = m.oneOf(FireStart, FireEnd, FireBoth)
	}
	return pattern
}

// checkStatePattern refuses the settings that could drop or reorder a start or an end.
func (p node) checkStatePattern(r *Rule) {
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
}
