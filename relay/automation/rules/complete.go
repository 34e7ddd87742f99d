package rules

import (
	"slices"
	"strings"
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

// Complete sets the fields that text, from which r was parsed, omits and whose default depends on the
// rule. Most keep their values in stored, the rule's current version, which is nil for a new rule.
// Complete returns the values that differ from those of [Parse].
//
// The stored form omits a false from_save or grace, so a text in that form keeps them. The other
// defaults apply to any form.
func (r *Rule) Complete(text, stored []byte) (chosen []Default) {
	old := parseStored(stored)
	if r.excludeBookkeeping(old) {
		chosen = append(chosen, defaultExclusion)
	}

	given := decodeObject(text)
	if old != nil && !old.Enabled && !given.hasAll("enabled") {
		r.Enabled = false
		chosen = append(chosen, staysDisabled)
	}
	if !isStoredForm(given) {
		chosen = append(chosen, r.completeAbsence(given, old)...)
	}
	chosen = append(chosen, r.completeOffline(old)...)
	chosen = append(chosen, r.completeText(old)...)

	// These come last, because they ask whether the completed rule has changed.
	chosen = append(chosen, r.completeWatchTypes(old)...)
	return append(chosen, r.completeRepeat(given, old)...)
}

// MissingDefaults returns a warning for each default that a stored rule lacks, if a device is then
// switched twice or switched back.
func (r *Rule) MissingDefaults() (warnings []string) {
	if r.repeatsAnyway() {
		warnings = append(warnings, "safe_to_repeat: false does not hold for states, absences and ticks in this rule; to make it hold, add strict_once: true")
	}
	if r.endsWhenOffline() {
		warnings = append(warnings, `a report of "unavailable" or "unknown" ends the state; add ignore_offline: true to the pattern, or false if that is meant`)
	}
	return warnings
}

// parseStored returns a rule's current version, or nil if it is missing or invalid.
func parseStored(stored []byte) *Rule {
	old, err := Parse(stored)
	if err != nil {
		return nil
	}
	return &old
}

// completeAbsence sets from_save and grace. given holds the rule's members.
func (r *Rule) completeAbsence(given Object, old *Rule) (chosen []Default) {
	absence, isAbsence := r.When.Pattern.(Absence)
	if !isAbsence {
		return nil
	}
	model := r.newAbsence()
	var previous Absence
	wasAbsence := false
	if old != nil {
		previous, wasAbsence = old.When.Pattern.(Absence)
	}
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
		ReadsEvent: readsAny(r.Then.Params, "event", "events", "type", "ts"),
	}

	fromSave, grace := traits.Defaults()
	return Absence{FromSave: fromSave, Grace: grace}
}

// readsAny reports whether an expression in an action's parameters reads one of the variables or dotted paths.
func readsAny(params Object, paths ...string) bool {
	root := node{value: params}
	for _, template := range root.templates() {
		for _, path := range paths {
			variable, _, _ := strings.Cut(path, ".")
			if slices.Contains(template.pathsWith(variable), path) {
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
// So it is for a new or changed cron expression that cannot work.
func (s *Schedule) Complete(text, stored []byte) ([]Default, error) {
	old, err := ParseSchedule(stored)
	keepsCron := s.Cron != nil && old.Cron != nil && s.Cron.text == old.Cron.text
	if s.Cron != nil && s.Cron.fault != "" && !keepsCron {
		return nil, &InvalidError{What: "schedule", Errors: []FieldError{{Loc: []string{"cron"}, Msg: s.Cron.fault, Type: "cron"}}}
	}
	if decodeObject(text).hasAll("timezone") {
		return nil, nil
	}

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
