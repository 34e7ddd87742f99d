package rules

import "slices"

var defaultWatchTypes = Default{"watch_types", true, "it also fires for a listed type that is silent already"}

// CountsFromSave reports whether a scope can have a deadline before its first event.
func (p Absence) CountsFromSave() bool { return p.FromSave || isSet(p.WatchTypes) }

// ScopesFromSave returns the scopes of an absence that count from saving until their first event, by key.
func (r *Rule) ScopesFromSave() map[string]Object {
	scopes := make(map[string]Object)
	absence, _ := r.When.Pattern.(Absence)
	if absence.FromSave {
		scopes[UnscopedKey] = Object{}
	}
	if isSet(absence.WatchTypes) {
		for _, name := range r.watchableTypes() {
			scopes[Text(List{name})] = Object{"type": name}
		}
	}
	return scopes
}

// watchableTypes returns the types that the filter of an absence lists, if each type is a scope. It
// returns nil unless the rule is an alert, so that saving a rule switches no device.
func (r *Rule) watchableTypes() []string {
	isAlert := r.Then.Name == "notify" && r.MaxAge == 0
	if !isAlert || !slices.Equal(r.Scope.Fields, []string{"type"}) {
		return nil
	}

	filter := outline(r.When.Filter)
	isData := func(field string) bool { return field != "type" }
	return slices.DeleteFunc(filter.types().sorted(), func(name string) bool { return !mayPass(filter, Object{"type": name}, isData) })
}

// completeWatchTypes sets WatchTypes if a new or changed absence omits it and can have it. It keeps a
// stored false. A rule of several streams gets no default, because each stream would miss the others' types.
func (r *Rule) completeWatchTypes(old *Rule) []Default {
	absence, isAbsence := r.When.Pattern.(Absence)
	if !isAbsence || absence.WatchTypes != nil || r.isUnchanged(old) {
		return nil
	}

	streams := r.Streams
	if streams == nil && old != nil {
		streams = old.Streams
	}
	if len(streams) > 1 || len(r.watchableTypes()) == 0 {
		return nil
	}

	absence.WatchTypes = new(true)
	if old != nil {
		if before, _ := old.When.Pattern.(Absence); before.WatchTypes != nil {
			absence.WatchTypes = before.WatchTypes
		}
	}

	r.When.Pattern = absence
	if *absence.WatchTypes {
		return []Default{defaultWatchTypes}
	}
	return nil
}

// checkAbsence refuses the options of an absence that do not fit the rule at p.
func (p node) checkAbsence(r *Rule) {
	absence, _ := r.When.Pattern.(Absence)
	if absence.FromSave && len(r.Scope.Fields) > 0 {
		p.at("scope").fail("from_save", "cannot be combined with from_save: a scope is unknown before its first event; for a grace period, use grace")
	}
	if isSet(absence.WatchTypes) && len(p.v.errors) == 0 && len(r.watchableTypes()) == 0 {
		p.at("when").at("pattern").at("watch_types").fail("watch_types",
			"needs the scope type, a filter that lists its types, the action notify and no expires; otherwise remove it")
	}
}

// NewAbsence describes a new rule that fires when no event arrives.
type NewAbsence struct {
	Notifies   bool // its action is notify
	Expires    bool
	ByType     bool // its filter tests only the type, and it has no scope
	ReadsEvent bool // its alert needs the last event
}

// Defaults returns the rule's from_save and grace. Only an alert gets either, because an absence can
// also be a timer: from_save would open a gate without an event, and grace would keep a run from
// expiring. An alert gets at most one, because from_save includes the grace period.
func (a NewAbsence) Defaults() (fromSave, grace bool) {
	if !a.Notifies || a.Expires {
		return false, false
	}
	fromSave = a.ByType && !a.ReadsEvent
	return fromSave, !fromSave
}
