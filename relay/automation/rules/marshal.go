package rules

// MarshalJSON implements [json.Marshaler]. It includes all defaults; rules are stored and
// shown in this form.
func (r Rule) MarshalJSON() ([]byte, error) {
	var timeout any
	if r.Timeout != nil {
		timeout = r.Timeout.String()
	}
	members := record{
		{"name", r.Name},
		{"description", r.Description},
		{"streams", streams(r.Streams)},
		{"when", r.When.canonical()},
		{"scope", record{{"fields", stringList(r.Scope.Fields)}}},
		{"then", record{{"action", r.Then.Name}, {"params", r.Then.Params}}},
		{"retry", r.Retry.canonical()},
		{"ordering", r.Ordering},
		{"on_dead_letter", r.OnDeadLetter},
		{"start", r.Start},
		{"timeout", timeout},
		{"enabled", r.Enabled},
	}
	if r.MaxAge != 0 { // omitted otherwise, so that stored rules keep their JSON
		members = append(members, record{{"expires", r.MaxAge.String()}}...)
	}
	members = members.withFlag("safe_to_repeat", r.SafeToRepeat)
	if r.StrictOnce {
		members = append(members, record{{"strict_once", true}}...)
	}
	return readable.append(nil, members), nil
}

// withFlag appends an optional flag, unless it is nil.
func (r record) withFlag(name string, flag *bool) record {
	if flag == nil {
		return r
	}
	return append(r, record{{name, *flag}}...)
}

func (r Retry) canonical() record {
	return record{
		{"max_attempts", Int(int64(r.MaxAttempts))},
		{"backoff", r.Backoff.String()},
		{"multiplier", Number{isFloat: true, float: r.Multiplier}},
		{"max_backoff", r.MaxBackoff.String()},
	}
}

func (w When) canonical() record {
	var dedupe, throttle any
	if d := w.Dedupe; d != nil {
		dedupe = record{{"key", stringList(d.Key)}, {"within", d.Within.String()}}
	}
	if t := w.Throttle; t != nil {
		throttle = record{{"at_most", Int(int64(t.AtMost))}, {"per", t.Per.String()}}
	}
	return record{
		{"filter", w.Filter.canonical()}, {"dedupe", dedupe}, {"pattern", w.Pattern.canonical()}, {"throttle", throttle},
	}
}

func (Each) canonical() record { return record{{"kind", "each"}} }

func (p Count) canonical() record {
	return record{{"kind", "count"}, {"at_least", Int(int64(p.AtLeast))}, {"within", p.Within.String()}}
}

func (p Sequence) canonical() record {
	return record{{"kind", "sequence"}, {"steps", filterList(p.Steps)}, {"within", p.Within.String()}}
}

func (p Absence) canonical() record {
	r := record{{"kind", "absence"}, {"within", p.Within.String()}}
	if p.FromSave { // omitted otherwise, so that stored rules keep their digests
		r = append(r, record{{"from_save", true}}...)
	}
	if p.Grace {
		r = append(r, record{{"grace", true}}...)
	}
	return r.withFlag("watch_types", p.WatchTypes)
}

func (p StatePattern) canonical() record {
	var until any
	if p.Until != nil {
		until = p.Until.canonical()
	}
	return record{
		{"kind", "state"},
		{"is", p.Is.canonical()},
		{"for", durationOrNull(p.For)},
		{"until", until},
		{"until_for", durationOrNull(p.UntilFor)},
		{"fire", p.Fire},
	}.withFlag("ignore_offline", p.IgnoreOffline)
}

func durationOrNull(d Duration) any {
	if d == 0 {
		return nil
	}
	return d.String()
}

func filterList(filters []Filter) List {
	list := make(List, len(filters))
	for i, f := range filters {
		list[i] = f.canonical()
	}
	return list
}

func stringList(values []string) List {
	list := make(List, len(values))
	for i, s := range values {
		list[i] = s
	}
	return list
}

// MarshalJSON implements [json.Marshaler]. It includes all defaults.
func (s Schedule) MarshalJSON() ([]byte, error) {
	var every, cron any
	if s.Cron != nil {
		cron = s.Cron.String()
	} else {
		every = s.Every.String()
	}
	return readable.append(nil, record{
		{"name", s.Name},
		{"every", every},
		{"cron", cron},
		{"timezone", s.Zone.String()},
		{"catch_up", s.CatchUp},
		{"max_catch_up", Int(int64(s.MaxCatchUp))},
		{"streams", streams(s.Streams)},
	}), nil
}

func streams(names []string) any {
	if names == nil {
		return nil
	}
	return stringList(names)
}
