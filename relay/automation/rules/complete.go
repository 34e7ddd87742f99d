package rules

import (
	"slices"
	"time"

	"hearth/internal/base/input"
)

// Parse and ParseSchedule also read stored definitions, so their defaults can never change. The
// defaults that depend on the definition, on its stored version or on the computer are in this file.

// A Default is a value that Complete has chosen for an omitted field.
type Default struct {
	Field  string `json:"field"`
	Value  any    `json:"value"`
	Effect string `json:"effect"` // a clause for people
}

var (
	staysDisabled   = Default{"enabled", false, "the rule stays off until you enable it"}
	defaultFromSave = Default{"from_save", true, "it also fires if no event ever matches, and allows for the relay's downtime"}
	defaultGrace    = Default{"grace", true, "it allows for the relay's downtime"}

	defaultExclusion = Default{"filter", "not on rule_fired, run_started and the like", "it ignores the events about other rules, unless it names their types"}
)

// Complete sets enabled, from_save and grace if text, from which r was parsed, omits them. They keep
// their values in stored, the rule's current version, which is nil for a new rule. Complete returns
// the values that differ from those of [Parse].
//
// The stored form omits false flags, so a text in that form keeps them. In any form, a new filter that
// passes unrelated events gets a test that excludes the bookkeeping of rules.
func (r *Rule) Complete(text, stored []byte) (chosen []Default) {
	if r.excludeBookkeeping(stored) {
		chosen = append(chosen, defaultExclusion)
	}

	given := decodeObject(text)
	chosen = append(chosen, r.completeRepeat(given, stored)...)
	if isStoredForm(given) {
		return chosen
	}

	old, err := Parse(stored)
	if err == nil && !old.Enabled && !given.hasAll("enabled") {
		r.Enabled = false
		chosen = append(chosen, staysDisabled)
	}

	absence, isAbsence := r.When.Pattern.(Absence)
	if !isAbsence {
		return chosen
	}
	model := r.newAbsence()
	previous, wasAbsence := old.When.Pattern.(Absence)
	if wasAbsence {
		model = inherit(previous, old.newAbsence(), model)
	}

	pattern := given.object("when").object("pattern")
	if model.FromSave && len(r.Scope.Fields) == 0 && !pattern.hasAll("from_save") && !refusesGrace(pattern) {
		absence.FromSave = true
		chosen = append(chosen, defaultFromSave)
	}

	losesGrace := model.FromSave && !absence.FromSave
	keepsGrace := model.Grace && (wasAbsence || !absence.FromSave)
	if (losesGrace || keepsGrace) && !pattern.hasAll("grace") {
		absence.Grace = true
		chosen = append(chosen, defaultGrace)
	}

	r.When.Pattern = absence
	return chosen
}

// inherit returns the flags that an edit keeps. before and after are the defaults without and with
// the edit. A flag ends if the edit makes it unfit, as when a tried alert starts to open a gate.
func inherit(stored, before, after Absence) Absence {
	wasAlert := before.FromSave || before.Grace
	isAlert := after.FromSave || after.Grace
	losesFromSave := stored.FromSave && before.FromSave && !after.FromSave
	if wasAlert && !isAlert || losesFromSave {
		return after
	}
	return stored
}

// refusesGrace reports whether a pattern turns off the grace period, which from_save includes.
func refusesGrace(pattern Object) bool { return pattern["grace"] == false }

// newAbsence returns the flags that r gets as a new absence.
func (r *Rule) newAbsence() Absence {
	_, byType := r.When.Filter.(On)
	traits := NewAbsence{
		Notifies:   r.Then.Name == "notify",
		Expires:    r.MaxAge != 0,
		ByType:     byType && len(r.Scope.Fields) == 0,
		ReadsEvent: r.Then.readsEvent(),
	}

	fromSave, grace := traits.Defaults()
	return Absence{FromSave: fromSave, Grace: grace}
}

// readsEvent reports whether an expression in the parameters reads a matched event.
func (a Action) readsEvent() bool {
	params := node{value: a.Params}
	for _, template := range params.templates() {
		for _, variable := range []string{"event", "events", "type", "ts"} {
			if slices.Contains(template.pathsWith(variable), variable) {
				return true
			}
		}
	}
	return false
}

// isStoredForm reports whether a rule has all members that [Rule.MarshalJSON] always writes.
func isStoredForm(rule Object) bool {
	return rule.hasAll("description", "streams", "scope", "retry", "ordering", "on_dead_letter", "start", "timeout", "enabled") &&
		rule.object("when").hasAll("dedupe", "pattern", "throttle")
}

// Complete is like [Rule.Complete] for the field timezone. A new cron schedule gets the time zone of
// this computer. If that zone has no name, the error is an *InvalidError.
func (s *Schedule) Complete(text, stored []byte) ([]Default, error) {
	if decodeObject(text).hasAll("timezone") {
		return nil, nil
	}

	old, err := ParseSchedule(stored)
	hadZone := err == nil && (old.Cron != nil || old.Zone != time.UTC) // an interval stores UTC, but has no use for it
	if hadZone {
		s.Zone = old.Zone
	}
	switch {
	case s.Cron == nil:
		return nil, nil
	case hadZone:
		return []Default{{"timezone", s.Zone.String(), "the schedule keeps its time zone"}}, nil
	}

	zone, err := loadZone(LocalZone())
	if err != nil {
		missing := FieldError{Loc: []string{"timezone"}, Msg: "the local time zone has no known name; add a name such as Europe/Berlin", Type: "missing"}
		if err := input.CheckZone(); err != nil {
			missing.Msg = "the local time zone has no known name, because " + err.Error()
		}
		return nil, &InvalidError{What: "schedule", Errors: []FieldError{missing}}
	}
	s.Zone = zone
	return []Default{{"timezone", zone.String(), "the schedule uses this computer's time zone"}}, nil
}

// decodeObject returns the members of a valid definition.
func decodeObject(text []byte) Object {
	value, _ := Decode(text)
	object, _ := value.(Object)
	return object
}

// object returns the named member, or nil if it is not an object.
func (o Object) object(name string) Object {
	member, _ := o[name].(Object)
	return member
}

func (o Object) hasAll(names ...string) bool {
	for _, name := range names {
		if _, ok := o[name]; !ok {
			return false
		}
	}
	return true
}
