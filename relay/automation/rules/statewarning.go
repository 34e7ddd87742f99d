package rules

import (
	"slices"
	"strings"

	"cel.dev/cel-go/common/ast"

	"hearth/relay/automation/sender"
)

// moveToIs is the cure for a filter that drops the end of a state.
func moveToIs(t Terms) string {
	return t.pick(`move that test to "is", and add an "until" without it, as in the recipe "Motion light"`,
		"for such a test, choose Edit as text, and follow the recipe “Motion light”")
}

// warnOfReports warns if the filter of a state rule hides a start or an end, or if a state or an absence
// mixes the reports of several senders. It sets r.outline, which checkDropped needs later.
func (p node) warnOfReports(r *Rule) {
	if !r.Waits() {
		return
	}
	r.outline = outline(r.When.Filter)

	pattern, isState := r.When.Pattern.(StatePattern)
	filter := p.child("when", nil, true).child("filter", nil, true)
	if isState {
		filter.checkHidden(r, &pattern)
		p.at("when").at("pattern").at("until").checkLimits(r.Terms, &pattern)
	}
	if isState && inputsOf(r.When.Filter).time {
		filter.warn("state", "tests the time, so a state stays active if its end comes at another time; %s", moveToIs(r.Terms))
	}

	if types := r.sharedTypes(); types != "" {
		filter.warn("state", "%s", r.describeShared(types, "type"))
	}
}

// checkHidden reports a part of the filter at p that hides the start or the end of a state.
func (p node) checkHidden(r *Rule, pattern *StatePattern) {
	parts := slices.Concat(conjuncts(r.When.Filter), conjuncts(r.outline))
	i := slices.IndexFunc(parts, pattern.hiddenBy)
	if i < 0 {
		p.checkExcluded(r, pattern)
		return
	}

	cure := r.Terms.pick(`remove the test that repeats "is"`, "remove the test that repeats “Starts if”")
	mayBeMeant := pattern.Until != nil && inputsOf(pattern.Until).onlyField() != inputsOf(pattern.Is).onlyField() // another field may end it
	if on, byType := parts[i].(On); byType {
		cure = "list the types of both"
		canStart := len(on.types().intersect(pattern.Is.types())) > 0
		mayBeMeant = canStart && pattern.Until == nil && pattern.Fire == FireStart // it fires for each scope's first event
	}

	report := node.fault
	if mayBeMeant {
		report = node.warn
	}
	report(p, "state", "must pass the reports that start the %s and the reports that end it; %s", r.Terms.pick("state", "condition"), cure)
}

// checkExcluded reports if the filter at p passes no value that starts a state, or no value that ends it.
func (p node) checkExcluded(r *Rule, pattern *StatePattern) {
	end := pattern.Until
	if end == nil {
		end = Not{pattern.Is}
	}

	for edge, test := range []Filter{pattern.Is, end} {
		if excludes(r.When.Filter, test) && !excludes(test, test) { // a dry run explains a test that contradicts itself
			p.fault("state", "passes no value of %s that %s the %s; remove its test of that field", inputsOf(test).onlyField(),
				[]string{"starts", "ends"}[edge], r.Terms.pick("state", "condition"))
		}
	}
}

// checkLimits reports at p if the limits of a state's start and end overlap, as when they are swapped.
func (p node) checkLimits(t Terms, pattern *StatePattern) {
	start, hasStart := limitOf(pattern.Is)
	end, hasEnd := limitOf(pattern.Until)
	if hasStart && hasEnd && start.overlaps(end) {
		p.fault("state", "a value can be both %s and %s, so its repeats start and end the %s in turn; leave a gap between the limits, as with above 65 and below 55",
			start, end, t.pick("state", "condition"))
	}
}

// conjuncts returns the filters that must all match for f to match.
func conjuncts(f Filter) (parts []Filter) {
	all, ok := f.(All)
	if !ok {
		return []Filter{f}
	}
	for _, part := range all.Of {
		parts = append(parts, conjuncts(part)...)
	}
	return parts
}

// hiddenBy reports whether a filter is certain to keep the state from starting or from ending.
func (p *StatePattern) hiddenBy(f Filter) bool {
	if on, ok := f.(On); ok {
		return !p.canCycle(on)
	}
	return Text(f.canonical()) == Text(p.Is.canonical())
}

// canCycle reports whether events of the given types can both start and end the state.
func (p *StatePattern) canCycle(on On) bool {
	all := on.types()
	starts := all.intersect(p.Is.types())
	if p.Until != nil {
		return len(starts) > 0 && len(all.intersect(p.Until.types())) > 0
	}
	_, byType := p.Is.(On)
	return len(starts) > 0 && (!byType || len(starts) < len(all))
}

// warnOfActive reports if the action at p reads the variable active, whose value cannot vary in r.
func (p node) warnOfActive(r *Rule) {
	pattern, isState := r.When.Pattern.(StatePattern)
	if pattern.Fire == FireBoth || r.Then.Name == "worker" { // a worker's expressions are not evaluated
		return
	}

	templates := p.child("params", r.Then.Params, true).templates()
	i := slices.IndexFunc(templates, func(template node) bool { return slices.Contains(template.pathsWith("active"), "active") })
	switch {
	case i < 0:
	case isState:
		report := node.fault
		if pattern.Fire == FireEnd { // the rule may only switch off
			report = node.warn
		}
		report(templates[i], "active", "active is always %t, because the rule fires only at the %s of the %s", pattern.Fire == FireStart, pattern.Fire,
			r.Terms.pick("state; add fire: both to the pattern", "condition; under Fire, choose “At the start and at the end”"))
	default:
		templates[i].fault("active", "active has a value only %s", r.Terms.pick("in a rule with the pattern state and fire: both", "with “A condition holds”"))
	}
}

// pathsWith returns the variables and dotted paths of the expressions in the string p that mention
// a name.
func (p node) pathsWith(name string) (paths []string) {
	for _, tree := range p.expressionsWith(name) {
		paths = append(paths, celPaths(tree)...)
	}
	return paths
}

// expressionsWith parses the expressions in the string p that contain part. It skips invalid
// expressions, which the action refuses.
func (p node) expressionsWith(part string) (trees []ast.Expr) {
	text, _ := p.value.(string)
	for {
		_, text, _ = strings.Cut(text, ExpressionStart)
		expression, rest, found := CutExpression(text)
		if !found {
			return trees
		}
		text = rest

		if !strings.Contains(expression, part) || runeCount(expression) > MaxExpression {
			continue
		}
		if tree := filterLanguage.parse(expression); tree != nil {
			trees = append(trees, tree)
		}
	}
}

// checkOverlap warns if a report that passes Until also passes Is, as with swapped limits.
func (p *StatePattern) checkOverlap(e *Envelope) {
	probe := *e // keeps the diagnostics and the budget of e
	if result, err := p.Is.test(&probe); result == isTrue && err == nil {
		e.warn("the report passes both %s, so its repeats start and end the %s in turn",
			e.terms.pick("is and until", "“Starts if” and “Ends if”"), e.terms.pick("state", "condition"))
	}
}

// checkDropped warns if the envelope, which the filter has dropped, would end an active scope.
func (v *evaluation) checkDropped(p *StatePattern) error {
	probe := *v.envelope // keeps the diagnostics and the budget of the envelope
	if result, err := p.test(&probe, true); result != isTrue || err != nil {
		return nil //nolint:nilerr // the filter has spared the rule this failure
	}

	cause := droppingPart(v.rule.outline, &probe)
	if cause == nil {
		return nil
	}

	key, err := v.rule.scopeKey(&probe)
	if err != nil {
		return nil //nolint:nilerr // the envelope belongs to no scope
	}
	s, err := v.memory.Load(key)
	if s == nil || !s.Active || s.Since != 0 {
		return err
	}

	t := v.rule.Terms
	v.envelope.warn("%s dropped a report that would end the %s, because %s; %s; if the test selects a %s instead",
		t.pick("the filter", "“Only if”"), t.pick("state", "condition"), mismatch(cause, &probe), moveToIs(t),
		t.pick("sender, add its field to the scope", "device, add its field to Group by"))
	return nil
}

// droppingPart returns the part of f that rejects the envelope, which does not match f. It returns
// nil if f probably rejects the envelope on purpose.
func droppingPart(f Filter, e *Envelope) (cause Filter) {
	switch f := f.(type) {
	case nil: // the rule was not parsed
	case All:
		for _, part := range slices.Backward(f.Of) {
			if ok, _ := part.matches(e); ok {
				continue
			}
			if cause = droppingPart(part, e); cause == nil {
				return nil
			}
		}
	case Any:
		for _, part := range f.Of {
			if cause := droppingPart(part, e); cause != nil {
				return cause
			}
		}
	default:
		if !dropsOnPurpose(f, e.Event) {
			return f
		}
	}
	return cause
}

// dropsOnPurpose reports whether f probably rejects the event because another sender has
// published it, or because its sensor is offline.
func dropsOnPurpose(f Filter, e *Event) bool {
	return slices.ContainsFunc(inputsOf(f).fields, func(field string) bool {
		value, _, _ := e.field(field) // an unreadable field has no value
		selectsSender := sender.IsField(field) && !isStateWord(value) && !slices.ContainsFunc(literals(f), isStateWord)
		return selectsSender || isOffline(value)
	})
}

func isStateWord(v any) bool { return kindOf(v) != "" && !sender.IsName(plainText(v)) }
